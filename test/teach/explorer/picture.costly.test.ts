import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { SaxesParser } from "saxes";
import { describe, expect, test } from "vitest";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import { formatLink } from "../../../src/teach/explorer/model/link.ts";
import { stepsOf } from "../../../src/teach/explorer/model/path.ts";
import { playLesson } from "../../../src/teach/explorer/model/script.ts";
import {
  goTo,
  makeAll,
  movesTo,
  newSession,
  type Session,
} from "../../../src/teach/explorer/model/session.ts";
import { viewOf } from "../../../src/teach/explorer/model/view.ts";
import { VARIABLES } from "../../../src/trace/format.ts";
import { messageLabel } from "../../../src/trace/protocol/index.ts";
import { traceText } from "../../../src/trace/writer.ts";
import { sampled } from "../../sample.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { shownPage } from "./shown-page.ts";

/** The words of a picture, text by text. @throws where it is not well-formed */
function wordsOf(svg: string): readonly string[] {
  const words: string[] = [];
  const parser = new SaxesParser({ xmlns: true });
  parser.on("error", (error) => {
    throw error;
  });
  parser.on("opentag", ({ local, uri }) => {
    expect(uri).toBe("http://www.w3.org/2000/svg");
    if (local === "text") words.push("");
  });
  parser.on("text", (text) => {
    if (words.length > 0) words[words.length - 1] += text.trim();
  });
  parser.write(svg).close();
  return words;
}

function lesson(id: string, page: number): Session {
  const found = LESSONS.find((each) => each.id === id);
  if (found === undefined) throw new Error(id);
  const { session, positions } = playLesson(found);
  return goTo(session, positions.at(page) ?? 0);
}

function linkTo({ spec, path, position }: Session): string {
  const moves = movesTo(path, position);
  return `#${formatLink({ servers: spec.servers.length, voters: null, moves, position, seed: null })}`;
}

async function pictureOn(page: Page): Promise<string> {
  const download = page.waitForEvent("download");
  await page.getByLabel("Share or export").selectOption("svg");
  return readFileSync(await (await download).path(), "utf8");
}

describe.skipIf(CHROMIUM === null)(`a moment as a picture${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();
  const pictureOf = async (session: Session) => pictureOn(await chromium.open(linkTo(session)));

  sampled(
    [
      ["replication", 3],
      ["split-vote", 2],
      ["snapshots", -1],
      ["two-leaders", 2],
      ["figure-8-forgotten", -1],
    ],
    ([id]) => id === "replication" || id === "snapshots",
  )("of %s is well-formed and has servers, logs and messages", async (id, page) => {
    const session = lesson(id, page);
    const words = wordsOf(await pictureOf(session));
    const frame = session.path.at(session.position);
    const view = viewOf(frame.state, session.spec.servers, session.spec.names);
    for (const [server, { log, snapshotIndex, commitIndex, lastApplied }] of view.servers) {
      // On the stage, in the table (and there as a vote) and in the diagram.
      expect(words.filter((each) => each === server).length, server).toBeGreaterThanOrEqual(3);
      expect(words).toContain(`${commitIndex}/${lastApplied}`);
      for (const { term, command } of log.slice(snapshotIndex)) {
        expect(words).toContain(`${term} ${command ?? "no-op"}`);
      }
    }
    for (const { message, isHeld } of frame.network.inFlight) {
      if (!isHeld) expect(words.some((each) => each.startsWith(messageLabel(message)))).toBe(true);
    }
    for (const name of session.path.violatedAt(session.position).keys()) {
      expect(words.join(" ").replaceAll(" ", "")).toContain(name);
    }
  });

  test("needs no style sheet, and asks for nothing", async () => {
    const picture = await pictureOf(lesson("figure-8", -1));
    expect(picture).not.toMatch(
      /class=|style=|var\(|href|NaN|undefined|color\(|rgba|foreignObject/,
    );
  });

  test("is the same on a dark page on which messages move", async () => {
    const page = await chromium.open("#n=3&s=T1");
    const light = await pictureOn(page);
    await page.emulateMedia({ colorScheme: "dark", reducedMotion: "no-preference" });
    expect(await pictureOn(page)).toBe(light);
  });

  test("has room for the logs when a phone makes it", async () => {
    const page = await chromium.open(linkTo(lesson("snapshots", -1)), { width: 390, height: 800 });
    const picture = await pictureOn(page);
    const ends = [...picture.matchAll(/<rect x="([\d.]+)" y="[\d.]+" width="([\d.]+)"/g)].map(
      ([, x, width]) => Number(x) + Number(width),
    );
    expect(Math.max(...ends)).toBe(Number(/ width="([\d.]+)"/.exec(picture)?.[1]));
  });

  test("holds whatever a command holds", async () => {
    const odd = `<&"\u0000\ud800>`;
    const choice = { received: null, index: 0, round: 0, slice: null, peer: null, command: null };
    const step = (action: "Timeout" | "BecomeLeader" | "ClientRequest", command: string | null) =>
      ({ kind: "step", choice: { ...choice, server: "s1", action, command } }) as const;
    const session = makeAll(newSession(1), [
      step("Timeout", null),
      step("BecomeLeader", null),
      step("ClientRequest", odd),
    ]);
    if (typeof session === "string") throw new Error(session);
    const implementation = { name: "explorer", version: "1" };
    const events = stepsOf(session.path, 1, 3).map(({ event }) => event);
    const buffer = Buffer.from(
      traceText({ servers: ["s1"], variables: VARIABLES, implementation }, events),
    );
    const page = await chromium.open();
    await page.setInputFiles("input[type=file]", {
      name: "odd.ndjson",
      mimeType: "text/plain",
      buffer,
    });
    await page.getByRole("button", { name: "End", exact: true }).click();
    expect(wordsOf(await pictureOn(page)).join(" ")).toContain('<&"');
  });
});
