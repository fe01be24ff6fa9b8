/** What spares z3 or the translation some work must never spare it a question that has changed. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fingerprintOf } from "../../../src/prove/code-proof/fingerprint.ts";
import * as L from "../../../src/prove/code-proof/logic.ts";
import { proveCode, specOf } from "../../../src/prove/code-proof/prove-code.ts";
import { lostOf } from "../../../src/prove/code-proof/solve.ts";
import { readSources, type Sources } from "../../../src/prove/code-proof/source.ts";
import { Solver } from "../../../src/prove/prover/solver.ts";
import * as V from "../../../src/prove/prover/values.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { treeOf, Z3 } from "../prover/tools.ts";

const tree = () => treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
const PATIENT = { timeout: 300_000 };

function changed(sources: Sources, file: string, old: string, text: string): Sources {
  expect(sources.get(file)).toContain(old);
  return new Map(sources).set(file, sources.get(file)?.replace(old, text) ?? "");
}

/** With this cache z3 gets no question. */
class Everything extends Set<string> {
  override has(): boolean {
    return true;
  }
}

test("a function is executed again if anything that it has read has changed", PATIENT, async () => {
  const core = readSources(join(packageFolder(), "src", "core"));
  const helpers = `
/** @requires isFine(index) */
function check(index: Index): void {}
function isFine(index: Index): boolean { return index > LOWEST; }
const LOWEST = -1;
`;
  const withCall = changed(
    core,
    "commitment.ts",
    "server.lastApplied = index;",
    "check(index); $&",
  );
  const before = changed(withCall, "commitment.ts", 'from "./server.ts";', `$&${helpers}`);
  const options = { ...Z3, only: /^apply$/, skipsQueries: true, cache: new Everything() };
  const [first] = (await proveCode(before, await tree(), options)).functions;
  const earlier = { apply: { ...(first ?? expect.unreachable()), digest: "earlier" } };
  const isSpared = async (file: string, old: string, text: string) => {
    const after = changed(before, file, old, text);
    const { functions } = await proveCode(after, await tree(), { ...options, earlier });
    return functions[0]?.digest === "earlier";
  };
  expect(await isSpared("reads.ts", "server.round++", "server.round--")).toBe(true);
  expect(await isSpared("commitment.ts", "lastApplied = index", "lastApplied = 0")).toBe(false);
  expect(await isSpared("commitment.ts", "index > LOWEST", "index < LOWEST")).toBe(false);
  expect(await isSpared("commitment.ts", "LOWEST = -1", "LOWEST = 9")).toBe(false);
  expect(await isSpared("commitment.ts", "@requires isFine", "@requires !isFine")).toBe(false);
});

test("values have one fingerprint only if they are the same", () => {
  const [a, b] = [L.call("a", "Int"), L.call("b", "Int")];
  const positive: L.Term = L.call("a", "Int", [], () => [L.lt(L.ZERO, positive)]);
  const values = (): V.Value[] => [
    a,
    b,
    positive,
    L.call("a", "Node"),
    V.record([["x", a]]),
    V.record([["y", a]]),
    V.sequence(a, (i) => i),
    V.sequence(b, (i) => i),
    V.sequence(a, (i) => L.plus(i, L.ONE)),
    V.interval(L.ZERO, a),
    V.interval(L.ZERO, b),
    { kind: "function", domain: V.SERVER, at: () => a },
    { kind: "function", domain: V.SERVER, at: () => b },
  ];
  const fingerprints = values().map(fingerprintOf);
  expect(new Set(fingerprints).size).toBe(fingerprints.length);
  expect(values().map(fingerprintOf)).toEqual(fingerprints);
  expect(fingerprintOf(L.variable("Int"))).toBeUndefined();
});

test("a goal is lost if one of its cases is false, also after its twin", PATIENT, async () => {
  const solver = new Solver(Z3.z3);
  onTestFinished(() => solver.close());
  const [a, b, i] = [L.call("a", "Int"), L.call("b", "Int"), L.variable("Int")];
  const isPositive = (x: L.Term) => L.lt(L.ZERO, x);
  const goal = L.forall([i], isPositive(L.ite(L.lt(i, L.ZERO), a, b)));
  const spec = specOf(await tree());
  const options = { seed: 0, attempts: 1, proved: new Set<string>() };
  const isProved = async (...known: L.Term[]) => {
    const given = known.map(isPositive);
    const obligation = { name: "positive", place: "", isRefusal: false, given, goal };
    return (await lostOf(spec, [obligation], solver, options)).length === 0;
  };
  expect([await isProved(a, b), await isProved(a), await isProved(b)]).toEqual([
    true,
    false,
    false,
  ]);
});
