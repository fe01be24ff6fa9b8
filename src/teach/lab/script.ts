/**
 * The words in which the lab's scenarios are written. They fit any correct Raft.
 *
 * No message arrives by itself. It waits in the world until `takeSent` removes it, and is lost
 * unless the script then delivers it. So a `takeSent()` whose result is unused empties the network.
 * Every move is checked. A scenario without an expectation fails only by these checks.
 */

import { serverIndexOf } from "../../fuzz/moves/cluster.ts";
import { faultFreeParameters } from "../../fuzz/moves/parameters.ts";
import type { Summary } from "../../fuzz/targets/adapter/protocol/answer.ts";
import type { AdapterHost } from "../../fuzz/targets/adapter/world/host.ts";
import type { ClientRequest } from "../../fuzz/targets/adapter/world/requests.ts";
import { AdapterWorld, type Packet, type Subject } from "../../fuzz/targets/adapter/world/world.ts";
import { type ClientName, clientNumber, type Sending } from "./clients.ts";

/** One named situation. In its texts, a handler's name stands in braces, as TypeScript spells it. */
export interface Scenario {
  readonly name: string;
  readonly servers?: number;
  play(script: Script): Promise<void>;
}

const MOST_MESSAGES = 300;
const MOST_HEARTBEATS = 15;

/** Makes moves one by one. After a failure it does nothing more. */
export class Script {
  readonly world: AdapterWorld;
  /** Every message that was delivered, in order. */
  readonly delivered: Packet[] = [];
  /** Every message that `exchange` has left out. A scenario may still deliver it. */
  readonly lost: Packet[] = [];

  constructor(subject: Subject, servers = 3) {
    this.world = new AdapterWorld(
      { ...subject, keepsOutput: true },
      { ...faultFreeParameters, servers },
      0,
    );
  }

  state(server: string): Summary {
    return this.#host(server).state;
  }

  /** @param advice how to correct it. A lecturer can turn that off. */
  expect(holds: boolean, explanation: string, advice: string): void {
    if (!holds) this.world.fail({ property: "Scenario", explanation, advice });
  }

  async move(type: "timeout" | "heartbeat" | "restart" | "compact", server: string): Promise<void> {
    this.world.apply({ type, server: serverIndexOf(server), held: false });
    await this.world.flush();
  }

  /** Sends a command to a server that need not accept it. */
  async offer(server: string): Promise<void> {
    this.world.propose(this.#host(server));
    await this.world.flush();
  }

  /** Sends a command to a leader, and expects that it appends an entry. */
  async propose(leader: string): Promise<void> {
    const before = this.state(leader).lastIndex;
    await this.offer(leader);
    this.expect(
      this.state(leader).lastIndex > before,
      `${leader} leads, but did not append the command.`,
      "See {onClientCommand} (chapter 6b; §5.3).",
    );
  }

  async deliver(packets: readonly Packet[]): Promise<void> {
    for (const packet of [...packets]) {
      this.world.deliver(packet);
      this.delivered.push(packet);
      await this.world.flush();
    }
  }

  /**
   * Delivers the messages of these types among these servers until none is left. All others are
   * lost.
   */
  async exchange(servers: readonly string[], types = /./): Promise<void> {
    const limit = this.delivered.length + MOST_MESSAGES;
    for (let sent = this.world.takeSent(); sent.length > 0; sent = this.world.takeSent()) {
      const arrives = ({ from, to, type }: Packet) =>
        servers.includes(from) && servers.includes(to) && types.test(type);
      this.lost.push(...sent.filter((packet) => !arrives(packet)));
      await this.deliver(sent.filter(arrives));
      this.expect(
        this.delivered.length < limit,
        "The servers never stop answering each other.",
        "After a response, send a request only if nextIndex has changed.",
      );
    }
  }

  /** One election, of which only these servers hear. Only votes arrive. Returns whether it is won. */
  async campaign(candidate: string, ...voters: string[]): Promise<boolean> {
    this.world.takeSent();
    await this.move("timeout", candidate);
    await this.exchange([candidate, ...voters], /Vote/);
    return this.state(candidate).role === "Leader";
  }

  /** Expects the candidate to win. It gets two elections: the first may only teach it the term. */
  async elect(candidate: string, ...voters: string[]): Promise<void> {
    const leads =
      (await this.campaign(candidate, ...voters)) || (await this.campaign(candidate, ...voters));
    this.expect(
      leads,
      `${candidate} should lead with the votes of ${[candidate, ...voters].join(", ")}.`,
      "See {onRequestVote} and {onRequestVoteResponse} (chapter 3; §5.2).",
    );
  }

  /** Sends heartbeats until `holds` is true. Fails with the two texts if MOST_HEARTBEATS do not suffice. */
  async beatUntil(
    leader: string,
    followers: readonly string[],
    holds: () => boolean,
    explanation: string,
    advice: string,
  ): Promise<void> {
    await this.exchange([leader, ...followers]);
    for (let beat = 0; beat < MOST_HEARTBEATS && !holds(); beat++) {
      await this.move("heartbeat", leader);
      await this.exchange([leader, ...followers]);
    }
    this.expect(holds(), explanation, advice);
  }

  /** Sends heartbeats until these followers have a log as long as the leader's. */
  async replicate(leader: string, ...followers: string[]): Promise<void> {
    const { lastIndex, snapshotIndex } = this.state(leader);
    const advice =
      snapshotIndex > 0
        ? "{onHeartbeatTimeout} and {onInstallSnapshot} (chapter 7b; §7)"
        : "{onHeartbeatTimeout}, {onAppendEntries} and {onAppendEntriesResponse} (chapter 6b; §5.3)";
    const haveAll = () => followers.every((each) => this.state(each).lastIndex === lastIndex);
    await this.beatUntil(
      leader,
      followers,
      haveAll,
      `The log of ${leader} did not reach ${followers.join(" and ")}.`,
      `See ${advice}.`,
    );
  }

  /** Proposes a command, and expects that all of these servers apply it. */
  async commit(leader: string, ...followers: string[]): Promise<void> {
    await this.propose(leader);
    await this.settle(leader, ...followers);
  }

  /** Expects that all of these servers apply the leader's whole log. */
  async settle(leader: string, ...followers: string[]): Promise<void> {
    await this.replicate(leader, ...followers);
    const { lastIndex } = this.state(leader);
    for (const server of [leader, ...followers]) {
      const handler =
        server === leader ? "{onAppendEntriesResponse}" : "leaderCommit in {onAppendEntries}";
      await this.beatUntil(
        leader,
        followers,
        () => this.state(server).commitIndex >= lastIndex,
        `${server} did not commit entry ${lastIndex}.`,
        `See ${handler} (chapter 6b; §5.3).`,
      );
      await this.beatUntil(
        leader,
        followers,
        () => this.state(server).lastApplied === lastIndex,
        `${server} has committed entry ${lastIndex}, but did not apply it.`,
        "Call {apply} for each committed entry, and raise {lastApplied} (Raft on one page; Figure 2).",
      );
    }
  }

  async snapshot(server: string): Promise<void> {
    await this.move("compact", server);
    const { snapshotIndex, lastApplied } = this.state(server);
    this.expect(
      snapshotIndex === lastApplied,
      `${server} should have a snapshot up to entry ${lastApplied}.`,
      "See {onSnapshotDue} (chapter 7b; §7).",
    );
  }

  /** A client of the key-value service sends a request. */
  async ask(server: string, client: ClientName, sending: Sending): Promise<ClientRequest> {
    const asked = this.world.propose(this.#host(server), clientNumber(client, sending));
    await this.world.flush();
    return asked;
  }

  async read(server: string): Promise<ClientRequest> {
    const asked = this.world.read(0, this.#host(server));
    await this.world.flush();
    return asked;
  }

  /** Empties the network, and returns the messages to one server, for later. The others are lost. */
  holdFor(server: string): readonly Packet[] {
    return this.world.takeSent().filter(({ to }) => to === server);
  }

  /** Delivers only these messages, and holds back what their receivers send to one server. */
  async repliesTo(server: string, packets: readonly Packet[]): Promise<readonly Packet[]> {
    this.world.takeSent();
    await this.deliver(packets);
    return this.holdFor(server);
  }

  #host(server: string): AdapterHost {
    const host = this.world.hosts[serverIndexOf(server)];
    if (host === undefined) throw new RangeError(`the scenario has no server ${server}`);
    return host;
  }
}
