/** The laws, on stored traces and on generated ones. A seed chooses the trace and the changes. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { listSeeds } from "../../sample.ts";
import type { Line } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { draw } from "../rates/draw.ts";
import { logCalls } from "../rates/logging.ts";
import { writeFiles } from "../rates/names.ts";
import { NAMES } from "../rates/switches.ts";
import { LAWS, tryLaws } from "./laws.ts";

const TESTS = join(import.meta.dirname, "../..");
const FIRST_LINES = 300;

const listTraces = (folder: string) =>
  readdirSync(join(TESTS, folder)).flatMap((it) =>
    it.includes(".ndjson") ? `${folder}/${it}` : [],
  );

/** Null for another format, and for a header that gives a mapping. */
function readCalls(file: string): Line[] | null {
  const lines: Line[] = linesOf(join(TESTS, file)).slice(0, FIRST_LINES);
  const { format, read, server } = lines[0] ?? {};
  return format === "lockstep-raft-handlers" && !read && !server ? lines : null;
}

/** By slip of the generator: the field whose commands differ from those of the entries. */
const UNTRUE_FIELDS: Readonly<Record<string, string>> = {
  askedUnwrapped: "clients",
  appliedDecoded: "applied",
};

type Case = readonly [
  name: string,
  seed: number,
  trace: Line[] | null,
  untrue?: string | undefined,
];

/** A run in one file and in the format's names, with its true numbering in the header. */
function generate(seed: number): Case {
  const drawn = draw(seed, "handler");
  const on = { ...drawn.on, fileEach: false, numbers: false };
  for (const name of NAMES) on[name] = false;
  const files = writeFiles(drawn.run, logCalls(drawn.calls, "handler", on), "handler", on);
  const [header, ...calls] = files.flatMap(({ lines }) => lines as Line[]);
  const trace = [{ ...header, firstIndex: on.zeroBased ? 0 : 1 }, ...calls];
  return ["generated", seed, trace, UNTRUE_FIELDS[drawn.slip ?? ""]];
}

/** Tries the laws on each trace. Returns the laws that had a trial. */
async function expectLaws(cases: Iterable<Case>, fields: number): Promise<Set<string>> {
  const tried = new Set<string>();
  const violations: string[] = [];
  for (const [name, seed, trace, untrue] of cases) {
    if (trace === null) continue;
    for await (const { law, violation } of tryLaws(trace, new Random(seed), fields, untrue)) {
      tried.add(law);
      if (violation !== null) violations.push(`${name}, seed ${seed}: ${LAWS[law]}; ${violation}`);
    }
  }
  expect(violations).toEqual([]);
  return tried;
}

const [SEED = 1] = listSeeds({ long: 1, soak: 1 });

test("recordings of real libraries keep the laws, without any one field", async () => {
  const files = ["hashicorp", "hashicorp-clients", "openraft"].map(
    (it) => `peers/recorded/${it}.ndjson.gz`,
  );
  const tried = await expectLaws(
    files.map((file) => [file, SEED, readCalls(file)]),
    Infinity,
  );
  expect(tried).toContain("removing");
});

test("stored traces keep the laws", async () => {
  const files = [
    "peers/recorded",
    "trace-check/handlers/samples/corners",
    "trace-check/handlers/samples/variants",
    "trace-check/handlers/samples/raft-rs",
    "trace-check/designs/samples",
  ].flatMap(listTraces);
  function* listCases() {
    for (const seed of listSeeds({ daily: 30, long: 150, soak: 300 })) {
      const file = new Random(seed).pick(files);
      yield [file, seed, readCalls(file)] as const;
    }
  }
  expect(await expectLaws(listCases(), 4)).toEqual(new Set(Object.keys(LAWS)));
});

test("generated traces keep the laws", async () => {
  function* listCases() {
    for (const seed of listSeeds({ daily: 24, long: 120, soak: 400 })) yield generate(seed);
  }
  expect(await expectLaws(listCases(), 4)).toEqual(new Set(Object.keys(LAWS)));
});
