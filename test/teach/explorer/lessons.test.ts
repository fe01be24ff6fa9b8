import { describe, expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { figure7Logs } from "../../../src/teach/explorer/lessons/figure-7-logs.ts";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import { explainAction } from "../../../src/teach/explorer/model/explain.ts";
import { playLesson } from "../../../src/teach/explorer/model/script.ts";
import { centresOf, partitionLines, STAGE } from "../../../src/teach/explorer/page/geometry.ts";
import { CLAIMS, claimsIn, definitions, momentAt } from "./lesson-claims.ts";

describe("each lesson", () => {
  test.each(LESSONS.map((lesson) => [lesson.id, lesson] as const))(
    "%s plays to its end, and the claims of each page are true at its step",
    (_id, lesson) => {
      const { session, positions } = playLesson(lesson);
      expect(session.path.divergesAt).toBeNull();
      let violated: readonly string[] = [];
      lesson.pages.forEach((page, i) => {
        violated = page.violated ?? violated;
        const moment = momentAt(session, positions[i] ?? 0, page.notEnabled);
        if (page.notEnabled !== undefined) {
          const [server = "", action] = page.notEnabled.split(" ");
          expect(moment.impossible).toContainEqual(expect.objectContaining({ server, action }));
        }
        expect([...moment.violated].sort(), `page ${i + 1}`).toEqual([...violated].sort());
        const ask = page.question?.ask ?? "";
        // A question about a future state begins with one of these words.
        const isAboutFuture = /^(Suppose|Next)\b/.test(ask);
        const text = isAboutFuture ? page.text : `${page.text} ${ask}`;
        const claims = [...claimsIn(text, moment)];
        const wrong = claims.filter(([, isTrue]) => !isTrue).map(([claim]) => claim);
        expect(wrong, `page ${i + 1}: ${page.text}`).toEqual([]);
      });
    },
  );

  test.each(LESSONS)("$id has the formulas of each action beside its steps", (lesson) => {
    const { path, spec } = playLesson(lesson).session;
    const shown = new Set<string>();
    for (let position = 1; position < path.length; position++) {
      const step = path.stepAt(position);
      if (step === null || shown.has(step.event.action)) continue;
      shown.add(step.event.action);
      const { state: now, forgotten } = path.at(position - 1);
      const sides = { now, after: path.at(position).state, forgotten: forgotten?.rule ?? null };
      const asked = { ...sides, spec, definitions };
      const explained = explainAction(asked, step.event, step.received);
      expect(explained?.excerpt.text).toMatch(new RegExp(`^${step.event.action}[^]*/`));
    }
  });

  test("has an id of its own, and questions with one right answer and a reply to each", () => {
    expect(new Set(LESSONS.map(({ id }) => id)).size).toBe(LESSONS.length);
    for (const { id, pages } of LESSONS) {
      const questions = pages.flatMap(({ question }) => question ?? []);
      expect(questions.length, id).toBeGreaterThan(0);
      for (const { ask, answers } of questions) {
        expect([3, 4], ask).toContain(answers.length);
        expect(new Set(answers.map(({ because }) => because)).size, ask).toBe(answers.length);
        expect(answers.filter(({ isRight }) => isRight).length, ask).toBe(1);
      }
    }
  });
});

test("the lesson on Figure 7 has the logs of the paper, and ends with equal logs", () => {
  const { session, positions } = playLesson(figure7Logs);
  const termsAt = (position = 0) =>
    [...momentAt(session, position).view.servers.values()].map(({ log }) =>
      log.map(({ term }) => term).join(""),
    );
  expect(termsAt(positions[0])).toEqual([
    "1114455666",
    "111445566",
    "1114",
    "11144556666",
    "111445566677",
    "1114444",
    "11122233333",
  ]);
  expect(new Set(termsAt(positions.at(-1)))).toEqual(new Set(["11144556668"]));
});

test("every kind of claim is made somewhere, and a wrong one is found", () => {
  const texts = LESSONS.flatMap(({ pages }) => pages.map(({ text }) => text));
  for (const [phrase] of CLAIMS) {
    expect(
      texts.some((text) => text.search(phrase) >= 0),
      String(phrase),
    ).toBe(true);
  }
  const lesson = LESSONS.find(({ id }) => id === "figure-8");
  if (lesson === undefined) throw new Error("there is no figure-8");
  const { session, positions } = playLesson(lesson);
  const moment = momentAt(session, positions[4] ?? 0, lesson.pages[4]?.notEnabled);
  for (const wrong of [
    "s2 leads term 3",
    "s1 leads term 2",
    "s1 is a follower in term 3",
    "s4 has voted for s5",
    "s1 is down",
    "s1 is cut off",
    "log of s1 is empty",
    "“x” is on s1 and s2",
    "commit index of s1 is 1",
    "matchIndex of s1 for s2 is 0",
    "on s1, x is 1",
    "EntryIsOfThisTerm is true",
    "Timeout is impossible for s2",
    "2 of 5: a majority",
    "Leader Completeness is violated",
    "MayCompact",
  ]) {
    expect([...claimsIn(wrong, moment).values()], wrong).toContain(false);
  }
});

test("shuffling gives every order, and loses no answer", () => {
  const orders = new Set(
    Array.from({ length: 300 }, (_, seed) => new Random(seed).shuffled(["a", "b", "c"]).join("")),
  );
  expect([...orders].sort()).toEqual(["abc", "acb", "bac", "bca", "cab", "cba"]);
});

test.each([2, 3, 4, 5, 7])("a partition of %i servers passes through none of them", (count) => {
  const servers = Array.from({ length: count }, (_, i) => `s${i + 1}`);
  for (let first = 0; first < count; first++) {
    for (let size = 1; size < count; size++) {
      const side = servers.filter((_, i) => (i - first + count) % count < size);
      const others = servers.filter((server) => !side.includes(server));
      const lines = partitionLines(servers, [side, others]);
      expect(lines.length).toBe(2);
      for (const [a, b] of lines) {
        for (const { x, y } of centresOf(servers).values()) {
          const length = Math.hypot(b.x - a.x, b.y - a.y);
          const along = ((x - a.x) * (b.x - a.x) + (y - a.y) * (b.y - a.y)) / length;
          const aside = Math.abs((x - a.x) * (b.y - a.y) - (y - a.y) * (b.x - a.x)) / length;
          expect(along < 0 || aside > STAGE.radius, `${side} | ${others}`).toBe(true);
        }
      }
    }
  }
});
