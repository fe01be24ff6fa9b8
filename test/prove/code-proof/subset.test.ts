/** What subset.ts does not list is reported with its line, even if it is never reached. */
import { expect, test } from "vitest";
import { checkSubset } from "../../../src/prove/code-proof/check-subset.ts";

const OTHER = "export const ONE = 1; export function other(): number { return 1; }";

function check(text: string, name = "a.ts"): void {
  const files = { "other.ts": OTHER, [name]: `// The first line.\n${text}` };
  checkSubset(new Map(Object.entries(files)), new Map());
}

const inBody = (text: string) =>
  `function f(n: number, s: string, list: number[], o: { k: number }) { ${text} }`;

const FILES: [text: string, reason: RegExp][] = [
  ["let count = 0;", /a variable of a file/],
  ["Math.max(1);", /a statement outside of a function/],
  ["const set = new Set<string>();", /a constant that runs code/],
  ['import { ONE } from "./other.ts"; const all = { ONE };', /another file's constant/],
  ["const early = late; const late = 1;", /used before its declaration/],
  ['import { other as f } from "./other.ts";', /use the name of the declaration/],
  ['import { hidden } from "./other.ts";', /has no exported member/],
  ['import "./other.ts";', /this import/],
  ['export { other } from "./other.ts";', /only index.ts may export/],
  ['export type { other } from "./other.ts";', /the export of other as a type/],
  ['export type * from "./other.ts";', /name the types/],
  ["function other(): void {}", /a second other/],
  ["interface Set { k: number }", /a second Set/],
  ["declare const NONE = 0;", /declare keyword/],
  ["enum Role { Leader }", /write a union of strings/],
  ["// @ts-expect-error", /a directive/],
  ["function f(x: any) {}", /any keyword/],
  ["function f(x: number | null): x is number { return true; }", /type predicate/],
  ["async function f() {}", /async keyword/],
  ["function f(n: number): void; function g() {}", /implementation/],
  ["function f(...all: number[]) {}", /this parameter/],
  ["function f(n = Math.max(1)) {}", /a default that runs code/],
  ["/** @trusted */ function f() {}", /@trusted/],
  ["/** @ensures true */ function f<T>(x: T) {}", /a type parameter/],
  ["/** @step */ const f = () => {};", /@step here/],
  ["/** Does nothing. @step */ function f() {}", /@step here/],
  ["/** @ensure false */ function f() {}", /@ensure here/],
  ["/** @invariant false */ function f() {}", /@invariant here/],
  ["/** @requires (n = 1) > 0 */ function f(n: number) {}", /= in a contract/],
  ["/** @requires [n].some(() => { return true; }) */ function f(n: number) {}", /in a contract/],
  ["class A { static k = 1 }", /static keyword/],
  ["class A { #k = 1; f(a: A) { return a.#k; } }", /#k of another object/],
  ["class A {} class B extends A {}", /extends another/],
  ["class A extends Error { constructor() {} }", /must contain a 'super' call/],
  ["class A extends Error { constructor() { super(); super(); } }", /this super/],
  ["class A extends Error { f() {} }", /this member of an error/],
  ["function f(m: { id: string; from: string }) { return m.id; }", /the id of a message/],
  ["function f(o: { g: (() => void) | null }) { o.g = null; }", /let only the host set it/],
  ["function f(o: { g: (() => void) | null }) { Object.assign(o, { g: null }); }", /the host/],
];

const BODIES: [text: string, reason: RegExp][] = [
  ["var k = 1;", /use let or const/],
  ["function g() {}", /an inner declaration/],
  ["try {} finally {}", /try statement/],
  ["for (const c of s) {}", /type error|this loop/],
  ["for (let i = 0; ; i++) {}", /the head of this loop/],
  ["for (let i = 0; i < n; i = Math.max(i)) {}", /the head of this loop/],
  ["const [first = n] = list;", /this default in a pattern/],
  ["const [{ k } = o] = [o];", /a pattern in the pattern of an array/],
  ["throw n;", /throw an Error/],
  ["switch (n) { case o.k: }", /this case/],
  ["return () => n;", /a function that is kept or returned/],
  ["return { g() {} };", /a method outside of a class/],
  ["return { toJSON: 1 };", /toJSON, to which JavaScript/],
  ['return { "k": 1 };', /a name in quotes/],
  ["const é = 1;", /use a to z/],
  ["return Infinity;", /the name Infinity: .*Math/],
  ["return Symbol.iterator;", /Symbol, to which JavaScript/],
  ["return list.reverse();", /the member reverse: .*filter/],
  ["const least = Math.min;", /min as a value/],
  ["return { Math };", /Math as a value/],
  ["(list.at)(0);", /this call/],
  ["return 0.5;", /write a whole one/],
  ["return n | 1;", /the operator \|/],
  ["return s + n;", /give it two numbers/],
  ["return s < s;", /give it two numbers/],
  ["return +s;", /with a number/],
  ["return n == 1;", /the operator ==/],
  ["return o === o;", /by identity/],
  ["return [o].includes(o);", /by identity/],
  ["return n ? 1 : 2;", /as a condition/],
  ["return !s;", /as a condition/],
  ["return n++;", /the value of an assignment/],
  ["list[0] = 1;", /this assignment/],
  ["list.push(...list);", /a spread in a call/],
  ['return o["k"];', /this element/],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the source of a template
  ["return `${o}`;", /an object in a text/],
  ["return list[0]!;", /non null expression/],
  ["return list[0] as number;", /a cast/],
  ["const k: number = s;", /a type error/],
];

test.each([...FILES, ...BODIES.map(([text, why]) => [inBody(text), why] as [string, RegExp])])(
  "%s is unsupported",
  (text, reason) => {
    expect(() => check(text)).toThrow(reason);
    expect(() => check(text)).toThrow("(a.ts:2)");
  },
);

test("a file of declarations is unsupported", () => {
  expect(() => check("", "a.d.ts")).toThrow(/this name of a file/);
});

test("ordinary code is accepted", () => {
  const text = `import { other } from "./other.ts";
const SIZE = 4 * 1024;
const RULES = { other, isLarge: (n: number) => n > SIZE } as const;
${inBody("for (const k of list.filter((each) => RULES.isLarge(each))) o.k += Math.min(k, n);")}`;
  expect(() => check(text)).not.toThrow();
});
