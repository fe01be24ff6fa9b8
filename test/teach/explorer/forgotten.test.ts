import { expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { addedServer } from "../../../src/teach/explorer/lessons/members.ts";
import { choicesAt, optionOf } from "../../../src/teach/explorer/model/choices.ts";
import { whySpecKeeps } from "../../../src/teach/explorer/model/frame.ts";
import { play } from "../../../src/teach/explorer/model/script.ts";
import {
  frameOf,
  makeMove,
  newSession,
  type Session,
} from "../../../src/teach/explorer/model/session.ts";
import { viewOf } from "../../../src/teach/explorer/model/view.ts";
import { moveWords } from "../../../src/teach/explorer/page/words.ts";
import { MODULE, RULES, type RuleName } from "../../../src/trace/protocol/index.ts";
import { listSeeds, sampled } from "../../sample.ts";

/**
 * In percent: how often these actions are kept. They are rare, because they undo a leader's work.
 */
const RARE: Readonly<Record<string, number>> = {
  Timeout: 4,
  Restart: 2,
  StepDown: 1,
  SendTimeoutNow: 1,
};

/** A step at random that the spec allows, as the page offers it. */
function offered({ path, position, spec }: Session, random: Random) {
  const frame = path.at(position);
  const view = viewOf(frame.state, spec.servers, spec.names);
  const choices = choicesAt(frame, spec, view);
  for (;;) {
    const choice = choices[random.below(choices.length)];
    if (choice === undefined) throw new Error("there is no choice");
    if (random.below(100) >= (RARE[choice.action] ?? 100)) continue;
    const option = optionOf(frame, spec, view, choice);
    if (option.isAllowed && option.obstacle === null) return { choice, view };
  }
}

/** s1 leads term 1 of three voters, and its first entry is committed. */
const FIRST_ENTRY_COMMITTED = addedServer.pages[0]?.moves ?? [];

const ofMembers: readonly RuleName[] = [...MODULE.RaftMembership.rules, "IsMajority"];

sampled(RULES, (rule) => ofMembers.includes(rule))(
  "without %s, spec and code take the same steps while members change",
  (rule) => {
    for (const seed of listSeeds({ daily: 1, long: 2, soak: 20 })) {
      const random = new Random(seed);
      let session = play(newSession(5, 3), [...FIRST_ENTRY_COMMITTED, `forget ${rule}`]);
      for (let step = 0; step < 60; step++) {
        const { choice, view } = offered(session, random);
        const next = makeMove(session, { kind: "step", choice });
        const isCompacted = (view.servers.get(choice.server)?.snapshotIndex ?? 0) > 0;
        const diverges = typeof next === "string" || frameOf(next).step?.divergence != null;
        if (diverges) {
          // The page explains two causes: the code has a snapshot where the spec has entries, or
          // only the code forgets the rule.
          const isExplained = isCompacted || whySpecKeeps(rule, session.spec) !== null;
          const description = typeof next === "string" ? next : moveWords(frameOf(next).move, null);
          expect(isExplained, `seed ${seed}, step ${step}: ${description}`).toBe(true);
          break;
        }
        session = next;
      }
    }
  },
);

test("where the spec keeps a rule, the page says that the code alone forgets it", () => {
  for (const rule of ["IsMajority", "NextIndexChoices"]) {
    const frame = frameOf(play(newSession(5, 3), [`forget ${rule}`]));
    expect(moveWords(frame.move, null)).toBe(`${rule} is forgotten by the code alone`);
  }
  const fixed = frameOf(play(newSession(3), ["forget IsMajority"]));
  expect(moveWords(fixed.move, null)).toBe("IsMajority is forgotten");
});

test("without ConfigurationOf a server keeps members whose entry was erased, until the rule is back", () => {
  const askedBy = (session: Session): readonly string[] =>
    (frameOf(session).step?.event.sent ?? []).map(({ to }) => to);
  const erased = play(newSession(4, 3), [
    ...FIRST_ENTRY_COMMITTED,
    "forget ConfigurationOf",
    "s1 ChangeConfiguration s1,s2,s3,s4",
    "s2 Timeout",
    "s3 HandleRequestVoteRequest s2",
    "s2 HandleRequestVoteResponse s3",
    "s2 BecomeLeader",
    "s2 ClientRequest y",
    "s2 SendAppendEntries s1 1+1",
    "s1 HandleAppendEntriesRequest s2",
    "s1 Timeout",
  ]);
  expect(askedBy(erased)).toEqual(["s2", "s3", "s4"]);
  const again = play(erased, ["forget nothing", "s1 Timeout"]);
  expect(askedBy(again)).toEqual(["s2", "s3"]);
  expect(again.path.divergesAt).toBeNull();
});
