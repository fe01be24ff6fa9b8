/** Missing lines excuse only what lies within their bound, and what fits into them. */

import { describe, expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf } from "../handlers/lines.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { describeVerdict, numberLines } from "./cuts.ts";

const decide = async (lines: readonly Line[]) => describeVerdict(await checkTraces({ lines }));

/** n1 leads five servers, and has sent them one entry. */
const begin = () => new Script("12345").elect(1, "23", 1).copy(1, "2345", 1, EMPTY, [entry(1)]);

/** Each of these servers loses a line here. */
function lose(script: Script, servers: string): Script {
  for (const server of servers) script.lines.push({ server: `n${server}`, isLost: true });
  return script;
}

const write = ({ lines }: Script) => numberLines(lines).filter(({ isLost }) => !isLost);

function commitUpTo(script: Script, end: number): Script {
  for (let index = 1; index < end; index++)
    script.copy(1, "2345", 1, [index, 1], [entry(1)], index);
  return script;
}

describe.each([
  ["a gap in each server's lines", () => lose(begin(), "12345")],
  ["a late start", () => new Script("12345", { lateStart: true, firstIndex: 1 })],
])("twelve commits after %s", (_, open) => {
  test.each<[rule: string, goOn: (script: Script, isSafe: boolean) => unknown]>([
    [
      "AcknowledgedIndex",
      (it, isSafe) =>
        it
          .copy(1, "3", 1, [13, 1], [entry(1), entry(1)], 13)
          .accept(it.append(1, 2, 1, [13, 1], [entry(1)], 13), { matchIndex: isSafe ? 14 : 15 }),
    ],
    [
      "PreviousTermMatches",
      (it, isSafe) =>
        it.copy(1, isSafe ? "2" : "3", 1, [13, 1], [entry(1)]).copy(1, "2", 1, [14, 1], [entry(1)]),
    ],
    [
      "EntryIsOfThisTerm",
      (it, isSafe) =>
        it
          .copy(1, "2", 1, [13, 1], [entry(1)], 13)
          .elect(2, "34", 3, [14, 1])
          .copy(2, "34", 3, [13, 1], isSafe ? [entry(1), entry(3)] : [entry(1)])
          .commit(2, 3, [14, 1]),
    ],
    ["ClaimsOwnLog", (it, isSafe) => it.ask(2, 3, 2, [isSafe ? 13 : 15, 1])],
    ["MayApply", (it, isSafe) => it.apply(2, isSafe ? 1 : 13)],
    [
      "WasSent",
      (it, isSafe) => {
        const reply = it.agree(it.receive(it.append(1, 2, 1, [13, 1], [entry(1)])), {
          success: isSafe,
        });
        it.receive({ ...reply, success: true });
      },
    ],
  ])("a fault by %s fails, and its twin passes", async (rule, goOn) => {
    for (const isSafe of [true, false]) {
      const script = commitUpTo(open(), 13);
      goOn(script, isSafe);
      expect(await decide(write(script))).toContain(isSafe ? "PASSED" : `FAILED ${rule}`);
    }
  });
});

test("entries that were sent ahead in a gap and are sent again one by one accuse nobody", async () => {
  const script = begin();
  script.receive(script.append(1, 2, 1, [1, 1], Array(29).fill(entry(1))));
  for (const line of script.lines.slice(-2)) line.isLost = true;
  commitUpTo(script, 8).ask(2, 3, 2, [30, 1]);
  expect(await decide(write(script))).toMatch(/^(PASSED|UNCERTIFIED)/);
});

test("in one file, a gap gets no request that a later line sends", async () => {
  const accept = (isSentFirst: boolean) => {
    const script = begin();
    if (!isSentFirst) lose(script, "2").restart(2);
    script.append(1, 2, 1, [1, 1], [entry(1)]);
    if (isSentFirst) lose(script, "2").restart(2);
    return decide(write(script.copy(1, "2", 1, [2, 1], [entry(1)])));
  };
  expect(await accept(true)).toBe("PASSED");
  expect(await accept(false)).toMatch(/^UNCERTIFIED/);
});

test("a gap in a later term hides no commit of an earlier one", async () => {
  const script = begin()
    .copy(1, "2", 1, [1, 1], [entry(1)])
    .elect(1, "2345", 2, [2, 1]);
  lose(script.copy(1, "23", 2, [1, 1], [entry(1)]).commit(1, 2, [2, 1]), "12345");
  expect(await decide(write(script.copy(1, "2345", 2, [1, 1], [])))).toMatch(
    /^FAILED EntryIsOfThisTerm/,
  );
});

test.each<[what: string, run: (lost: string) => Script]>([
  [
    "two acknowledgements",
    (lost) => {
      const script = begin();
      for (const to of [2, 3])
        script.agree(script.receive(script.append(1, to, 1, [1, 1], [entry(1)])));
      return lose(script, lost).commit(1, 1, [2, 1]);
    },
  ],
  [
    "a RequestVote and its reply",
    (lost) =>
      lose(begin().elect(1, "2", 2, [1, 1]), `${lost}33`).copy(1, "23", 2, [1, 1], [entry(2)]),
  ],
  [
    "an acknowledgement and an applied command",
    (lost) => {
      const script = begin().copy(1, "2", 1, [1, 1], [entry(1)]);
      script.agree(script.receive(script.append(1, 3, 1, [1, 1], [entry(1)])));
      return lose(script, lost).apply(1, 2, "set 1");
    },
  ],
  [
    "two applied commands",
    (lost) =>
      lose(commitUpTo(begin(), 4).commit(1, 1, [4, 1]).apply(1, 1, "set 1"), lost).apply(
        1,
        4,
        "set 1",
      ),
  ],
])("%s fit into two lost lines, and not into one", async (_, run) => {
  expect(await decide(write(run("11")))).toBe("PASSED");
  expect(describeVerdict(await checkTraces(filesOf(write(run("11")))))).toBe("PASSED");
  expect(await decide(write(run("1")))).toMatch(/^UNCERTIFIED/);
});
