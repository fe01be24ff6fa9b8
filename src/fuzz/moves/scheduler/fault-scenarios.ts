/**
 * A fault scenario is a short series of decisions around one server, its subject. Many bugs need
 * four or five things to happen to that server in one order, which independent choices rarely give.
 */
import { act, changeOne, endPartition } from "./decisions.ts";
import type { Decision } from "./fault-profile.ts";
import type { RunState, ScenarioStep } from "./run-state.ts";

/** A rate, in thousandths. */
const ALWAYS = 1000;

/** In decisions. A scenario ends its own partition, so this only has to outlast it. */
const WHOLE_SCENARIO = 1000;

interface Kind {
  readonly weight: number;
  readonly needs: readonly Decision[];
  /** How much more often than a voter another server is its subject. */
  readonly nonVoterWeight: number;
  write(scenario: FaultScenario): void;
}

const KINDS: readonly Kind[] = [
  { weight: 5, needs: ["isolate"], nonVoterWeight: 3, write: (scenario) => scenario.fallsBehind() },
  {
    weight: 3,
    needs: ["isolate"],
    nonVoterWeight: 0.1,
    write: (scenario) => scenario.replacesLeader(),
  },
  {
    weight: 2.5,
    needs: ["restart"],
    nonVoterWeight: 5,
    write: (scenario) => scenario.campaignsAtOnce(),
  },
  {
    weight: 2,
    needs: ["toggle"],
    nonVoterWeight: 0.2,
    write: (scenario) => scenario.isOperatedOn(),
  },
  {
    weight: 1.5,
    needs: ["change"],
    nonVoterWeight: 1,
    write: (scenario) => scenario.seesChanges(),
  },
  {
    weight: 2,
    needs: ["toggle", "stallApplies"],
    nonVoterWeight: 0.1,
    write: (scenario) => scenario.appliesLate(),
  },
  {
    weight: 2,
    needs: ["toggle", "isolate", "stallWrites"],
    nonVoterWeight: 1,
    write: (scenario) => scenario.hasSlowLeader(),
  },
];

/** Draws a fault scenario. It has no steps if the cluster allows none. */
export function drawScenario(run: RunState, leader: number): ScenarioStep[] {
  const { random, profile } = run;
  const others = run.servers.filter((server) => server !== leader || run.servers.length === 1);
  const kinds = KINDS.filter(({ needs }) => needs.every(profile.allows));
  if (kinds.length === 0) return [];
  const kind = random.pickWeighted(kinds, ({ weight }) => weight);
  const { voters, lastIndex } = run.view(leader);
  const subject = random.pickWeighted(others, (server) =>
    voters.includes(`s${server + 1}`) ? 1 : kind.nonVoterWeight,
  );
  const scenario = new FaultScenario(run, subject, leader);
  // A heartbeat lets a voter that lags catch up before the scenario begins.
  if (voters.includes(`s${subject + 1}`) && run.view(subject).lastIndex < lastIndex)
    scenario.add("heartbeat", leader);
  kind.write(scenario);
  return scenario.steps;
}

type Stall = "stallWrites" | "stallApplies";

function endsOf(run: RunState, stall: Stall): number[] {
  return stall === "stallWrites" ? run.writesResume : run.appliesResume;
}

/** Writes the steps of one fault scenario. All rates are in thousandths. */
class FaultScenario {
  readonly steps: ScenarioStep[] = [];
  readonly #run: RunState;
  readonly #subject: number;
  readonly #leader: number;

  constructor(run: RunState, subject: number, leader: number) {
    this.#run = run;
    this.#subject = subject;
    this.#leader = leader;
  }

  /** The subject misses commands or changes. Then it must catch up, or the others need it. */
  fallsBehind(): void {
    const run = this.#run;
    const { random } = run;
    // These calls only add steps. The draws here are made now, and the steps run in later rounds.
    this.#mayBecomeLearner(500);
    this.#isolate(this.#subject);
    for (let count = random.between(1, 3); count > 0; count--) {
      if (!run.profile.allows("toggle") || random.happens(250)) this.add("ask", this.#leader);
      else this.add("toggle", random.happens(800) ? this.#subject : random.pick(run.servers));
    }
    if (random.happens(700)) this.add("compact", this.#leader);
    for (let count = random.pick([0, 0, 0, 1, 2]); count > 0; count--) this.add("timeout");
    if (random.happens(200)) this.add("restart");
    if (random.happens(350)) this.#endFaults("without the leader");
    else this.#catchUp();
  }

  /** The leader is cut off and goes on serving. The subject campaigns, often against a rival. */
  replacesLeader(): void {
    const run = this.#run;
    const { random } = run;
    // The rival may be the subject itself. Then only one server campaigns.
    const rival = random.pick(run.servers.filter((server) => server !== this.#leader));
    this.#isolate(this.#leader);
    if (random.happens(500)) this.add(random.pick(["ask", "read", "change"]), this.#leader);
    // One step has both timeouts. Otherwise the first election would end before the second began.
    this.steps.push(() => {
      for (const server of new Set([this.#subject, rival])) act(run, "timeout", server);
    });
    if (random.happens(300)) {
      this.#endFaults("without the leader");
      return;
    }
    if (random.happens(500)) this.add("timeout");
    if (random.happens(500)) this.add("ask");
    if (random.happens(300)) this.add("read", this.#leader);
    this.steps.push(() => endPartition(run));
    this.add("heartbeat", this.#leader);
  }

  /** The subject acts on what it has recovered, before any message corrects that. */
  campaignsAtOnce(): void {
    this.#mayBecomeLearner(600);
    if (this.#run.random.happens(500)) this.add("compact");
    this.add("restart");
    this.add("timeout");
    this.add("read");
  }

  /** An operator changes the subject's membership and hands over to it, both at once. */
  isOperatedOn(): void {
    const run = this.#run;
    const decisions = (["toggle", "handover"] as const).filter(run.profile.allows);
    if (run.random.happens(200)) decisions.reverse();
    this.#withSlowMessages(() =>
      this.steps.push(() => {
        for (const decision of decisions) act(run, decision, this.#subject);
      }),
    );
  }

  /** An operator asks for any members. The same leader must then go on serving. */
  seesChanges(): void {
    for (let count = this.#run.random.between(1, 3); count > 0; count--) this.add("change");
    this.#endFaults("with all servers");
  }

  /** The subject's state machine stands still while the members change. Then it is to lead. */
  appliesLate(): void {
    const run = this.#run;
    const { random } = run;
    const others = run.servers.filter((server) => server !== this.#subject);
    this.#stall("stallApplies", this.#subject);
    if (random.happens(700)) this.add("ask", this.#leader);
    for (let count = random.between(1, 3); count > 0; count--)
      this.add(random.happens(700) ? "toggle" : "change", random.pick([...others, this.#leader]));
    this.add("heartbeat", this.#leader);
    if (random.happens(300)) this.#isolate(this.#leader);
    this.add(random.pick(["timeout", "handover"]));
    this.add("ask");
    this.#resume("stallApplies", this.#subject);
    this.steps.push(() => endPartition(run));
  }

  /**
   * The subject's membership changes while it catches up. The leader's disk and state machine are
   * slow, so their work ends in a cluster that is no longer the one in which it began.
   */
  hasSlowLeader(): void {
    const run = this.#run;
    const leader = this.#leader;
    this.#isolate(this.#subject);
    this.add("ask", leader);
    this.#stall("stallApplies", leader);
    this.steps.push(() => changeOne(run, this.#subject, run.profile.learnerRate / 2));
    this.#stall("stallWrites", leader);
    this.steps.push(() => endPartition(run));
    this.add("heartbeat", leader);
    if (run.random.happens(300)) this.add(run.random.pick(["ask", "read", "timeout"]), leader);
    const stalls = ["stallApplies", "stallWrites"] as const;
    for (const stall of run.random.happens(750) ? stalls : stalls.toReversed())
      this.#resume(stall, leader);
  }

  /** Adds a decision as a step, if the cluster allows it. */
  add(decision: Decision, server = this.#subject): void {
    const run = this.#run;
    if (!run.profile.allows(decision)) return;
    this.steps.push(() => {
      if (decision === "ask") run.allowCommand();
      act(run, decision, server);
    });
  }

  /** The leader may have to try twice, and the subject may then be asked to lead. */
  #catchUp(): void {
    const run = this.#run;
    this.steps.push(() => endPartition(run));
    this.#withSlowMessages(() => {
      for (const decision of ["heartbeat", "ask", "heartbeat"] as const)
        this.add(decision, this.#leader);
    });
    if (run.random.happens(400)) this.add(run.random.pick(["timeout", "handover", "restart"]));
    if (run.random.happens(400))
      this.#endFaults(run.random.pick(["without the leader", "with all servers"]));
  }

  #isolate(server: number): void {
    this.steps.push(() => act(this.#run, "isolate", server, WHOLE_SCENARIO));
  }

  #stall(stall: Stall, server: number): void {
    const run = this.#run;
    this.steps.push(() => {
      endsOf(run, stall)[server] = run.decisions + WHOLE_SCENARIO;
    });
  }

  #resume(stall: Stall, server: number): void {
    this.steps.push(() => {
      endsOf(this.#run, stall)[server] = 0;
    });
  }

  /** At this rate, adds the steps that make the subject a learner. */
  #mayBecomeLearner(rate: number): void {
    const run = this.#run;
    const isLearner = run.view(this.#subject).membership === "learner";
    if (isLearner || !run.profile.allows("toggle") || !run.random.happens(rate)) return;
    this.steps.push(() => changeOne(run, this.#subject, ALWAYS));
    this.add("heartbeat", this.#leader);
  }

  /** During these steps the subject's messages of rare kinds may wait. They then come together. */
  #withSlowMessages(addSteps: () => void): void {
    const run = this.#run;
    const isSlow = run.random.happens(700);
    if (isSlow) this.steps.push(() => run.mail.holdRareKindsFor(this.#subject));
    addSteps();
    if (!isSlow) return;
    this.steps.push(() => {
      for (const tracked of run.mail.releaseRareKinds()) run.deliver(tracked);
    });
  }

  #endFaults(ending: RunState["ending"]): void {
    this.steps.push(() => {
      this.#run.ending = ending;
    });
  }
}
