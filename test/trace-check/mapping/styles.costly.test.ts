/** Runs of our core in other names. A library's need no file, and any others get a right proposal. */
import { describe, expect, test } from "vitest";
import { isLong, sampled } from "../../sample.ts";
import { fullRun, type Line } from "../damage/correct-runs.ts";
import { check } from "./outcome.ts";
import { LIBRARIES, OWN_STYLES, spell } from "./styles.ts";

/** A reply gets the id of its request, and a state machine gets only commands. */
function recordRun(seed: number, isWire: boolean): readonly Line[] {
  const [header, ...calls] = structuredClone(fullRun(seed)) as Line[];
  const ids = new Map<unknown, unknown>();
  const lines = calls.flatMap(
    ({ server, initial, restarted, received, sent = [], state }): Line[] => {
      for (const it of sent) if (it.type.endsWith("Response")) ids.set(it.id, received?.id);
      const pair = (it: Line) => ({ ...it, id: ids.get(it.id) ?? it.id });
      const before = restarted
        ? state.lastApplied
        : Math.max(Number(ids.get(server) ?? 0), state.snapshotIndex);
      ids.set(server, state.lastApplied);
      const applied: Line[] = state.log
        .map(({ command }: Line, at: number) => ({ index: state.snapshotIndex + at + 1, command }))
        .filter(
          ({ index, command }: Line) =>
            command !== null && index > before && index <= state.lastApplied,
        );
      if (initial) return isWire ? [] : [{ server, initial, state }];
      if (!isWire)
        return [
          {
            server,
            restarted,
            received: received && pair(received),
            sent: sent.map(pair),
            state,
            applied: applied.map((it) => it.command),
          },
        ];
      return [
        ...(restarted ? [{ restarted }] : []),
        ...(received ? [{ received: pair(received) }] : []),
        ...sent.map((it: Line) => ({ sent: pair(it) })),
        ...applied.map((it) => ({ applied: it })),
      ].map((it) => ({ server, ...it }));
    },
  );
  return [{ ...header, ...(isWire && { format: "lockstep-raft-wire" }) }, ...lines];
}

/** A leader announces a commit beyond its log, in a message that is lost. */
function addFault(lines: readonly Line[]): readonly Line[] {
  const findAppend = ({ sent = [] }: Line) => [sent].flat().find((it) => it.entries?.length);
  const at = lines.findLastIndex(findAppend);
  const line = lines[at] as Line;
  const early = { ...findAppend(line), id: "early", leaderCommit: 99 };
  return line.state
    ? lines.with(at, { ...line, sent: [...line.sent, early] })
    : lines.toSpliced(at, 0, { ...line, sent: early });
}

describe.each([true, false])("a wire trace: %s", (isWire) => {
  const runs = (isLong ? [1, 2, 3] : [2]).map((seed) => recordRun(seed, isWire));

  // Each style gets one of the two formats.
  const styles = Object.entries({ ...LIBRARIES, ...OWN_STYLES });
  sampled(styles, (_, position) => position % 2 === Number(isWire))("%s", async (name, style) => {
    for (const safe of runs) {
      for (const lines of [safe, addFault(safe)]) {
        const expected = lines === safe ? "certified" : (await check(lines)).verdict;
        expect(expected.includes(" in line ")).toBe(lines !== safe);
        const spelled = spell(lines, style);
        const first = await check(spelled);
        const open =
          name in LIBRARIES ? [] : ["no verdict", ...(lines === safe ? ["uncertified"] : [])];
        expect([expected, ...open], first.reason).toContain(first.verdict);
        const { verdict, reason, verify } = await check(spelled, first.proposal);
        expect(verdict, `${reason} ${first.proposal.join(" ")}`).toBe(expected);
        if (lines === safe) expect(await verify()).toMatchObject({ isCertified: true });
      }
    }
  });
});

test("a proposal has the mark of a restart, even if a later line has a fault", async () => {
  const known = addFault(recordRun(1, false));
  const lines = known.map(({ restarted, ...line }) => ({ ...line, fresh: restarted }));
  const { verdict, proposal } = await check(lines);
  expect([verdict, proposal]).toEqual(["no verdict", ["line.restarted=fresh"]]);
  expect((await check(lines, proposal)).verdict).toBe((await check(known)).verdict);
});

test.each([
  [
    /"restarted":true/g,
    '"zork":"up"',
    "line.ignore=zork",
    "line.restarted=zork=up",
    "line.restarted=restarted",
  ],
  [
    /"snapshotIndex"/g,
    '"zork"',
    "state.ignore=zork",
    "state.snapshotIndex=zork",
    "state.snapshotIndex=snapshotIndex",
  ],
])("no failure rests on an unread or ignored %s", async (name, other, ignore, entry, denial) => {
  const run = recordRun(2, false);
  // This restart shows, because the server forgets what it has applied.
  const at = run.findLastIndex(({ state }) => state?.lastApplied > state?.snapshotIndex);
  const { server, state } = run[at] as Line;
  const restart = {
    server,
    restarted: true,
    state: { role: "Follower", commitIndex: state.snapshotIndex, lastApplied: state.snapshotIndex },
  };
  const lines = JSON.parse(JSON.stringify([...run.slice(0, at + 1), restart]).replace(name, other));
  const expected = { verdict: "no verdict", reason: expect.stringContaining(entry) };
  expect(await check(lines)).toMatchObject(expected);
  expect(await check(lines, [ignore])).toMatchObject(expected);
  expect((await check(lines, [entry])).verdict).toBe("certified");
  // Without any snapshotIndex, the survey of lines still asks about a log that loses its front.
  const denied = await check(lines, [ignore, denial]);
  expect(denied.reason).not.toContain(entry);
  expect(denied.verdict).toContain(entry.startsWith("state.") ? "no verdict" : " in line ");
});
