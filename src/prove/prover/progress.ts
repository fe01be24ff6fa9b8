/**
 * The rules for liveness. Take a behavior that satisfies the hypotheses of the theorem. From some
 * moment on, it takes only steps of the action that they name. Each claim of `Kept` holds from that
 * moment on, by induction. Each claim of `Stages` holds from some later moment on, so the stages after
 * it may use it. A stage X is of one of three kinds:
 *
 * - With XRank, X is about a step. No step raises the rank, a natural number, and a step that breaks
 *   X lowers it. So only finitely many steps break X.
 *   With XLuck, which names a hypothesis `[]<><<A>>_v => []<><<B>>_v`, a step that breaks X is a
 *   step A, and a step B lowers the rank.
 * - With XHelp, X is about a state. Every step keeps X. While X is false, a weakly fair action is
 *   enabled, and each of its steps makes X true.
 * - Otherwise X follows from its hints.
 *
 * The parameters of a stage range over StageServers. These are finitely many, so there is one moment
 * from which on the stage holds for all of them.
 */
import { type Branch, branchesOfAction, enabled } from "./branches.ts";
import { withNeeds, withoutNeeds } from "./definedness.ts";
import { fairActionFor, luckFor } from "./fairness.ts";
import { DEFINED, ENABLED, FAIR, FOLLOWS, REACHED, START, STUTTERS } from "./kinds.ts";
import { isAboutStep, type Outline } from "./outline.ts";
import type { State, States } from "./states.ts";
import { bind, bodyOf, invalid, type ScopedExpr } from "./syntax.ts";
import { and, clauses, forall, implies, int, le, not, type Term, variable } from "./terms.ts";
import type { Premise } from "./theorems.ts";
import type { Translator } from "./translator.ts";
import { as, ofSort, SERVER } from "./values.ts";

interface Claim {
  readonly lemma: string;
  readonly action: string;
  readonly given: readonly Term[];
  readonly goal: Term;
  readonly arms?: readonly string[];
}

/** The types and the named safety lemmas, in the current state. */
type Safety = (names?: readonly string[]) => readonly Term[];

/** A stage, for any values of its parameters. */
interface Stage {
  readonly lemma: string;
  readonly servers: readonly Term[];
  /** The types, and that the parameters are in StageServers. */
  readonly types: readonly Term[];
  /** The same, plus what its hints say about the current state. */
  readonly given: readonly Term[];
}

/** The obligations for `Kept` and `Stages`. Steps that `only` leaves out are not translated. */
export function* progressClaims(
  translator: Translator,
  outline: Outline,
  safety: Safety,
  only: RegExp,
): Generator<Claim> {
  const { premise } = outline;
  if (premise !== undefined) yield* new Progress(translator, outline, premise, safety, only).all();
}

class Progress {
  readonly #translator: Translator;
  readonly #outline: Outline;
  readonly #premise: Premise;
  readonly #safety: Safety;
  readonly #only: RegExp;
  /** Without the ghosts: two actions can explain one step, and give them different values. */
  readonly #now: State;
  readonly #branches: readonly Branch[];

  constructor(
    translator: Translator,
    outline: Outline,
    premise: Premise,
    safety: Safety,
    only: RegExp,
  ) {
    this.#translator = translator;
    this.#outline = outline;
    this.#premise = premise;
    this.#safety = safety;
    this.#only = only;
    this.#now = new Map([...translator.state].filter(([name]) => !translator.ghosts.has(name)));
    this.#branches = branchesOfAction(translator, premise.next, this.#now);
  }

  /**
   * First, that the hypotheses have values. Then the claims of `Kept` and the stages, in their
   * order.
   */
  *all(): Generator<Claim> {
    const now = this.#now;
    const start = withNeeds(() =>
      and(...this.#premise.start.map((each) => this.#translator.truth(each, { now }))),
    );
    const goal = and(start.defined, ...this.#branches.flatMap(({ needs }) => needs));
    yield { lemma: DEFINED, action: "Hypotheses", given: this.#safety(), goal };
    for (const name of this.#outline.kept) yield* this.#ofKept(name, start.translated);
    for (const name of this.#outline.stages) yield* this.#ofStage(name);
  }

  /**
   * By induction: the claim has a value, it holds at the moment `start`, and each later step keeps
   * it.
   */
  *#ofKept(lemma: string, start: Term): Generator<Claim> {
    const translator = this.#translator;
    const { translated: formula, defined } = withNeeds(() =>
      translator.formula(lemma, { now: this.#now }),
    );
    yield { lemma, action: DEFINED, given: this.#safety(), goal: defined };
    // Claims of Kept may name each other as hints. So they are given only for the state before a
    // step. At the start, or after the step, two of them would prove each other.
    const facts = this.#safety(this.#outline.hints.get(lemma));
    yield { lemma, action: START, given: [...facts, ...clauses(start)], goal: formula };
    const given = [...this.#before(lemma), ...clauses(formula)];
    for (const { action, arms, guard, next } of this.#branchesFor(lemma)) {
      const goal = translator.formula(lemma, { now: next });
      yield { lemma, action, arms, given: [...given, guard], goal };
    }
  }

  /**
   * The obligations of one stage, by the rule for its kind: see the top of this file. A stage about
   * a state must have a value in each state that has the types, because later stages assume it.
   */
  *#ofStage(lemma: string): Generator<Claim> {
    const { syntax } = this.#translator;
    const { servers, range } = this.#parameters(lemma);
    const types = [...this.#safety(), ...range];
    const stage = { lemma, servers, types, given: [...this.#before(lemma), ...range] };
    if (isAboutStep(syntax, lemma)) {
      yield* this.#byRank(stage);
      return;
    }
    const { translated: formula, defined } = withNeeds(() =>
      this.#truth(lemma, servers, { now: this.#now }),
    );
    yield { lemma, action: DEFINED, given: types, goal: defined };
    if (syntax.byName.has(`${lemma}Help`)) yield* this.#byFairness(stage, formula);
    else yield { lemma, action: FOLLOWS, given: stage.given, goal: formula };
  }

  /**
   * The rule for a stage with XRank. The rank is a natural number, and no step raises it, so only
   * finitely many steps lower it. It follows in one of two ways that only finitely many break X:
   *
   * - Without XLuck, each step that breaks X lowers the rank.
   * - With XLuck, the theorem assumes that infinitely many steps `often` bring infinitely many steps
   *   `lucky`. Each lucky step lowers the rank, so both kinds end. Each step that breaks X is `often`.
   *
   * A step that changes nothing lowers no rank, and XLuck does not count it. So it must satisfy X.
   */
  *#byRank({ lemma, servers, types, given }: Stage): Generator<Claim> {
    const translator = this.#translator;
    const { syntax } = translator;
    const now = this.#now;
    const rankIn = (state: State) =>
      ofSort("Int", translator.value(this.#body(`${lemma}Rank`, servers), { now: state }));
    const luck = syntax.byName.has(`${lemma}Luck`)
      ? luckFor(syntax, this.#premise.conjuncts, this.#body(`${lemma}Luck`, []))
      : undefined;
    // The rank has a value wherever the types hold, so also after a step.
    const { translated: rank, defined } = withNeeds(() => rankIn(now));
    yield { lemma, action: DEFINED, given: types, goal: and(defined, le(int(0), rank)) };
    const stutter = withNeeds(() => this.#truth(lemma, servers, { now, next: now }));
    yield { lemma, action: STUTTERS, given: types, goal: and(stutter.defined, stutter.translated) };
    for (const { action, arms, guard, next } of this.#branchesFor(lemma)) {
      const nextRank = rankIn(next);
      const keepsRank = le(rank, nextRank);
      const step = withNeeds(() => {
        const holds = this.#truth(lemma, servers, { now, next });
        if (luck === undefined) return implies(keepsRank, holds);
        return and(
          implies(not(translator.truth(luck.often, { now, next })), holds),
          implies(translator.truth(luck.lucky, { now, next }), not(keepsRank)),
        );
      });
      const goal = and(step.defined, le(nextRank, rank), step.translated);
      yield { lemma, action, arms, given: [...given, ...this.#during(lemma, next), guard], goal };
    }
  }

  /**
   * The rule for a stage with XHelp. Each step keeps X. While X is false, the fair action is
   * enabled, and each of its steps makes X true. So X cannot stay false for ever.
   */
  *#byFairness({ lemma, servers, types, given }: Stage, holds: Term): Generator<Claim> {
    const translator = this.#translator;
    // The claim that X holds after a step of this branch, from a state that has `before`.
    const ofStep = (action: string, before: readonly Term[], { arms, guard, next }: Branch) => ({
      lemma,
      action,
      arms,
      given: [...given, ...this.#during(lemma, next), guard, ...before],
      goal: this.#truth(lemma, servers, { now: next }),
    });
    for (const branch of this.#branchesFor(lemma)) {
      yield ofStep(branch.action, clauses(holds), branch);
    }
    const help = this.#body(`${lemma}Help`, servers);
    const fair = withNeeds(() => fairActionFor(translator, this.#premise.conjuncts, help));
    const { action, isInstance, watched } = fair.translated;
    yield { lemma, action: FAIR, given: types, goal: and(fair.defined, isInstance) };
    const helping = branchesOfAction(translator, action, this.#now);
    // Otherwise the step that makes X true might not count for the fairness.
    const hidden = helping
      .flatMap(({ next }) => [...next.keys()])
      .find((each) => !watched.includes(each));
    if (hidden !== undefined) {
      invalid(`The subscript of the fairness must list ${hidden}`, help.node.place);
    }
    const waiting = [...given, not(holds)];
    const isDefined = and(...helping.flatMap(({ needs }) => needs));
    yield { lemma, action: DEFINED, given: waiting, goal: isDefined };
    // The obligation above has the needs of this action.
    const isEnabled = withoutNeeds(() => enabled(translator, action, this.#now));
    yield { lemma, action: ENABLED, given: waiting, goal: isEnabled };
    for (const branch of helping) yield ofStep(REACHED, [not(holds)], branch);
  }

  /** The branches of the steps that `only` selects for this claim. */
  #branchesFor(lemma: string): Branch[] {
    return this.#branches.filter(({ action }) => this.#only.test(`${lemma}:${action}`));
  }

  /** The hints of a claim that are in `Kept` or `Stages`. */
  #laterHints(lemma: string): string[] {
    const { hints, kept, stages } = this.#outline;
    return [...new Set(hints.get(lemma))].filter((name) => [...kept, ...stages].includes(name));
  }

  /** A claim of `Kept` is always about a state. */
  #isAboutStep(name: string): boolean {
    return this.#outline.stages.includes(name) && isAboutStep(this.#translator.syntax, name);
  }

  /** What the hints say about the current state. */
  #before(lemma: string): Term[] {
    const ofStates = this.#laterHints(lemma).filter((name) => !this.#isAboutStep(name));
    return [
      ...this.#safety(this.#outline.hints.get(lemma)),
      ...ofStates.flatMap((name) => this.#forAll(name, { now: this.#now })),
    ];
  }

  /**
   * What the hints of a stage say of a step, and of the state after it. They are proved before the
   * stage, so they hold in both states. That is not so for the hints of a claim of `Kept`.
   */
  #during(lemma: string, next: State): Term[] {
    return this.#laterHints(lemma).flatMap((name) =>
      this.#forAll(name, this.#isAboutStep(name) ? { now: this.#now, next } : { now: next }),
    );
  }

  /**
   * A claim as a hypothesis, for all its parameters. Its own obligations have shown that it has a
   * value.
   */
  #forAll(name: string, states: States): readonly Term[] {
    const { servers, range } = this.#parameters(name);
    const formula = withoutNeeds(() => this.#truth(name, servers, states));
    return clauses(forall(servers, implies(and(...range), formula)));
  }

  /** A new variable for each parameter of a claim. `range` says that each is in StageServers. */
  #parameters(name: string): { servers: Term[]; range: Term[] } {
    const translator = this.#translator;
    const servers = translator.syntax.definition(name).parameters.map(() => variable("Node"));
    const all = () => as("set", translator.value(this.#body("StageServers", []), {}));
    return { servers, range: servers.flatMap((server) => [SERVER.has(server), all().has(server)]) };
  }

  #truth(name: string, servers: readonly Term[], states: States): Term {
    return this.#translator.truth(this.#body(name, servers), states);
  }

  /** The body of a definition, with these servers for its parameters. */
  #body(name: string, servers: readonly Term[]): ScopedExpr {
    const definition = this.#translator.syntax.definition(name);
    const { parameters, place } = definition;
    if (parameters.length !== servers.length) {
      invalid(`${name} must have ${servers.length} parameters`, place);
    }
    // `bodyOf` binds parameters only to expressions, and the servers are values.
    const body = bodyOf({ ...definition, parameters: [] });
    return parameters.reduce((each, id, index) => bind(each, id, servers[index] as Term), body);
  }
}
