/**
 * Asks at each line of a wire trace: if this server lost power now, would it keep its promises? The
 * lines `stored` show the disks. It never orders lines of different servers: a leader may count a
 * follower only for what that had on its disk when it replied.
 */
import type { Store } from "../../../kernel/read/decode-stored.ts";
import type { At, MessageEvent, ServerEvent } from "../../../read/wire/format.ts";
import type { AssumptionName } from "../../../verdict/assumptions.ts";
import type { PositiveReply } from "../collect-replies.ts";
import type { Facts } from "../facts.ts";
import type { Ended } from "../leaders.ts";
import { Members } from "../members.ts";
import { type Cluster, Replay } from "./replay.ts";
import { Steps } from "./steps.ts";
import { StoredLogs } from "./stored-logs.ts";

export class Disks {
  /** By assumption: the first event that needs it. */
  readonly doubts = new Map<AssumptionName, At>();
  readonly #facts: Facts;
  readonly #stores: readonly Store[];
  readonly #logs = new StoredLogs();
  readonly #steps = new Map<string, Steps>();

  constructor(facts: Facts, stores: readonly Store[]) {
    this.#facts = facts;
    this.#stores = stores;
  }

  take(event: ServerEvent): void {
    this.#stepsOf(event.server).take(event);
    if (event.kind !== "sent" && event.kind !== "received") return;
    if (["AppendEntriesRequest", "InstallSnapshotRequest"].includes(event.message.type))
      this.#logs.takeRequest(event);
  }

  takeReply(event: MessageEvent, reply: PositiveReply): void {
    this.#stepsOf(event.server).takeReply(event, reply);
  }

  takeGap(server: string, at: At): void {
    this.#stepsOf(server).takeGap(at);
  }

  /** Applies the rules. The findings are in `facts`. */
  end({ facts, start, members: byMessages }: Ended): void {
    const all = [...this.#steps.values()].map((it) => it.all);
    const logs = this.#logs.close(all, start);
    const { header, participants, leaders } = facts;
    const cluster: Cluster = {
      facts,
      start,
      logs,
      byMessages,
      stores: this.#stores,
      members: new Members({ logs, header, participants, leaders }, start),
      backed: new Map(),
      accuse: (finding) => facts.findings.add(finding),
      doubt: (name, at) => this.doubts.set(name, Math.min(at, this.doubts.get(name) ?? at)),
    };
    // The first round only finds what the followers had on their disks when they replied.
    this.#replay({ ...cluster, accuse() {}, doubt() {} });
    this.#replay(cluster);
  }

  #replay(cluster: Cluster): void {
    for (const [name, { all }] of this.#steps) {
      const replay = new Replay(this.#facts.server(name), cluster);
      for (const step of all) replay.take(step);
    }
  }

  #stepsOf(name: string): Steps {
    return this.#steps.getOrInsertComputed(name, () => {
      const steps = new Steps(this.#facts.server(name));
      if (this.#facts.header.lateStart) steps.takeGap(0);
      return steps;
    });
  }
}
