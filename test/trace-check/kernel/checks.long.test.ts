/** Each check of the kernel is switched off in turn, and some case of the table must notice. */
import { ts } from "ts-morph";
import { expect, test } from "vitest";
import { answerOf, CASES, CERTIFIED, type Kernel } from "./cases/index.ts";
import { changedCopy, type Insertion, inserted, isOn, withChanges } from "./changed-copy.ts";

const REJECTS = /^(need|needSame|reject|malformed)$/;

/** A step whose result nobody uses is there for its guards. */
const TAKES_STEP = /spec\.(claim|take|takeForClients)$/;

/** Puts each check of a file behind a switch, and adds it to the list. */
function withSwitches(file: string, text: string, checks: string[]): string {
  if (!file.startsWith("trace-check/kernel/")) return text;
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const insertions: Insertion[] = [];
  const visit = (node: ts.Node): void => {
    const name = ts.isCallExpression(node) ? node.expression.getText() : "";
    if (REJECTS.test(name) || (TAKES_STEP.test(name) && ts.isExpressionStatement(node.parent))) {
      const before = `(${isOn(checks.length)} ? undefined : globalThis.lockstepCheck(${checks.length}, () => `;
      insertions.push([node.getStart(), before], [node.end, "))"]);
      checks.push(`${file}: ${node.getText().replace(/\s+/g, " ")}`);
    }
    node.forEachChild(visit);
  };
  visit(source);
  return inserted(text, insertions);
}

/**
 * Without one of these checks, a later one still rejects its cases. By a part of its text: why each
 * is there all the same.
 */
const ONLY_EARLIER: Readonly<Record<string, string>> = {
  MAX_SERVERS: "It bounds time and memory.",
  MAX_CERTIFIED_START: "It bounds time and memory.",
  "is not a server": "Otherwise the reason would blame the certificate for an unknown server.",
  "a server is listed twice": "The rules need it, and the error says what to do.",
  "reader.servers.has(name)": "Otherwise the reason would name an unknown server.",
  "not the name of a server": "The error says what to do.",
  '"index", "the field is missing"': "The error says what to do.",
  "raft writes no": "Otherwise the error would blame the mapping.",
  "which is not a": "The error names the entry of the mapping.",
  "the state machine goes back": "Otherwise the reason would be that a log has no entry 0.",
};

/** No header makes this false today. It is an assumption of the proof, so the spec must confirm it. */
const UNREACHABLE = "(IsDialect)";

test("each check of the kernel has a case that fails without it", {
  timeout: 1_200_000,
}, async () => {
  const checks: string[] = [];
  const right: string[] = [];
  // Each check with the runs that it rejects. Without it, these are the likeliest to change.
  const rejected = new Set<string>();
  Reflect.set(globalThis, "lockstepCheck", (number: number, check: () => unknown) => {
    try {
      return check();
    } catch (error) {
      rejected.add(`${number} ${right.length}`);
      throw error;
    }
  });
  const kernel = await changedCopy<Kernel>(["trace-check/run/verify-files.ts"], (file, text) =>
    withSwitches(file, text, checks),
  );
  // Most checks are noticed before the longest certificate has its turn.
  const runs = Object.values(CASES)
    .flat()
    .flatMap(([, , write]) => [write(false), write(true)])
    .sort((a, b) => a.moves.length - b.moves.length);
  const reached = runs.map(() => new Set<number>());
  for (const [position, run] of runs.entries())
    right.push(await withChanges([], () => answerOf(kernel, run), reached[position]));
  const effectOfChange = async (number: number) => {
    let effect = "none";
    const likely = [...runs.entries()].filter(([position]) =>
      rejected.has(`${number} ${position}`),
    );
    const others = [...runs.entries()].filter(
      ([position]) => reached[position]?.has(number) && !rejected.has(`${number} ${position}`),
    );
    for (const [position, run] of [...likely, ...others]) {
      const answer = await answerOf(kernel, run).catch((error) => `it is damaged: ${error}`);
      if (answer === right[position]) continue;
      // A TypeError rejects a trace too, but only by luck.
      if ([answer, right[position]].includes(CERTIFIED) || answer.includes("is damaged"))
        return "verdict";
      effect = "reason";
    }
    return effect;
  };
  const unnoticed: string[] = [];
  const onlyEarlier: string[] = [];
  for (const [number, check] of checks.entries()) {
    const effect = await withChanges([number], () => effectOfChange(number));
    if (effect === "none") unnoticed.push(check);
    if (effect === "reason") onlyEarlier.push(check);
  }
  console.log(`${checks.length} checks, ${runs.length / 2} cases`);
  expect(checks.length).toBeGreaterThan(100);
  expect.soft(unnoticed).toEqual([expect.stringContaining(UNREACHABLE)]);
  const listed = Object.keys(ONLY_EARLIER);
  const names = onlyEarlier.map((check) => listed.find((part) => check.includes(part)) ?? check);
  expect(names.toSorted()).toEqual(listed.toSorted());
});
