/** A copy of the core as JavaScript, which runs for real and reports what it does. */
import { ts } from "ts-morph";
import type { Server } from "../../core/index.ts";
import {
  actionOf,
  isLoop,
  memberNameOf,
  parseFile,
  placeOf,
  type Sources,
  tagsOf,
} from "../code-proof/source.ts";
import { isStep } from "../code-proof/steps.ts";

/** One call. It has copies of all that may change later. */
export interface RealCall {
  readonly name: string;
  /** The arguments as they were before the call. */
  readonly args: readonly unknown[];
  /** The first argument as it was after the call. */
  readonly after: unknown;
  readonly result: unknown;
  readonly error: Error | undefined;
  /** Its own calls of actions and step functions, and the heads of its loops with an invariant. */
  readonly events: readonly (RealCall | LoopHead)[];
}

/** A loop is about to begin, or has ended a turn. */
export interface LoopHead {
  readonly place: string;
  readonly server: Server;
}

/** A test may add code of its own, which calls `$.note(…)`. */
export interface Probe {
  rewrite(node: ts.Node, text: string): string;
  /** `depth` is 1 in the function that was called, and more in its actions and step functions. */
  note(depth: number, ...what: unknown[]): unknown;
}

/** After so many turns of all its loops together, a call counts as endless. */
const MOST_TURNS = 2000;

/**
 * Loads the sources after `watched` has put calls of an object `$` into them. Through `$` the running
 * code reports its calls, lines and loops, and they become the `events` of a `RealCall`.
 */
export class RealCore {
  /** The functions and classes at the top of the files. */
  readonly #top: Record<string, (...args: unknown[]) => unknown> = {};
  /** The events of the innermost call that is running. */
  #events: (RealCall | LoopHead)[] = [];
  /** The first argument of the outermost call, which the code changes in place. */
  #server: unknown;
  /** The function that `run` calls, until the first `$.call`. */
  #entering: string | undefined;
  #depth = 0;
  #turns = 0;
  #onLine: ((place: string, server: Server) => void) | undefined;

  /** @param imports what the sources import from other files, by the path in the import */
  constructor(sources: Sources, probe?: Probe, imports: Readonly<Record<string, object>> = {}) {
    const $ = {
      top: this.#top,
      call: (name: string, args: unknown[], body: () => unknown) => {
        // `run` itself observes the call that it makes.
        const isObserved = name === this.#entering;
        this.#entering = undefined;
        if (isObserved) return body();
        const call = this.#observe(name, args, body);
        if (call.error) throw call.error;
        return call.result;
      },
      head: (place: string) => this.#events.push({ place, server: copy(this.#server) as Server }),
      line: (place: string) => this.#onLine?.(place, this.#server as Server),
      turn: () => {
        if (++this.#turns > MOST_TURNS) throw new Endless();
      },
      note: (...what: unknown[]) => probe?.note(this.#depth, ...what),
    };
    const modules = new Map<string, object>();
    const load = (path: string) => {
      if (Object.hasOwn(imports, path)) return imports[path];
      const name = path.replace("./", "");
      if (modules.has(name)) return modules.get(name);
      // The exports are noted before the module runs, so that a circle of imports ends.
      modules.set(name, {});
      const text = javaScriptOf(rewritten(parseFile(name, sources.get(name) ?? ""), probe));
      new Function("exports", "require", "$", text)(modules.get(name), load, $);
      return modules.get(name);
    };
    for (const name of sources.keys()) load(name);
  }

  /** An object of a class. A private field `#x` has the name `$x`, so it can be set to anything. */
  instance<T>(className: string, fields: object): T {
    return Object.assign(Object.create(this.#top[className]?.prototype), fields);
  }

  /**
   * Calls a function with a copy of the arguments. Undefined: it does not end soon.
   *
   * @param onLine is called after each statement that may change something, and before a `throw`
   */
  run(
    name: string,
    given: readonly unknown[],
    onLine?: (place: string, server: Server) => void,
  ): RealCall | undefined {
    const args = copy([...given]);
    [this.#server, this.#events, this.#turns, this.#onLine] = [args[0], [], 0, onLine];
    this.#entering = name;
    const call = this.#observe(name, args, () => this.#top[name]?.(...args));
    return call.error instanceof Endless ? undefined : call;
  }

  /** Runs a call, and adds it with its own events to the events of its caller. */
  #observe(name: string, args: unknown[], body: () => unknown): RealCall {
    const [before, outer, events] = [copy(args), this.#events, []];
    let [result, error]: [unknown, Error | undefined] = [undefined, undefined];
    this.#events = events;
    this.#depth++;
    try {
      result = body();
    } catch (thrown) {
      error = thrown instanceof Error ? thrown : new Error(`${thrown}`);
    }
    this.#depth--;
    this.#events = outer;
    const call = { name, args: before, after: copy(args[0]), result, error, events };
    outer.push(call);
    return call;
  }
}

class Endless extends Error {}

/**
 * A deep copy. A record or array that occurs twice in the value is copied once, so `===` between
 * them still holds. The members of a Set or a Map, and a server's `rules`, are not copied.
 */
export function copy<T>(value: T, copies = new Map<unknown, unknown>()): T {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Set) return new Set(value) as T;
  if (value instanceof Map) return new Map(value) as T;
  if (copies.has(value)) return copies.get(value) as T;
  const twin = Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value));
  copies.set(value, twin);
  for (const [key, part] of Object.entries(value)) {
    twin[key] = key === "rules" ? part : copy(part, copies);
  }
  return twin;
}

const compiled = new Map<string, string>();

function javaScriptOf(text: string): string {
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  const script = compiled.getOrInsertComputed(
    text,
    () => ts.transpileModule(text, { compilerOptions }).outputText,
  );
  return script;
}

/** The text of a node, with the calls of `$`. */
function rewritten(node: ts.Node, probe: Probe | undefined): string {
  const source = node.getSourceFile().text;
  let [text, end] = ["", node.getStart()];
  node.forEachChild((child) => {
    text += source.slice(end, child.getStart()) + rewritten(child, probe);
    end = child.end;
  });
  text += source.slice(end, node.end);
  return watched(node, probe?.rewrite(node, text) ?? text);
}

/**
 * The text of one node with its calls of `$`, the object in the constructor of RealCore. They
 * report calls, lines and turns of loops.
 */
function watched(node: ts.Node, text: string): string {
  const { parent } = node;
  if (ts.isSourceFile(node)) return text;
  // `#x` becomes `$x`, so that scenes.ts can set it and `copy` can read it.
  if (ts.isPrivateIdentifier(node)) return memberNameOf(node).replace("#", "$");
  if (ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node)) {
    // This lets `run` and `instance` find it, even if its file does not export it.
    return `${text}\n$.top.${node.name?.text} = ${node.name?.text};`;
  }
  if (ts.isFunctionDeclaration(parent) && parent.body === node) {
    if (!isStep(parent) && actionOf(parent) === undefined) return text;
    return `{ return $.call("${parent.name?.text}", [...arguments], () => ${text}); }`;
  }
  if (!ts.isStatement(node)) return text;
  const line = `$.line(${JSON.stringify(placeOf(node))});`;
  let inner = text;
  // A statement reports its line after it has run, and a `throw` before. The head of a loop is noted
  // before the loop, after each turn, and before a `continue`, which skips the end of the turn.
  if (ts.isExpressionStatement(node) && !text.startsWith("super")) inner = `{ ${text}; ${line} }`;
  else if (ts.isThrowStatement(node)) inner = `{ ${line} ${text} }`;
  else if (ts.isContinueStatement(node)) inner = `{ ${headOf(node)} ${text} }`;
  else if (isLoop(node)) inner = `{ ${headOf(node)} ${text} }`;
  // The body of a loop counts its turns, so that an endless loop is stopped.
  const isTurn = isLoop(parent);
  return isTurn ? `{ $.turn(); ${inner} ${headOf(parent)} }` : inner;
}

/** The note for the loop around a node, if it is one in which a step function takes steps. */
function headOf(node: ts.Node): string {
  const loop = ts.findAncestor(node, isLoop);
  const owner = ts.findAncestor(loop, ts.isFunctionLike);
  if (!loop || !owner || !isStep(owner) || tagsOf(loop, "invariant").length === 0) return "";
  return `$.head(${JSON.stringify(placeOf(loop))});`;
}
