/** Small programs with the TypeScript that the translation accepts, but that the core hardly uses. */
import { expect, test } from "vitest";
import { RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { randomScene } from "../../../../src/prove/code-replay/scenes.ts";
import { Random } from "../../../../src/support/random.ts";
import { chooseCount, SEED_OFFSET } from "../../../sample.ts";
import { Comparison } from "./comparison.ts";
import { spoilt } from "./states.ts";
import { CORE, executeProgram, PARAMETERS, subjectOf, TYPES } from "./tools.ts";

/** Bodies of functions with those parameters. `x` is from -3 to 3. */
const PROGRAMS: Readonly<Record<string, string>> = {
  arithmetic: "return [-x, x * 3, x - (a - b), (x + a) - a, Math.floor(x / 2), a % 3];",
  comparisons: "return [x < a, x <= a, x > a, x >= a, x === a, x !== a, !(a < b)];",
  extremes: "return [Math.min(x, a, b), Math.max(x, a, b), Math.max(x)];",
  assignments: "let n = x; n += a; n -= b; n++; --n; s.round += n; s.round--; return n;",
  orderOfAssignment:
    "let n = a; const f = () => { n = 10; return 1; }; n += f(); return [n, n + f()];",
  orderOfArguments:
    "let n = 0; const f = () => { n = n * 2 + a; return n; }; return [f(), { k: f(), l: f() }, f() - f()];",
  shortCircuits:
    "let n = 0; const f = () => { n++; return a > b; }; const r = (x > 0 && f()) || f(); return [r, n];",
  valuesOfLogic: "return [list[x] && a, list[x] || b, list[x] ?? a, s.votedFor ?? p];",
  optionalChains: "return [list[x]?.term, list.at(x)?.command ?? null, s.voterSets?.length];",
  optionalCall:
    "let n = 0; const g = (k: number) => k; const h = () => { n++; return n; }; const f = x > 0 ? g : undefined; return [f?.(h()), n];",
  nulls: "const v = x > 0 ? s.votedFor : undefined; return [v === null, v === undefined, v === p];",
  earlyReturns: "s.round = 1; if (a > b) return 1; s.round = 2; if (a === b) return; return 3;",
  shadows: "let n = a; if (x > 0) { let n = b; n++; s.round = n; } return n;",
  closures:
    "const make = (k: number) => () => { k += a; return k; }; const [f, g] = [make(1), make(b)]; f(); return [f(), g()];",
  defaults:
    "const f = (k = a, l = k + 1) => [k, l]; return [f(), f(b), f(list[x]?.term, x > 0 ? b : undefined)];",
  patterns:
    "const { term: t = -1, ...rest } = { term: list[x]?.term, u: a, v: b }; const [, second = null] = list; return [t, rest, second];",
  spreads:
    "const o = { k: a, l: b }; const q = { l: 9, ...o, k: x, ...(x > 0 ? { m: 1 } : null) }; o.l = 7; return [o, q];",
  aliases:
    "const [o, q] = [{ k: 1 }, { k: 2 }]; const r = x > 0 ? o : q; r.k += a; return [o, q, r === o];",
  assign: "const o = { k: 1, l: 2 }; if (x > 0) Object.assign(o, { l: a }); return o;",
  switches:
    'let n = 0; switch ("b") { case "a": n += 1; case "b": n += 2; if (x > 0) break; default: n += 4; case "c": n += 8; } return n;',
  classes: "const c = new Counter(a); if (x > 0) c.add(b); return [c.twice, new Counter().twice];",
  slices: "return [list.slice(x), list.slice(x, a), list.slice(-a, -b), list.slice()];",
  splices:
    "const c = [...list]; const cut = a > 0 ? c.splice(x, b - 1) : b > 1 ? c.splice(x) : []; return [c, cut];",
  lengths:
    "const c = [...list]; if (a <= c.length && x > 0) c.length = a; c.push({ term: b, command: null }); return c;",
  pushes:
    "const c = [a]; if (x > 0) c.push(b); c.push(...c); if (a > 1) c.push(x); return [...c, 7, ...c];",
  searches:
    "const f = (e: Entry) => e.term === a; return [list.find(f), list.findLastIndex(f), list.some(f), list.every(f)];",
  filters: "return list.filter((e) => e.term !== a).slice(b).filter((e) => e.command !== null);",
  knownArrays:
    "return [[a, b].map((k) => k + x), [a, b].includes(x), [a, b].some((k) => k > 1), [a, b, x].filter((k) => k > 1)];",
  positions:
    "return [list.filter((e, k) => k !== a), list.findLastIndex((e, k) => e.term > k + x)];",
  findsServer: "return s.servers.find((q) => q !== p && s.heard.has(q));",
  capturedLater: "let n = a; const c = list.filter((e) => e.term > n); n = b; return [c, n];",
  loopsUp:
    "for (let i = x; i <= a; i++) { if (list[i]?.term === b) return i; if (i === 2) return -9; } return null;",
  loopsDown:
    "for (let i = a; i >= x; i--) { if (i === b) continue; if (list[i] !== undefined) return i; } return null;",
  loopsThatPush:
    "const [c, d] = [[a], [b]]; for (const e of list) { c.push(e.term + x); if (e.term > a) d.push(e.term); } return [c, d];",
  loopsThatCount: "const c = [a]; for (let i = x; i < b; i++) { if (a > 1) c.push(i); } return c;",
  loopsOverKnown:
    "let n = 0; for (const k of [a, b, x]) { if (k === 1) continue; n = n * 2 + k; } return n;",
  loopsOverServers:
    "let n = a; for (const q of s.peers) { if (q === p) continue; if (x > 0) n++; s.heard.add(q); if (a > b) s.heard.delete(q); } return n;",
  loopsOverMaps:
    "let n = 0; for (const q of s.nextIndex.keys()) s.nextIndex.set(q, (s.nextIndex.get(q) ?? 0) + x); for (const k of s.nextIndex.values()) if (k > a) n++; return n;",
  sets: "const t = new Set(s.peers); if (x > 0) t.delete(p); if (a > 2) t.clear(); t.add(s.id); return [t, t.size, t.has(p), [...t]];",
  setOfKnown: "const t = new Set([s.id, p]); return [t, t.size];",
  everyPosition: "return list.every((e, k) => e.term > k + x);",
  maps: "const m = new Map(s.peers.map((q) => [q, q === p ? a : b])); if (x > 0) m.delete(p); m.set(s.id, x); return [m, m.get(p), m.size];",
  servers:
    "const l = s.servers.filter((q) => q !== p); return [l, l.length, l.some((q) => s.heard.has(q)), l.every((q) => s.heard.has(q)), [...l, ...s.peers].includes(p)];",
  invariants:
    "let n = 0;\n// @invariant n >= 0 && n <= a\nwhile (n < a) { if (n === b) break; n++; } return n;",
  countsWithoutInvariant:
    "let n = list.length; while (n > 0 && (list[n - 1] as Entry).term > x) n--; return n;",
  searchesDownToOne:
    "for (let i = list.length; i > 0; i--) { if ((list[i - 1] as Entry).term <= x) return i; } return 0;",
  copiesOfServers: "return [s.peers.slice().sort(() => x), Number.isInteger(x)];",
  countsTurns:
    "let n = 0;\n// @invariant n === 2 * i && i >= 0\nfor (let i = 0; i < a; i++) { n += 2; if (i === b) break; } return n;",
  throwsAnError: "if (x > 1) throw new RangeError(`no`); return (list[x] as Entry).term;",
};

/** The translation would get these wrong. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  quotients: "return a / 2 === b / 2;",
  missingField: "return (s as { other?: number }).other;",
  largeNumbers: "return (a + Number.MAX_SAFE_INTEGER + 2) - Number.MAX_SAFE_INTEGER;",
  caseVariables: "switch (0) { case 0: const k = a; case 1: return k; }",
};

const COUNTER = `class Counter {
  #count = 1;
  constructor(first = 5) { this.#count += first; }
  add(more: number): void { this.#count += more; }
  get twice(): number { return 2 * this.#count; }
}`;

const functions = Object.entries({ ...PROGRAMS, ...UNSUPPORTED }).map(
  ([name, body]) => `function ${name}(${PARAMETERS}) {\nconst x = a - b;\n${body}\n}`,
);
const sources = new Map(CORE).set("programs.ts", [TYPES, COUNTER, ...functions].join("\n"));
const subject = await subjectOf(sources);
const core = new RealCore(sources);

const count = chooseCount({ daily: 8, long: 24, soak: 200 });

/** In how many runs the translation agrees. In all others, one of its obligations must be false. */
function agreements(name: string): number {
  const node = subject.program.functions.get(name);
  if (node === undefined) throw new Error(`${name} is missing.`);
  const execution = executeProgram(subject, node);
  const comparison = new Comparison(subject, node, [execution]);
  const random = new Random(SEED_OFFSET + 1);
  let same = 0;
  for (let k = 0; k < count; k++) {
    const usual = randomScene(core, comparison.parameters, random, { size: 2 + (k % 4) });
    const scene = k % 4 === 3 ? spoilt(usual, random) : usual;
    const call = core.run(name, scene.args);
    if (call && comparison.compare(scene, call, random, false) === "same") same++;
  }
  return same;
}

test.each(Object.keys(PROGRAMS))("the translation agrees with Node: %s", (name) => {
  expect(agreements(name)).toBeGreaterThan(count / 8);
});

test.each(Object.keys(UNSUPPORTED))("the translation does not support %s", (name) => {
  expect(agreements(name)).toBe(0);
});
