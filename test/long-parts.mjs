// The parts of the long run. Each takes at most 20 minutes on two cores. A test belongs to the first
// part that names it, and the last part names all. So every test runs once.
// @ts-check

import { readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { ROOT } from "../src/support/prepare.mjs";

/**
 * @typedef {object} Part
 * @property {string} name
 * @property {readonly string[]} paths how the paths of its files begin, below test/
 * @property {RegExp} [tests] cuts one file that is too long for a part, by the names of its tests.
 *   A later part must then name that file alone, for the tests that are left.
 */

/**
 * One file in several parts. The last one has the tests that no pattern matches.
 * @param {string} name
 * @param {string} file
 * @param {readonly RegExp[]} patterns
 * @returns {Part[]}
 */
function cut(name, file, patterns) {
  const paths = [`${file}.test.ts`];
  return [
    ...patterns.map((tests, position) => ({ name: `${name}-${position + 1}`, paths, tests })),
    { name: `${name}-${patterns.length + 1}`, paths },
  ];
}

/** @type {readonly Part[]} */
export const PARTS = [
  ...cut("proofs", "prove/prover/proofs", [
    /(RaftComplete|SafeRaft) is proved/,
    /cvc5 confirms SafeRaft/,
    /cvc5 confirms/,
    /in WebAssembly/,
  ]),
  { name: "prover-rules", paths: ["prove/prover/safe-raft-rules", "prove/prover/forgotten-rules"] },
  { name: "prover", paths: ["prove/prover/"] },
  ...cut("tlaps", "prove/tlaps/proofs", [/proves SafeRaft/, /proves Raft/]),
  { name: "code-proof", paths: ["prove/code-proof/"] },
  ...cut("random-models", "tla/compiler/random-models", [/from seed [5-9]\d{3}\b/]),
  { name: "model-check", paths: ["tla/model-check/", "spec/"] },
  { name: "engine", paths: ["tla/engine/"] },
  { name: "tla", paths: ["tla/"] },
  ...cut("damage", "trace-check/damage/damage", [/seeds (1|251) to/]),
  { name: "kernel", paths: ["trace-check/kernel/"] },
  { name: "wire-module", paths: ["trace-check/wire/module"] },
  { name: "wire", paths: ["trace-check/wire/"] },
  { name: "search", paths: ["trace-check/search/"] },
  { name: "loggers", paths: ["loggers/"] },
  { name: "trace-check", paths: ["trace-check/", "trace/"] },
  { name: "ratis", paths: ["peers/ratis"] },
  { name: "findings", paths: ["peers/findings"] },
  { name: "adapters", paths: ["peers/adapters"] },
  { name: "peers", paths: ["peers/"] },
  ...cut("planted", "fuzz/whole-servers/planted", [
    /is found: a s/,
    /is found: a /,
    /is found: operations/,
  ]),
  ...cut("whole-servers", "fuzz/whole-servers/command", [
    /seeds 1 to/,
    /seeds 501 to/,
    /seeds 1001 to/,
  ]),
  ...cut("labrpc", "fuzz/labrpc/command", [/finds a removed rule/]),
  { name: "fuzz", paths: ["fuzz/", "mutants/"] },
  { name: "designs", paths: ["docs/book/designs"] },
  { name: "docs", paths: ["docs/"] },
  { name: "lab", paths: ["teach/lab/"] },
  { name: "teach", paths: ["teach/"] },
  { name: "server", paths: ["server/"] },
  { name: "wrong-edits", paths: ["support/wrong-edits"] },
  { name: "rest", paths: [""] },
];

/** All files of tests, as paths below test/. */
export function testFiles() {
  const all = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" });
  const files = all.filter((file) => file.endsWith(".test.ts") && !file.includes("node_modules"));
  return files.map((file) => file.replaceAll(sep, "/")).sort();
}

/**
 * What a part runs.
 * @param {Part} part
 * @param {readonly string[]} files all files of tests
 * @returns {{ files: string[], names: RegExp }}
 */
export function contentOf(part, files) {
  /** @type {(other: Part, file: string) => boolean} */
  const names = ({ paths }, file) => paths.some((path) => file.startsWith(path));
  const earlier = PARTS.slice(0, PARTS.indexOf(part));
  const own = files.filter(
    (file) => names(part, file) && !earlier.some((other) => !other.tests && names(other, file)),
  );
  const taken = earlier
    .filter((other) => own.some((file) => names(other, file)))
    .map(({ tests }) => `(?![^]*(?:${tests?.source}))`);
  const wanted = part.tests ? `[^]*(?:${part.tests.source})` : "";
  return { files: own, names: new RegExp(`^${taken.join("")}${wanted}`) };
}
