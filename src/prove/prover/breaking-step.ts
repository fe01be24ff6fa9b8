/** Explains a lost obligation: a small state that has the invariant, and a step that breaks the lemma. */
import { listSymbols } from "./find-hints.ts";
import { type Obligation, obligationsOf } from "./obligations.ts";
import { outlineOf } from "./outline.ts";
import { type Answers, type Reader, SmallValues } from "./small-values.ts";
import { SmallWorld } from "./small-world.ts";
import { Solver, type Z3Command } from "./solver.ts";
import type { State } from "./states.ts";
import { type ProofTree, Syntax } from "./syntax.ts";
import { and, not, type Term } from "./terms.ts";
import { Translator } from "./translator.ts";

/** Values of TLA+ as TLC prints them, by their names. */
type Texts = Readonly<Record<string, string>>;

/** The state need not be reachable. If it is not, the invariant lacks a lemma that excludes it. */
export interface BreakingStep {
  readonly action: string;
  readonly parameters: Texts;
  /** Both have the spec's variables, and the ghosts that the lemma reads. */
  readonly before: Texts;
  readonly after: Texts;
  /** The variables that the lemma or the guard reads. */
  readonly relevant: readonly string[];
  /** Those of them that only the proof has. */
  readonly ghosts: readonly string[];
}

/** The greatest number of a state, in the order in which they are tried. */
const SIZES = [1, 2, 3];

/** In z3's steps: to find a state, and then to make it plain. */
const LIMIT = 20_000_000;

/** Null if the obligation is not about a step, or no small state is found. */
export async function findBreakingStep(
  tree: ProofTree,
  { lemma, action, arms }: Pick<Obligation, "lemma" | "action" | "arms">,
  z3: Z3Command,
): Promise<BreakingStep | null> {
  const syntax = new Syntax(tree);
  const translator = new Translator(syntax);
  const outline = outlineOf(syntax);
  const lost = [...obligationsOf(translator, outline, new RegExp(`^${lemma}:${action}$`))].filter(
    (each) => each.goals.length > 0 && each.arms.join() === arms.join(),
  );
  const solver = new Solver(z3);
  try {
    for (const size of SIZES) {
      for (const obligation of lost) {
        const invariant = outline.lemmas.flatMap(
          (name) => obligation.usable?.claims.get(name) ?? [],
        );
        const found = await search({ obligation, invariant, translator }, size, solver);
        if (found !== null) return found;
      }
    }
    return null;
  } finally {
    await solver.close();
  }
}

interface Question {
  readonly obligation: Obligation;
  readonly invariant: readonly Term[];
  readonly translator: Translator;
}

async function search(
  { obligation, invariant, translator }: Question,
  size: number,
  solver: Solver,
) {
  const { given, goals, branches = [] } = obligation;
  if (branches.length === 0) return null;
  const world = new SmallWorld(size);
  const values = new SmallValues(world);
  const formulas = [...invariant, ...given, not(and(...goals))].map((each) => world.write(each));

  const symbols = [...listSymbols([...goals, ...branches.map(({ guard }) => guard)])];
  const isRead = (name: string) => symbols.some((symbol) => symbol.split(".")[0] === `v-${name}`);
  const relevant = [...translator.state.keys()].filter(isRead);
  const readShown = (state: State) =>
    readState(
      new Map([...state].filter(([name]) => isRead(name) || !translator.ghosts.has(name))),
      values,
    );
  const before = readShown(translator.state);
  const plain = [...values.asked].flatMap(([text, value]) => (value ? `(= ${text} ${value})` : []));
  const steps = branches.map(({ guard, chosen, next }) => ({
    isTaken: values.read(guard),
    parameters: readState(chosen, values),
    after: readShown(next),
  }));

  const script = [world.preamble, ...formulas.map((each) => `(assert ${each})`)].join("\n");
  const asked = [...values.asked.keys()];
  const found = await solver.findValues(script, asked, { preferred: plain, limit: LIMIT });
  if (found === null) return null;

  const answers: Answers = new Map(asked.map((text, at) => [text, found[at] ?? ""]));
  const taken = steps.find(({ isTaken }) => isTaken(answers) === "TRUE");
  if (taken === undefined) return null;
  return {
    action: obligation.action,
    parameters: taken.parameters(answers),
    before: before(answers),
    after: taken.after(answers),
    relevant,
    ghosts: relevant.filter((name) => translator.ghosts.has(name)),
  };
}

function readState(state: State, values: SmallValues): (answers: Answers) => Texts {
  const readers = [...state].map(([name, value]): [string, Reader] => [name, values.read(value)]);
  return (answers) => Object.fromEntries(readers.map(([name, reader]) => [name, reader(answers)]));
}
