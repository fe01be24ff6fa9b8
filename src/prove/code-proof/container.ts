/**
 * The proof of PackedEntries, in which the real server keeps its log. The proof of the core uses
 * EntryArray. So each method runs in both classes, from any two states with the same entries. It
 * must give the same result, leave the same entries, and keep the invariant.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { packageFolder } from "../../support/environment.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { apply } from "../prover/terms.ts";
import { property } from "./builtins.ts";
import {
  type Contracts,
  demandFit,
  isSummarized,
  parametersOf,
  type Subject,
} from "./contracts.ts";
import { Layouts } from "./core-layout.ts";
import { beginPlain, demandAlwaysEnabled, type Execution, finish } from "./execution.ts";
import { newArray } from "./heap.ts";
import { array, type Layout, Memory } from "./layout.ts";
import {
  and,
  bool,
  call,
  eq,
  FALSE,
  forall,
  implies,
  le,
  lt,
  minus,
  not,
  or,
  plus,
  type Term,
  TRUE,
  times,
  variable,
  ZERO,
} from "./logic.ts";
import {
  assume,
  attempt,
  cases,
  demand,
  invoke,
  merge,
  run,
  termOf,
  unsupported,
  unsupportedUnless,
} from "./machine.ts";
import { type Contents, exportsOfPages, numberOf, PAGE, PageMemory } from "./page-memory.ts";
import { load, type Program } from "./program.ts";
import { placeOf, type Sources } from "./source.ts";
import { ENTRY_ARRAY } from "./special-layouts.ts";
import { reportingUnsupported, type Target } from "./targets.ts";
import { type Elements, NULL, UNDEFINED, type Value } from "./values.ts";

const PACKED = ["packed-entries.ts", "PackedEntries"] as const;

/** The source of PackedEntries. */
export function readContainer(): Sources {
  const [file] = PACKED;
  const text = readFileSync(join(packageFolder(), "src", "server", "host", file), "utf8");
  return new Map([[file, text]]);
}

/** A PackedEntries at one moment. */
interface State extends Contents {
  readonly pages: Elements;
  readonly dropped: Term;
  readonly unpacked: Elements;
  readonly spare: Elements;
  /** PAGE_ENTRIES. */
  readonly size: Term;
}

const isIn = (i: Term, { length }: Elements) => and(le(ZERO, i), lt(i, length));
/** The number of the page at a position. What is not a page gets an unknown number. */
const pageAt = ({ at }: Elements, i: Term) => numberOf(at(i)) ?? call("no-page", "Int");

/** The invariant, for any two positions `i` and `j`. */
function invariantOf(state: State, i: Term, j: Term): [name: string, f: Term][] {
  const { pages, dropped, spare, size } = state;
  const areSame = (a: Elements, b: Elements) =>
    and(isIn(i, a), isIn(j, b), eq(pageAt(a, i), pageAt(b, j)));
  return [
    ["less than a page is dropped", and(le(ZERO, dropped), lt(dropped, size))],
    ["nothing is dropped without a page", implies(eq(pages.length, ZERO), eq(dropped, ZERO))],
    ["each page is full", implies(isIn(i, pages), eq(state.countIn(pageAt(pages, i)), size))],
    ["no page is used twice", implies(areSame(pages, pages), eq(i, j))],
    ["no page is spare twice", implies(areSame(spare, spare), eq(i, j))],
    ["no spare page is in use", not(areSame(pages, spare))],
  ];
}

/**
 * The entries for which a state stands: those of the pages without the dropped ones, and then the
 * unpacked ones.
 */
function entriesOf(state: State): Elements {
  const { pages, dropped, unpacked, size } = state;
  const packed = minus(times(pages.length, size), dropped);
  const inPages = (i: Term) => {
    const [page, position] = ["div", "mod"].map((op) => apply(op, "Int", plus(i, dropped), size));
    return state.entryIn(pageAt(pages, page ?? ZERO), position ?? ZERO);
  };
  return {
    length: plus(packed, unpacked.length),
    at: (i) => merge(lt(i, packed), inPages(i), unpacked.at(minus(i, packed))),
  };
}

/** The elements that an array has now. Of several arrays, each counts where it is the one. */
function elementsIn(value: Value): Elements {
  if (value.kind === "array") return { length: value.length, at: value.at };
  if (value.kind !== "either") unsupported("a field of the container that is not an array");
  const [a, b] = [elementsIn(value.whenTrue), elementsIn(value.whenFalse)];
  const length = termOf("Int", merge(value.condition, a.length, b.length));
  return { length, at: (i) => merge(value.condition, a.at(i), b.at(i)) };
}

/** Any position. Nothing is assumed of it, so what is proved of it holds of all. */
const ANY = call("any-position", "Int");

/** That two arrays have the same length, and equal elements at the position ANY. */
function haveSameElements(a: Elements, b: Elements): Term {
  return and(eq(a.length, b.length), implies(isIn(ANY, a), areAlike(a.at(ANY), b.at(ANY))));
}

/** Whether two values are equal. Entries may be copies: the proof of the core allows for that. */
function areAlike(left: Value, right: Value): Term {
  // The result is a goal. So FALSE is the safe answer in doubt: it can only lose the proof.
  const alike = (a: Value, b: Value): Term => {
    if (a.kind === "term" && b.kind === "term") return a.sort === b.sort ? eq(a, b) : FALSE;
    // All arrays share the position ANY. That would not cover an array inside an array.
    if (a.kind === "array" && b.kind === "array") return haveSameElements(a, b);
    // This is for null, undefined, and values of different kinds.
    if (a.kind !== "object" || b.kind !== "object") return a === b ? TRUE : FALSE;
    // The loop below sees only the known fields of `a`. So `b` must have no more, and neither may
    // have unknown ones.
    if (a.fields.size !== b.fields.size || a.of !== b.of || a.isPartial || b.isPartial)
      return FALSE;
    return and(
      ...[...a.fields].map(([key, part]) => areAlike(part, b.fields.get(key) ?? UNDEFINED)),
    );
  };
  // On each path, one alternative of each side applies. That pair must be alike.
  const pairs = cases(left).flatMap(([where, a]) =>
    cases(right, where).map(([both, b]) => and(both, alike(a, b))),
  );
  return or(...pairs);
}

/**
 * Demands that a result shares nothing with a container. The caller may keep an array, and write to
 * it.
 */
function viewResult(memory: Memory, entry: Layout, result: Value, path: string): void {
  for (const [where, each] of cases(result, run.paths)) {
    if (each.kind === "term" || each === UNDEFINED || each === NULL) continue;
    memory.view(
      each.kind === "array" ? array(entry, { mayChange: true }) : entry,
      each,
      path,
      where,
    );
  }
}

/** The declaration of a class. @throws RefusedError if the file lacks it */
function classIn({ files }: Program, [file, name]: readonly [string, string]): ts.ClassDeclaration {
  const statements = files.find(({ fileName }) => fileName === file)?.statements ?? [];
  const found = [...statements]
    .filter(ts.isClassDeclaration)
    .find((each) => each.name?.text === name);
  if (found === undefined) throw new RefusedError(`The proof needs the class ${name} in ${file}.`);
  return found;
}

type Method = ts.MethodDeclaration | ts.GetAccessorDeclaration;

/** The methods and getters of a class that the core can call. */
function publicMethodsOf({ members }: ts.ClassDeclaration): Method[] {
  return members
    .filter((each) => ts.isMethodDeclaration(each) || ts.isGetAccessor(each))
    .filter(({ name }) => !ts.isPrivateIdentifier(name));
}

/**
 * Runs code of EntryArray, with which PackedEntries is then compared. That comparison speaks only of
 * the present paths, under the present hypotheses. So the code must narrow neither, except by what
 * the proof of the core demands at each call.
 */
function asReference(body: () => Value): Value {
  const { given, obligations } = run;
  run.obligations = [];
  const result = body();
  const { paths: returns, obligations: all } = run;
  // Obligations for unsupported code stay: it may be supported with the core's own arguments.
  run.obligations = [...obligations, ...all.filter(({ isRefusal }) => isRefusal)];
  run.paths = TRUE;
  unsupportedUnless(
    bool(run.given === given),
    "an @invariant or @ensures in EntryArray: remove it",
  );
  // The proof of the core has these at each call, such as that `truncate` makes no holes. So here
  // they become hypotheses. One with a free variable is about a turn of a loop, and is left out.
  const ofCaller = all.filter(({ goal, isRefusal }) => !isRefusal && goal.free.length === 0);
  // But a query may throw a RangeError. So nobody has proved that a method throws none.
  for (const { name, goal } of ofCaller) {
    if (name !== "never throws RangeError") assume(goal);
    else demand("EntryArray never throws a RangeError: check the range in Log", goal);
  }
  demand("EntryArray returns", returns);
  // A method of EntryArray counts as reached only if the core calls it.
  run.called.clear();
  run.taken = [];
  return result;
}

/** The container, loaded beside a core. */
export class Container {
  readonly program: Program;
  readonly #subject: Subject;
  readonly #layout: Layout;
  readonly #entry: Layout;
  #pages: PageMemory | undefined;

  /** @throws RefusedError for code that cannot be loaded */
  constructor(subject: Subject, sources: Sources) {
    this.#subject = subject;
    this.program = load(sources, {
      "../../core/index.ts": { countWithin: subject.program.find(ENTRY_ARRAY[0], "countWithin") },
      "./pages.ts": exportsOfPages(() => this.#pages ?? unsupported("a page outside of a method")),
    });
    const layouts = new Layouts([...this.program.files, ...subject.program.files], { Page: PAGE });
    this.#layout = layouts.ofClass(classIn(this.program, PACKED));
    this.#entry = layouts.entry;
  }

  /** The constructor, and each method of EntryArray. */
  get targets(): Target[] {
    const packed = classIn(this.program, PACKED);
    const target = (name: string, execute: () => Execution): Target => ({
      name: `${PACKED[1]}.${name}`,
      kind: "container",
      place: placeOf(packed.members.find((each) => each.name?.getText() === name) ?? packed),
      execute: () => reportingUnsupported(() => [execute()]),
    });
    return [
      target("constructor", () => this.#executeConstructor()),
      ...publicMethodsOf(classIn(this.#subject.program, ENTRY_ARRAY)).map((method) =>
        target(method.name.getText(), () => this.#executeMethod(method)),
      ),
    ];
  }

  /** Begins the execution of one member of PackedEntries, with pages that have any entries. */
  #begin(name: string): Contracts {
    const packed = classIn(this.program, PACKED);
    const contracts = beginPlain(this.#subject, packed);
    run.place = placeOf(packed.members.find((each) => each.name?.getText() === name) ?? packed);
    this.#pages = new PageMemory(this.#subject.program);
    return contracts;
  }

  /**
   * The base of the induction: a new PackedEntries keeps the invariant, and has the entries of a
   * new EntryArray.
   */
  #executeConstructor(): Execution {
    this.#begin("constructor");
    const plain = asReference(() => construct(this.#subject.program, ENTRY_ARRAY));
    const packed = attempt(() => construct(this.program, PACKED));
    return this.#end(packed, plain, new Memory(this.program));
  }

  /**
   * The step of the induction. It takes any PackedEntries that keeps the invariant, and an
   * EntryArray with the same entries. Both get the same call, and must give the same result.
   */
  #executeMethod(method: Method): Execution {
    const name = method.name.getText();
    const contracts = this.#begin(name);
    const { place } = run;
    const before = new Memory(this.program);
    const packed = before.make(this.#layout, "container");
    const state = this.#stateOf(packed);
    const [i, j] = [variable("Int"), variable("Int")];
    const invariant = invariantOf(state, i, j).map(([, formula]) =>
      forall([...formula.free], formula),
    );
    assume(...before.assumed, ...invariant);
    const plain = asReference(() => construct(this.#subject.program, ENTRY_ARRAY));
    if (plain.kind === "object") plain.fields.set("#entries", newArray(entriesOf(state)));
    const args = parametersOf(this.#subject.program, method).map((each) =>
      contracts.any(each.layout, `the-${each.name}`),
    );
    const callOn = (self: Value) =>
      attempt(() => {
        const member = property(self, name);
        return ts.isGetAccessor(method) ? member : invoke(member, args, self);
      });

    // `#demandCount` fixes the text of countWithin, so it need not run.
    const wanted = name === "countWithin" ? UNDEFINED : asReference(() => callOn(plain));
    const result = callOn(packed);
    run.place = place;

    const after = new Memory(this.program);
    if (name === "countWithin")
      this.#demandCount(contracts, method, [fieldOf(plain, "#entries"), ...args], result);
    else demand("it returns what EntryArray returns", areAlike(result, wanted));
    viewResult(after, this.#entry, result, "the result");
    viewResult(after, this.#entry, wanted, "the result of EntryArray: return a copy");
    return this.#end(packed, plain, after);
  }

  /** The two classes count different sizes. The proof of the core knows only this contract. */
  #demandCount(contracts: Contracts, method: Method, args: readonly Value[], result: Value): void {
    const node = this.#subject.program.functions.get("countWithin");
    const names = method.parameters.map(({ name }) => name.getText());
    const body = method.body?.statements.map((each) => each.getText().replace(/\s/g, "")).join("");
    if (!node || !isSummarized(node) || body !== `returncountWithin(this.#entries,${names});`) {
      unsupported("an EntryArray.countWithin that does more than call countWithin by its contract");
    }
    contracts.demandEnsured({ node, args }, result);
  }

  /**
   * Demands what the next call assumes: the layout, the invariant, and the same entries in both.
   * `after` has viewed the results already, so a result that shares an array with a container is a
   * misfit.
   */
  #end(packed: Value, plain: Value, after: Memory): Execution {
    const returns = run.paths;
    // If no path returns, there is no state to look at. The proof fails anyway: `proveTarget`
    // demands that some call returns.
    if (returns !== FALSE) {
      after.view(this.#layout, packed, "container", returns);
      after.view(
        array(this.#entry, { mayChange: true }),
        fieldOf(plain, "#entries"),
        "the array of EntryArray",
        returns,
      );
      demandFit(after);
      const state = this.#stateOf(packed);
      // Nothing is assumed of the two positions, so this proves the invariant for all pairs.
      const invariant = invariantOf(state, ANY, call("another-position", "Int"));
      for (const [name, formula] of invariant) demand(name, formula);
      const entries = elementsIn(fieldOf(plain, "#entries"));
      demand("it has the entries of EntryArray", haveSameElements(entriesOf(state), entries));
    }
    demandAlwaysEnabled(run.notEnabled);
    return finish(returns);
  }

  /** The fields of a PackedEntries as they are now. */
  #stateOf(packed: Value): State {
    const size = termOf("Int", this.program.find(PACKED[0], "PAGE_ENTRIES"));
    if (typeof size.literal !== "number" || size.literal <= 0) unsupported("this PAGE_ENTRIES");
    return {
      ...(this.#pages ?? unsupported("a page outside of a method")).contents,
      pages: elementsIn(fieldOf(packed, "#pages")),
      dropped: termOf("Int", fieldOf(packed, "#dropped")),
      unpacked: elementsIn(fieldOf(packed, "#unpacked")),
      spare: elementsIn(fieldOf(packed, "#spare")),
      size,
    };
  }
}

/** `new Class()`. */
function construct(program: Program, [file, name]: readonly [string, string]): Value {
  const of = program.find(file, name);
  return of.kind === "class" ? of.construct([]) : unsupported(`this ${name}`);
}

function fieldOf(value: Value, name: string): Value {
  const found = value.kind === "object" ? value.fields.get(name) : undefined;
  return found ?? unsupported(`a container without ${name}`);
}
