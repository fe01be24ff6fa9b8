import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { explore } from "../../../src/tla/engine/search.ts";
import { sampled } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { compiled } from "./explored.ts";

const HEAD = "EXTENDS Integers, TLC, FiniteSets\nVARIABLE x\nvars == <<x>>\nInit == x = 0\n";

/** Explores a module of these definitions; Next and Inv are among them. */
async function outcomeOf(
  definitions: string,
  configuration = "INIT Init\nNEXT Next\nINVARIANT Inv",
) {
  const folder = makeTemporaryFolder("lockstep-unsupported-");
  const module = join(folder, "Unsupported.tla");
  const cfg = join(folder, "Unsupported.cfg");
  await writeFile(module, `---- MODULE Unsupported ----\n${HEAD}${definitions}\n====\n`);
  await writeFile(cfg, configuration);
  return explore(await compiled({ module, configuration: cfg, libraries: [] }));
}

/** Why a module of these definitions is rejected, with the name and location. */
async function errorOf(definitions: string, configuration?: string): Promise<string> {
  const thrown = await outcomeOf(definitions, configuration).catch((error: unknown) => error);
  expect(thrown).toBeInstanceOf(RefusedError);
  return thrown instanceof RefusedError ? thrown.message : "";
}

const STEP = "Next == x < 2 /\\ x' = x + 1\n";

/** Constructs that this engine does not support. Each is reported with its name and location. */
const UNCOVERED: readonly (readonly [string, string, RegExp])[] = [
  ["JavaTime", `${STEP}Inv == JavaTime > 0`, /JavaTime.*module Unsupported, line 7, column 8/],
  [
    "unbounded quantifier",
    `${STEP}Inv == \\A y : y = y`,
    /A without a set.*module Unsupported, line 7/,
  ],
  [
    "CHOOSE without a set",
    `${STEP}Inv == x # CHOOSE y : y \\notin Int`,
    /CHOOSE without a set.*line 7/,
  ],
  ["TLCGet", `${STEP}Inv == TLCGet("queue") = 0`, /TLCGet.*line 7, column 8/],
  ["a prime in an invariant", `${STEP}Inv == x' > x`, /prime in a state predicate.*line 7/],
  ["a number of more than 32 bits", `${STEP}Inv == x # 2147483648`, /number 2147483648.*line 7/],
  ["RandomElement", `${STEP}Inv == RandomElement({1, 2}) > 0`, /RandomElement.*line 7/],
];

sampled(UNCOVERED, (_, position) => position < 2)(
  "%s is reported with its name and location",
  async (_, text, message) => {
    expect(await errorOf(text)).toMatch(message);
  },
);

test("a CHOOSE with two strings as witnesses is unsupported: TLC's order is not known", async () => {
  const text = `${STEP}Inv == (CHOOSE y \\in {"b", "a"} : TRUE) = "a"`;
  await expect(outcomeOf(text)).rejects.toThrow(/more than one witness.*\n?.*/);
});

test.each([
  ["POSTCONDITION Inv", /has a POSTCONDITION, which only TLC/],
  ["CONSTANT N = 2147483648", /2147483648 of the configuration is beyond/],
])("%s of a configuration is unsupported", async (line, message) => {
  const configuration = `INIT Init\nNEXT Next\nINVARIANT Inv\n${line}`;
  await expect(outcomeOf(`${STEP}Inv == TRUE`, configuration)).rejects.toThrow(message);
});

test("a typed model value cannot be compared with a value of another type", async () => {
  const text = `CONSTANTS A, B\n${STEP}Inv == A # B /\\ A # x`;
  const configuration = (a: string, b: string) =>
    `INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\nCONSTANTS A = ${a}\nB = ${b}`;
  expect((await outcomeOf(text, configuration("s1", "t_1"))).violation).toBe(null);
  expect((await outcomeOf(text, configuration("s_1", "s_2"))).violation?.kind).toBe("error");
  expect((await outcomeOf(text, configuration("s_1", "t_1"))).violation?.kind).toBe("error");
});

test("an assumption without a value is reported as an error", async () => {
  const { violation } = await outcomeOf(`ASSUME <<1>>[2] = 1\n${STEP}Inv == TRUE`);
  expect(violation).toMatchObject({
    kind: "error",
    name: expect.stringContaining("out of bounds"),
  });
});

test("a variable that an action leaves without a value is an error, as in TLC", async () => {
  const { violation } = await outcomeOf("Next == x < 2\nInv == TRUE");
  expect(violation).toMatchObject({
    kind: "error",
    name: expect.stringContaining("not assigned: x"),
  });
});

test("an evaluation error is a result, in TLC's words", async () => {
  const { violation } = await outcomeOf(`${STEP}Inv == <<1>>[x + 1] = 1`);
  expect(violation?.name).toMatch(/access index 2 of tuple\n<<1>>\nwhich is out of bounds/);
});

test("a module with semantic errors is rejected, although SANY's exporter writes it", async () => {
  const nested = "CHOOSE z \\in {1} : \\A y \\in {CHOOSE z \\in {1} : z = 1} : y <= z";
  await expect(outcomeOf(`${STEP}Inv == x <= ${nested}`)).rejects.toThrow(
    /Multiply-defined symbol 'z'/,
  );
});

test.each([
  ["Naturals", "Wide == 1", /replaces Wide of module Naturals, which does not define it/],
  ["Unsupported", "Wide(n) == n", /replaces Wide by Wider, which takes another number of operands/],
])(
  "an override of module %s's definition that does not fit is invalid",
  async (module, wide, message) => {
    const text = `${STEP}Inv == TRUE\n${wide}\nWider == 2`;
    const configuration = `INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTANT Wide <- [${module}]Wider`;
    expect(await errorOf(text, configuration)).toMatch(message);
  },
);

test("a lazy set of incomparable elements is unsupported", async () => {
  // TLC enumerates one set and then the other, and compares nothing.
  const text = `${STEP}Inv == \\A f \\in [1 .. 2 -> SUBSET {1}] \\cup ({1} \\X SUBSET {"a"}) : DOMAIN f = 1 .. 2`;
  await expect(outcomeOf(text)).rejects.toThrow(
    /cannot be compared, is not covered.* It is met in Inv, module Unsupported, line 7, column 1\./,
  );
});

test("a constant with incomparable elements is invalid, and is named", async () => {
  const text = `CONSTANT Mixed\n${STEP}Inv == Mixed # {}`;
  const configuration = 'INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTANT Mixed = {1, "s"}';
  await expect(outcomeOf(text, configuration)).rejects.toThrow(/value of Mixed is invalid/);
});

test.each([
  ["an action", "Next == x < 2 /\\ Nat # Int /\\ x' = x + 1\nInv == TRUE", /met in Next, .*line 6/],
  ["a property", `${STEP}Inv == [][Nat # Int]_x`, /met in Inv, .*line 7/],
  ["a constraint", `${STEP}Inv == Nat # Int`, /met in Inv, .*line 7/],
])("an unsupported value in %s is reported with its location", async (kind, text, message) => {
  const section = {
    "an action": "INVARIANT",
    "a property": "PROPERTY",
    "a constraint": "CONSTRAINT",
  }[kind];
  const configuration = `INIT Init\nNEXT Next\n${section} Inv`;
  await expect(outcomeOf(text, configuration)).rejects.toThrow(message);
});
