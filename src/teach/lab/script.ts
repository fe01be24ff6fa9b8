/** The words in which the lab's scenarios are written. They fit any correct Raft. */
import type { Summary } from "../../fuzz/adapter/answer.ts";
import { AdapterWorld, type Packet, type Subject } from "../../fuzz/adapter/world.ts";
import { serverIndexOf } from "../../fuzz/sim/cluster.ts";
import { faultFreeParameters } from "../../fuzz/sim/parameters.ts";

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

  constructor(subject: Subject, servers = 3) {
    this.world = new AdapterWorld(
      { ...subject, keepsOutput: true },
      { ...faultFreeParameters, servers },
      0,
    );
  }

  state(server: string): Summary {
    const host = this.world.hosts[serverIndexOf(server)];
    if (host === undefined) throw new RangeError(`the scenario has no server ${server}`);
    return host.state;
  }

  expect(isSo: boolean, explanation: string): void {
    if (!isSo) this.world.fail({ property: "Scenario", explanation });
  }

  async move(type: "timeout" | "heartbeat" | "restart" | "compact", server: string): Promise<void> {
    this.world.apply({ type, server: serverIndexOf(server), held: false });
    await this.world.flush();
  }

  async propose(leader: string): Promise<void> {
    const before = this.state(leader).lastIndex;
    this.world.apply({ type: "ask", clients: [0], server: serverIndexOf(leader), held: false });
    await this.world.flush();
    this.expect(
      this.state(leader).lastIndex > before,
      `${leader} leads, but did not append the command. See {onClientCommand} (§5.3).`,
    );
  }

  async deliver(packets: readonly Packet[]): Promise<void> {
    for (const packet of [...packets]) {
      this.world.deliver(packet);
      this.delivered.push(packet);
      await this.world.flush();
    }
  }

  /** Delivers the messages among these servers until none is left. All others are lost. */
  async exchange(servers: readonly string[], types = /./): Promise<void> {
    const limit = this.delivered.length + MOST_MESSAGES;
    for (let sent = this.world.takeSent(); sent.length > 0; sent = this.world.takeSent()) {
      await this.deliver(
        sent.filter(
          ({ from, to, type }) =>
            servers.includes(from) && servers.includes(to) && types.test(type),
        ),
      );
      this.expect(
        this.delivered.length < limit,
        "The servers never stop answering each other. After a response, send a request only if nextIndex has changed.",
      );
    }
  }

  /** One election, of which only these servers hear. Only votes arrive. */
  async campaign(candidate: string, ...voters: string[]): Promise<boolean> {
    this.world.takeSent();
    await this.move("timeout", candidate);
    await this.exchange([candidate, ...voters], /Vote/);
    return this.state(candidate).role === "Leader";
  }

  /** The first election may only teach the candidate the current term. */
  async elect(candidate: string, ...voters: string[]): Promise<void> {
    const leads =
      (await this.campaign(candidate, ...voters)) || (await this.campaign(candidate, ...voters));
    this.expect(
      leads,
      `${candidate} should lead with the votes of ${[candidate, ...voters].join(", ")}. See {onRequestVote} and {onRequestVoteResponse} (§5.2).`,
    );
  }

  /** Sends heartbeats until something is so. */
  async beatUntil(
    leader: string,
    followers: readonly string[],
    isSo: () => boolean,
    explanation: string,
  ): Promise<void> {
    await this.exchange([leader, ...followers]);
    for (let beat = 0; beat < MOST_HEARTBEATS && !isSo(); beat++) {
      await this.move("heartbeat", leader);
      await this.exchange([leader, ...followers]);
    }
    this.expect(isSo(), explanation);
  }

  /** Sends heartbeats until these followers have a log as long as the leader's. */
  async replicate(leader: string, ...followers: string[]): Promise<void> {
    const { lastIndex, snapshotIndex } = this.state(leader);
    const advice =
      snapshotIndex > 0
        ? "{onHeartbeatTimeout} and {onInstallSnapshot} (§7)"
        : "{onHeartbeatTimeout}, {onAppendEntries} and {onAppendEntriesResponse} (§5.3)";
    const haveAll = () => followers.every((each) => this.state(each).lastIndex === lastIndex);
    await this.beatUntil(
      leader,
      followers,
      haveAll,
      `The log of ${leader} did not reach ${followers.join(" and ")}. See ${advice}.`,
    );
  }

  /** Proposes a command, and expects that all of these servers apply it. */
  async commit(leader: string, ...followers: string[]): Promise<void> {
    await this.propose(leader);
    await this.replicate(leader, ...followers);
    const { lastIndex } = this.state(leader);
    for (const server of [leader, ...followers]) {
      const handler =
        server === leader ? "{onAppendEntriesResponse}" : "leaderCommit in {onAppendEntries}";
      await this.beatUntil(
        leader,
        followers,
        () => this.state(server).commitIndex >= lastIndex,
        `${server} did not commit entry ${lastIndex}. See ${handler} (§5.3).`,
      );
      await this.beatUntil(
        leader,
        followers,
        () => this.state(server).lastApplied === lastIndex,
        `${server} has committed entry ${lastIndex}, but did not apply it. Call {apply} for each committed entry, and raise {lastApplied} (Figure 2).`,
      );
    }
  }

  async snapshot(server: string): Promise<void> {
    await this.move("compact", server);
    const { snapshotIndex, lastApplied } = this.state(server);
    this.expect(
      snapshotIndex === lastApplied,
      `${server} should have a snapshot up to entry ${lastApplied}. See {onSnapshotDue} (§7).`,
    );
  }
}
