/** The faults of a run. Most lead into a state in which one rule of Raft decides. */
import type { Fault } from "./network.ts";
import { isAcknowledgement } from "./scenarios/choices.ts";
import * as elections from "./scenarios/elections.ts";
import { Nemesis, type Stage } from "./scenarios/nemesis.ts";
import * as outages from "./scenarios/outages.ts";
import * as replication from "./scenarios/replication.ts";
import * as snapshots from "./scenarios/snapshots.ts";

interface FaultScenario {
  readonly needs: readonly (Fault | "four servers" | "snapshots")[];
  play(nemesis: Nemesis): Promise<void>;
  readonly text: string;
}

/** By the names that `--scenarios` takes. */
export const SCENARIOS = {
  "bad-links": {
    needs: [],
    play: outages.badLinks,
    text: "Messages are lost, repeated and delayed.",
  },
  partition: {
    needs: ["split"],
    play: outages.partition,
    text: "The leader is in a minority, or links fail in one direction.",
  },
  pause: { needs: ["pause"], play: outages.pause, text: "A server is paused." },
  "restart-some": {
    needs: ["restart"],
    play: outages.restartSome,
    text: "Servers restart just after an acknowledgement.",
  },
  "restart-all": {
    needs: ["split", "restart"],
    play: replication.restartAll,
    text: "All servers restart after a commit, and campaign.",
  },
  "restart-after-heartbeat": {
    needs: ["split", "restart"],
    play: replication.restartAfterHeartbeat,
    text: "A server learns a term from a heartbeat, and restarts.",
  },
  "stop-after-vote": {
    needs: ["split"],
    play: elections.stopAfterVote,
    text: "A candidate is stopped just after it gets a vote.",
  },
  "late-votes": {
    needs: ["split", "delay"],
    play: elections.lateVotes,
    text: "Votes arrive in their candidate's next election.",
  },
  "too-few-votes": {
    needs: ["split"],
    play: elections.withholdVotes,
    text: "A minority holds elections.",
  },
  "short-log": {
    needs: ["split"],
    play: elections.favourShortLog,
    text: "Only servers that lack a committed entry may campaign.",
  },
  "old-log": {
    needs: ["split"],
    play: elections.favourOldLog,
    text: "Only a server with a long log of an old term may campaign.",
  },
  rivals: {
    needs: ["split", "delay"],
    play: elections.rivals,
    text: "Two candidates of one term ask a voter, which may restart between them.",
  },
  "rivals-after-reply": {
    needs: ["split", "delay"],
    play: elections.rivalsAfterReply,
    text: "Two candidates ask a voter that knows their term from a reply.",
  },
  "rivals-after-rejection": {
    needs: ["split", "delay", "four servers"],
    play: elections.rivalsAfterRejection,
    text: "Two candidates ask a voter that has rejected a third in their term.",
  },
  "rivals-after-leader": {
    needs: ["split", "delay"],
    play: elections.rivalsAfterLeader,
    text: "A candidate's requests arrive after a heartbeat of its rival, which may restart.",
  },
  "ask-candidate": {
    needs: ["split", "delay"],
    play: elections.askCandidate,
    text: "A candidate may restart, and then its rival asks it for a vote.",
  },
  "old-candidate": {
    needs: ["split", "delay"],
    play: elections.askInOldTerm,
    text: "A RequestVote of an old term reaches a server that has not voted.",
  },
  "stop-new-leaders": {
    needs: ["split"],
    play: replication.stopNewLeaders,
    text: "Each new leader is cut off at its first entries, as in Figure 8.",
  },
  "stop-before-commit": {
    needs: ["split"],
    play: replication.stopBeforeCommit,
    text: "A new leader inherits an uncommitted entry, and gets no command.",
  },
  overtake: {
    needs: ["split", "delay"],
    play: replication.overtake,
    text: "An AppendEntries arrives after later ones.",
  },
  "entries-again": {
    needs: ["split", "repeat"],
    play: replication.repeatEntries,
    text: "An uncommitted entry arrives again, after later ones.",
  },
  "late-acknowledgements": {
    needs: ["split", "delay"],
    play: replication.delayAcknowledgements,
    text: "Acknowledgements arrive when the leader's log has grown.",
  },
  "lead-again": {
    needs: ["split", "four servers"],
    play: (it) => replication.leadAgain(it, "early"),
    text: "A leader loses acknowledged entries, and leads again.",
  },
  "lead-again-late": {
    needs: ["split", "delay", "four servers"],
    play: (it) => replication.leadAgain(it, "late"),
    text: "A leader gets acknowledgements from its earlier term.",
  },
  "old-leader": {
    needs: ["split"],
    play: replication.hearOldLeader,
    text: "A replaced leader reaches the followers of the new one.",
  },
  "repair-log": {
    needs: ["split"],
    play: replication.repairLog,
    text: "A server with conflicting entries returns two terms later.",
  },
  "only-heartbeats": {
    needs: ["split"],
    play: replication.passHeartbeats,
    text: "A server with conflicting entries gets only heartbeats.",
  },
  snapshot: {
    needs: ["split", "snapshots"],
    play: snapshots.stopAfterSnapshot,
    text: "A follower gets a snapshot, may restart, and campaigns.",
  },
  "snapshot-over-conflict": {
    needs: ["split", "snapshots"],
    play: snapshots.installOverConflict,
    text: "A snapshot ends in the middle of a follower's conflicting entries.",
  },
  "snapshot-over-prefix": {
    needs: ["split", "delay", "snapshots"],
    play: snapshots.installOverPrefix,
    text: "A snapshot ends in the middle of a follower's acknowledged entries.",
  },
  "snapshot-again": {
    needs: ["split", "repeat", "snapshots"],
    play: snapshots.repeatSnapshot,
    text: "A snapshot arrives again, after later entries.",
  },
  "late-snapshot": {
    needs: ["split", "delay", "snapshots"],
    play: snapshots.delaySnapshot,
    text: "A snapshot arrives in a later term.",
  },
} as const satisfies Record<string, FaultScenario>;

export type ScenarioName = keyof typeof SCENARIOS;
export const SCENARIO_NAMES = Object.keys(SCENARIOS) as readonly ScenarioName[];

/** A scenario makes at most about so many writes to cause a snapshot. */
export const MAX_SNAPSHOT_INTERVAL = 200;

/** What a cluster offers to a scenario. */
export interface Conditions {
  readonly faults: ReadonlySet<Fault>;
  readonly servers: number;
  readonly takesSnapshots: boolean;
}

/** What a scenario needs and does not get; undefined if it can be played. */
export function findUnmetNeed(name: ScenarioName, conditions: Conditions): string | undefined {
  const { needs }: FaultScenario = SCENARIOS[name];
  return needs.find((need) => {
    if (need === "four servers") return conditions.servers < 4;
    return need === "snapshots" ? !conditions.takesSnapshots : !conditions.faults.has(need);
  });
}

/** Deals the scenario that was played least. The runs of a search share one, so few runs meet all. */
export class ScenarioDeck {
  /** The last index of the earliest snapshot in any run. A node takes one within so many commands. */
  leastSnapshotIndex = Number.POSITIVE_INFINITY;
  readonly #played = new Map<ScenarioName, number>();

  deal(possible: readonly ScenarioName[], { random }: Stage): ScenarioName {
    const count = (name: ScenarioName) => this.#played.get(name) ?? 0;
    const least = Math.min(...possible.map(count));
    const name = random.pick(possible.filter((each) => count(each) === least));
    this.#played.set(name, least + 1);
    return name;
  }
}

/** Plays a scenario, ends its faults, and gives the cluster a moment to recover. */
export async function playScenario(name: ScenarioName, stage: Stage): Promise<void> {
  const { random, network, nodes, faults } = stage;
  const nemesis = new Nemesis(stage);
  network.retryRate = faults.has("delay") ? random.pick([0, 300]) : 0;
  nemesis.setRates([0, 0, 30]);
  await SCENARIOS[name].play(nemesis);
  stage.isQuiet = false;
  network.heal();
  nodes.resumeAll();
  // A server that returns with a larger term deposes the leader. The next scenario needs one that stays.
  await nemesis.next((it) => isAcknowledgement(it) && it.term >= stage.observer.largestTerm, {
    withinTimeouts: 4,
  });
  await nemesis.sleep(0.1, 0.6);
}
