/**
 * The obligations of a function with `@step`: it only takes steps of the spec, one after the other,
 * and throws nothing.
 *
 * A call of an action is replaced by what is proved of that action, and a call of another `@step`
 * by its contract. Before each such call, in each turn of a loop and at the end, the server must
 * still represent the spec's state. So the code between them changes only fields that are not part
 * of the protocol. README.md explains the words.
 */
import { ts } from "ts-morph";
import type { State } from "../prover/states.ts";
import * as V from "../prover/values.ts";
import { INIT, NO_ACTION } from "./actions.ts";
import { demandAskedFor, demandPassedOn } from "./appends.ts";
import { type Call, Contracts, parametersOf, resultOf, type Subject } from "./contracts.ts";
import { type Layouts, layoutsOf } from "./core-layout.ts";
import { Decisions } from "./decisions.ts";
import { demandAlwaysEnabled, type Execution, finish, outboxesOf, runTop } from "./execution.ts";
import { scopeAround, scopeOfCall } from "./functions.ts";
import { allocate, copyOf, partsOf, writing } from "./heap.ts";
import { OF_LOG } from "./helpers.ts";
import {
  areOwn,
  assumeConstants,
  assumeRepresents,
  demandNew,
  isDelivered,
  withNetwork,
} from "./hypotheses.ts";
import type { BeginLoop } from "./invariants.ts";
import { Memory } from "./layout.ts";
import { and, FALSE, not, or, TRUE } from "./logic.ts";
import { assume, begin, demand, type Mark, markOf, never, run, unsupported } from "./machine.ts";
import { specArguments } from "./messages.ts";
import { actionOf, placeOf, tagsOf } from "./source.ts";
import { loops } from "./statements.ts";
import { DEAD, type ObjectRef, UNDEFINED, type Value } from "./values.ts";

/** Whether a function has `@step`. */
export function isStep(node: ts.Node): boolean {
  return ts.isFunctionDeclaration(node) && tagsOf(node, "step").length > 0;
}

/** One execution for each sequence of calls and loops that the function may get to. */
export function executeStep(
  subject: Subject,
  node: ts.FunctionDeclaration,
  messageType?: string,
): Execution[] {
  const prefixes: boolean[][] = [[]];
  const executions: Execution[] = [];
  // An execution adds the prefixes at which others part from it, and the loop reaches them too.
  for (const prefix of prefixes) {
    executions.push(
      new StepExecution(subject, node, new Decisions(prefix, prefixes)).execute(messageType),
    );
  }
  return executions;
}

/** A call with its defaults as arguments. They may read the server, which the call then changes. */
function withDefaults({ node, args }: Call): Call {
  const scope = scopeOfCall(node, scopeAround(node), args, UNDEFINED);
  return { node, args: node.parameters.map(({ name }) => scope.find(name.getText()).value) };
}

/**
 * One way through a function with `@step`. At each call of an action, and at each loop, it decides
 * whether it gets there.
 *
 * So a step is taken on all paths of an execution, or on none. After it the server is simply
 * replaced, and need not be merged with one that has not taken the step.
 */
class StepExecution {
  readonly #subject: Subject;
  readonly #top: ts.FunctionDeclaration;
  readonly #contracts: Contracts;
  readonly #layouts: Layouts;
  readonly #decisions: Decisions;
  readonly #server: ObjectRef;
  /** The name of the server's unknowns. */
  #name = "server";
  /** The state of the spec after the last step, or at the start. */
  #state: State;
  /** The server as it was then. */
  #serverAfterStep: V.Value = V.NOTHING;
  /** Its messages then. */
  #outbox: Value | undefined;
  /** The body of `#top` has begun. A further call of it is a recursion, and uses its contract. */
  #isInside = false;
  /** The message that has arrived. Undefined if the function takes none. */
  #message: Value | undefined;
  /** The arguments of `#top`. */
  #args: readonly Value[] = [];

  constructor(subject: Subject, top: ts.FunctionDeclaration, decisions: Decisions) {
    this.#subject = subject;
    this.#top = top;
    this.#decisions = decisions;
    this.#contracts = new Contracts(subject);
    this.#layouts = layoutsOf(subject.program);
    begin({
      commands: subject.spec.commands,
      takesSteps: true,
      write: (ref) => {
        const isPart = ref.kind !== "variable" && ref !== this.#server;
        // The server may have it in an array, of which nothing is known any more.
        if (isPart && ref.serial < run.serialOfStep)
          unsupported("a change of what was made before a step");
      },
      call: (node, args, self, inline) => this.#call({ node, args, self }, inline),
    });
    loops.begin = this.#beginLoop;
    run.place = placeOf(top);
    this.#server = this.#contracts.any(this.#layouts.server, this.#name) as ObjectRef;
    this.#state = subject.spec.anyState("v");
  }

  /**
   * Runs the function from any server that represents a state of the spec. `messageType` is the
   * type of its message, if it gets one.
   */
  execute(messageType: string | undefined): Execution {
    const { spec } = this.#subject;
    const contracts = this.#contracts;
    const parameters = parametersOf(this.#subject.program, this.#top, messageType);
    const args = parameters.map(({ layout, name }, index) =>
      index === 0 ? this.#server : contracts.any(layout, `the-${name}`),
    );
    const call = { node: this.#top, args };
    this.#args = args;
    assumeConstants(spec);
    this.#enter(this.#state);
    for (const [index, parameter] of parameters.entries()) {
      if (!this.#layouts.messages.has(parameter.type)) continue;
      this.#message = args[index];
      assume(
        ...isDelivered(spec, specArguments(contracts, [parameter], args.slice(index)), this.#state),
      );
    }
    contracts.assume(call, "requires");
    const old = contracts.keep(this.#server);
    const result = runTop(call);
    if (run.paths !== FALSE) {
      run.trail.push(markOf("returns", args, { result }));
      this.#checkpoint();
      contracts.demandEnsured(call, result, old);
    }
    const returns = run.paths;
    demandAlwaysEnabled(run.notEnabled);
    return finish(returns);
  }

  /** Runs `body` as on all paths. Only after `isReached`, which has assumed the present ones. */
  #everywhere(body: () => void): void {
    const { paths } = run;
    run.paths = TRUE;
    try {
      body();
    } finally {
      run.paths = paths;
    }
  }

  /** From now on the server represents this state of the spec. */
  #enter(state: State): void {
    this.#state = state;
    this.#contracts.state = state;
    this.#outbox = outboxesOf(this.#server)[0]?.[1];
    this.#serverAfterStep = new Memory(this.#subject.program).view(
      this.#layouts.server,
      this.#server,
      "server",
    );
    assumeRepresents(this.#subject.spec, this.#serverAfterStep, state);
  }

  /**
   * Demands that no field of the protocol has changed since the last step, and returns the server
   * as a value of TLA+.
   *
   * Call it before each `#forget`, which replaces the server and so would hide any change. Call it
   * also where no more code follows: at the end of a turn, and of the function.
   */
  #checkpoint(): V.Value {
    const { spec } = this.#subject;
    // This also demands that the server still has its layout.
    const serverNow = this.#contracts.view(this.#layouts.server, this.#server, "server");
    // An action's body does not run here, and each step gives a bag with nothing added. So the step
    // function itself has pushed whatever is in `added`.
    for (const part of partsOf(this.#server)) {
      if (part.kind !== "bag") continue;
      for (const { guard } of part.added) never(guard, "sends a message outside of an action");
    }
    // Another array could have messages that no action has sent.
    for (const [where, bag] of outboxesOf(this.#server)) {
      if (bag !== this.#outbox) never(where, "replaces the messages of the output");
    }
    const goals = [
      // No variable of the spec has changed: the state is still that of the last step.
      ...spec.conjuncts("Represents", [serverNow], this.#state),
      // `Represents` does not see what the output asks for. The host must still get all that it
      // has to store and execute, and must get no other reads to answer.
      ...spec.conjuncts("TellsHost", [this.#serverAfterStep, serverNow]),
      ...spec.conjuncts("AnswersNoRead", [this.#serverAfterStep, serverNow]),
      // The next report to the observer must have only what its own action has done.
      ...spec.conjuncts("LeavesNothingToReport", [this.#serverAfterStep, serverNow]),
    ];
    demandNew(goals.map(([name, formula]) => [`${name}, outside of an action`, formula]));
    return serverNow;
  }

  /** Steps are taken: the server becomes any that represents the state. */
  #forget(state: State): void {
    // The code may still hold an old part, such as `server.log`, and must not use it. The first
    // part is the server itself. It keeps its identity and gets new fields.
    for (const part of partsOf(this.#server).slice(1)) part.isStale = true;
    run.serialOfStep = allocate().serial;
    this.#name = `server${++run.unknowns}`;
    this.#everywhere(() => {
      const next = this.#contracts.any(this.#layouts.server, this.#name) as ObjectRef;
      writing(this.#server).fields = next.fields;
      this.#enter(state);
    });
  }

  #anyState(): State {
    return this.#subject.spec.anyState(`v${++run.unknowns}`);
  }

  /**
   * A call inside the function. That of an action or a `@step` does not run its body: the server
   * becomes any that the callee's own proof allows.
   */
  #call(written: Call, inline: () => Value): Value {
    const { node } = written;
    // The first call is the one that is being proved, so only there does the body run.
    if (node === this.#top && !this.#isInside) {
      this.#isInside = true;
      return inline();
    }
    const action = ts.isFunctionDeclaration(node) ? actionOf(node) : undefined;
    if (action === undefined && !isStep(node)) return this.#contracts.callPlain(written, inline);
    const call = withDefaults(written);
    const { args } = call;
    // The execution follows only one server, and only the spec's actions give it a next state.
    if (args[0] !== this.#server || action === INIT || action === NO_ACTION) {
      unsupported(`this call of ${node.name?.getText()}`);
    }
    if (run.loop !== null)
      unsupported(
        "a loop that takes steps without an @invariant: write for … of, and above it // @invariant KeepsMembers(old, server)",
      );
    // Another execution covers the paths that get here, if this one does not.
    if (!this.#decisions.isReached()) return DEAD;
    // The order matters. The checkpoint and `old` need the server before the call replaces it.
    // `@ensures` is assumed last, of the new server.
    const serverBefore = this.#checkpoint();
    this.#contracts.demandUnshared(call);
    const old = this.#contracts.keep(this.#server);
    const mark = markOf("call", [old, ...args.slice(1)], { name: node.name?.getText() ?? "" });
    if (action === undefined) this.#callStep(call);
    else this.#callAction(call, action, serverBefore);
    // The server may have kept an argument.
    for (const part of args.slice(1).flatMap(partsOf)) part.isFrozen = true;
    const result = this.#contracts.any(
      resultOf(this.#subject.program, node),
      `result${++run.unknowns}`,
    );
    this.#contracts.assume(call, "ensures", { old, result });
    this.#leave({ ...mark, result });
    return result;
  }

  /** Adds a call or a loop to the trail, once the server is forgotten. */
  #leave(mark: Mark): void {
    run.trail.push({ ...mark, after: { server: copyOf(this.#server), state: this.#state } });
  }

  /**
   * A call of another `@step`. It may take any steps, so nothing is known of the state afterwards.
   */
  #callStep(call: Call): void {
    // The function is proved for arguments of its types.
    const parameters = parametersOf(this.#subject.program, call.node);
    for (const [index, { layout, name, type }] of [...parameters.entries()].slice(1)) {
      const argument = call.args[index] ?? UNDEFINED;
      if (this.#layouts.messages.has(type))
        unsupported("a message that is given to a @step: remove the tag");
      this.#contracts.view(layout, this.#contracts.having(layout, argument), `step.${name}`);
    }
    this.#contracts.demandRequired(call);
    demandPassedOn({ node: this.#top, args: this.#args }, call);
    this.#forget(this.#anyState());
  }

  /**
   * A call of an action. This demands all that the action's own proof has assumed, and that the
   * action is enabled. The state afterwards is the one that the spec gives.
   */
  #callAction(call: Call, action: string, serverBefore: V.Value): void {
    const { spec } = this.#subject;
    const args = specArguments(
      this.#contracts,
      parametersOf(this.#subject.program, call.node),
      call.args,
    );
    const now = withNetwork(this.#state, args);
    // Only the message that has arrived is known to be in the spec's network.
    if (args.received.length > 0 && call.args[1] !== this.#message) {
      unsupported("a handler that gets another message than the one that has arrived");
    }
    this.#contracts.demandRequired(call);
    const top = { node: this.#top, args: this.#args };
    demandAskedFor({ spec, contracts: this.#contracts }, top, action, {
      server: serverBefore,
      values: args.values,
    });
    demand(
      `${action} gets a message or a read of this server`,
      areOwn(args, call.args, this.#name),
    );
    demandNew(isDelivered(spec, args, now).map((formula) => ["MessageFacts", formula]));
    for (const read of args.reads) {
      // This is a part of being enabled. z3 needs it as a step of its own.
      const isConfirmed = spec.holds("IsConfirmedRead", [read], now);
      demand("IsConfirmedRead", isConfirmed);
      assume(isConfirmed, spec.holds("ReadFacts", [read], now));
    }
    demand(`${action} is enabled`, spec.isEnabled(action, args.values, now));

    const branches = spec.branches(action, args.values, now);
    const after = (name: string, old: V.Value) =>
      branches
        .map(({ guard, next }) => ({ guard, value: next.get(name) ?? old }))
        .reduce((rest, { guard, value }) => V.choice(guard, value, rest), V.NOTHING as V.Value);
    // `after` picks one branch by its guard. If two guards held, the code might take the other.
    const areApart = branches.flatMap(({ guard }, index) =>
      branches.slice(0, index).map((other) => not(and(guard, other.guard))),
    );
    demand(`${action} has one next state`, and(...areApart));
    assume(or(...branches.map(({ guard }) => guard)));
    this.#forget(new Map([...this.#state].map(([name, old]) => [name, after(name, old)])));
    const servers = [serverBefore, this.#serverAfterStep];
    assume(spec.holds("KeepsPeers", servers));
    // This follows from the two `Represents`, as `executeLemmas` proves. It spares z3 that detour.
    if (branches.every(({ next }) => OF_LOG.every((name) => next.get(name) === now.get(name)))) {
      assume(spec.holds("KeepsLog", servers));
    }
  }

  /**
   * Begins a loop with an `@invariant`. It may take steps if it is in the function itself, or if an
   * invariant uses `old`. In any other loop, a step is unsupported.
   */
  readonly #beginLoop: BeginLoop = (node, scope) => {
    const usesOld = tagsOf(node, "invariant").some((text) => /\bold\b/.test(text));
    if (ts.findAncestor(node, ts.isFunctionLike) !== this.#top && !usesOld) {
      return this.#contracts.beginPlainLoop(node, scope);
    }
    if (!this.#decisions.isReached()) return undefined;
    this.#checkpoint();
    const old = this.#contracts.keep(this.#server);
    const name = placeOf(node);
    return {
      changing: () => partsOf(this.#server),
      holds: (text, more) => this.#contracts.holds(text, scope, { ...more, old }),
      forget: () => {
        const mark = markOf("loop", [old], { name });
        this.#forget(this.#anyState());
        this.#leave(mark);
      },
      end: () => {
        run.trail.push(markOf("turn", [copyOf(this.#server)], { name }));
        this.#checkpoint();
      },
    };
  };
}
