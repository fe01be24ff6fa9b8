/** The long cases of page-work.costly.test.ts. */
import { once } from "node:events";
import { readdirSync, renameSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { BrowserContext, BrowserContextOptions, Locator } from "playwright-core";
import { afterEach, describe, expect, onTestFinished } from "vitest";
import { emptyPage } from "../../../src/cli/explore/page-text.ts";
import { siteOf } from "../../../src/cli/explore/site.ts";
import { EXERCISES } from "../../../src/teach/exercises/exercises.ts";
import { tasksOf } from "../../../src/teach/explorer/page/book/work/tasks.ts";
import { workAddress } from "../../../src/teach/explorer/page/book/work/work-link.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { ANSWERS, FILES, PAGES_WITH_MODELS } from "../../docs/book/book.ts";
import { consoleBlocks } from "../../docs/documents.ts";
import { thin } from "../../sample.ts";
import {
  accessibilityFaults,
  CHROMIUM,
  faultsOf,
  sharedChromium,
  WITHOUT_CHROMIUM,
} from "../../support/browser.ts";
import { test } from "../../temporary.ts";
import { OTHER_ANSWERS } from "../exercises/answers.ts";
import { benchOf, check, press, write } from "./bench-actions.ts";
import { PAGE_URL } from "./shown-page.ts";

const SCREENS = {
  laptop: { viewport: { width: 1280, height: 720 } },
  phone: { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true },
} as const;

const WITH_MODELS = PAGES_WITH_MODELS.filter((file) =>
  FILES[file]?.includes("$ npx lockstep model"),
);

const textIn = async (bench: Locator) => {
  await bench.scrollIntoViewIfNeeded();
  return await bench.getByRole("textbox").innerText();
};

describe.skipIf(CHROMIUM === null)(`a new reader without a network${WITHOUT_CHROMIUM}`, () => {
  let context: BrowserContext | undefined;
  let faults: readonly string[] = [];

  async function visit(url: string, options: BrowserContextOptions = SCREENS.laptop) {
    context = await (await sharedChromium()).newContext({ offline: true, ...options });
    context.setDefaultTimeout(250_000);
    const page = await context.newPage();
    faults = faultsOf(page);
    await page.goto(url);
    return page;
  }

  afterEach(async () => {
    await context?.close();
    expect(faults).toEqual([]);
  });

  describe.each(["laptop", "phone"] as const)("on a %s", (screen) => {
    test.each(thin(EXERCISES, 3))(
      "fails and solves exercise $id",
      async ({ id, chapter, kind }) => {
        const page = await visit(`${PAGE_URL}#book=${chapter}`, SCREENS[screen]);
        const bench = benchOf(page, `Exercise ${id}`);
        const answer = (text: string) =>
          kind === "choice"
            ? bench.getByRole("radio", { name: text, exact: true }).check()
            : write(bench, text);
        const right = ANSWERS.find(({ exercise }) => exercise === id)?.answer ?? "";
        const wrong = OTHER_ANSWERS[id]?.wrong[0]?.[0] ?? "";
        const start = kind === "definition" ? `${(await textIn(bench)).split("==")[0]}== ` : "";
        await answer(start + wrong);
        expect(await check(bench)).toBe("wrong");
        const width = await page.evaluate(() => document.documentElement.scrollWidth);
        expect(width).toBe(SCREENS[screen].viewport.width);
        await answer(right);
        expect(await check(bench)).toBe("right");
      },
    );
  });

  test.each(thin(WITH_MODELS, 3))(
    "gets the book's verdict for each model of %s",
    async (chapter) => {
      const page = await visit(`${PAGE_URL}#book=${chapter}`);
      for (const { command, output } of consoleBlocks(FILES[chapter] ?? "")) {
        if (!command.startsWith("npx lockstep model")) continue;
        const bench = page
          .locator(".runnable")
          .filter({ hasText: `${command}\n` })
          .first();
        const printed = output.find((line) => /^[✓✗]/.test(line)) ?? "";
        const holds = printed.includes("every property holds");
        expect(await check(bench), command).toBe(holds ? "holds" : "violated");
        const [, fact = "Deadlock"] =
          (holds ? /([\d,]+ distinct)/ : /(\w+ is violated)/).exec(printed) ?? [];
        expect(await bench.locator(".result").innerText(), command).toContain(fact);
        expect(await bench.locator(".state").count()).toBe(holds ? 0 : 1);
      }
    },
  );

  test.each(["laptop", "phone"] as const)(
    "removes fairness on a %s, and sees the loop of split votes",
    async (screen) => {
      const page = await visit(`${PAGE_URL}#book=03-terms.md`, SCREENS[screen]);
      const bench = benchOf(page, "Rounds.tla with Rounds.cfg");
      const given = FILES["specs/Rounds.tla"] ?? "";
      const readDrawing = () => bench.getByRole("img").getAttribute("aria-label");
      expect(await check(bench)).toBe("holds");
      await press(bench, "Edit");
      await write(bench, given.replace("/\\ WF_vars(Next)", ""));
      expect(await check(bench)).toBe("violated");
      expect(await bench.innerText()).toContain("It stays in state 1 for ever");
      await write(bench, given.replace("/\\ RandomTimeouts", ""));
      expect(await check(bench)).toBe("violated");
      expect(await bench.innerText()).toContain("NextTerm leads back to state 1");
      expect((await readDrawing())?.match(/candidate/g)).toHaveLength(3);
      expect(await accessibilityFaults(page)).toEqual([]);
      await press(bench, "Next state");
      expect(await bench.locator(".step-title").innerText()).toMatch(/State 1 of 4\s+NextTerm/);
      expect((await readDrawing())?.match(/follower/g)).toHaveLength(3);
      await press(bench, "Show all");
      expect(await bench.locator(".in-loop").count()).toBe(4);
    },
  );

  test("edits an excerpt in place, and finds the work again", async () => {
    const page = await visit(`${PAGE_URL}#book=01-copies.md`);
    await press(page, "Edit here");
    const bench = page.locator(".excerpt .workbench");
    expect(await check(bench)).toBe("violated");
    await bench.getByRole("slider").fill("2");
    expect(await bench.getByRole("img").getAttribute("aria-label")).toContain("s2, copy none");
    expect(await accessibilityFaults(page)).toEqual([]);
    await press(bench, "Copies.cfg");
    await write(bench, FILES["specs/OneValue.cfg"] ?? "");
    await bench.getByText("You have changed the text since this check").waitFor();
    await page.reload();
    const command = benchOf(page, "Copies.tla with Copies.cfg");
    await command.getByText("You have changed Copies.cfg").waitFor();
    expect(await check(command)).toBe("holds");
    await press(command, "Edit");
    await press(command, "Copies.cfg (changed)");
    await press(command, "Restore the book’s text");
    expect(await check(command)).toBe("violated");
  });

  test("sees the progress of a large model, stops it, and checks again", async () => {
    const page = await visit(`${PAGE_URL}#book=specs/Terms.cfg`);
    const bench = page.locator(".workbench");
    const given = FILES["specs/Terms.cfg"] ?? "";
    await write(bench, given.replace("s3}", "s3, s4, s5, s6}"));
    await press(bench, "Check");
    await bench.getByText(/[\d,]+ states so far/).waitFor();
    await press(bench, "Stop");
    await bench.getByText("it has no verdict").waitFor();
    await expect.poll(() => page.workers().length, { timeout: 60_000 }).toBe(0);
    await write(bench, given);
    expect(await check(bench)).toBe("holds");
  });

  test("gets a link's work as text, and keeps the saved work until asked", async () => {
    const page = await visit(`${PAGE_URL}#book=specs/Exercise1.tla`);
    const bench = page.locator(".workbench");
    const carried = 'MayAccept == "<b id=carried>é</b></script>"';
    await write(bench, carried);
    await page.evaluate(() => Object.defineProperty(navigator, "clipboard", { value: null }));
    await press(bench, "Copy a link");
    const link = /file:\S+/.exec(await bench.locator(".link-note").innerText())?.[0] ?? "";
    await write(bench, "MayAccept == FALSE");
    const textAt = async (url: string) => {
      await page.goto(url);
      await page.reload();
      return await textIn(bench);
    };
    expect(await textAt(link)).toBe(carried);
    expect(await bench.locator(".result").getAttribute("data-result")).toBe("none");
    expect(await check(bench)).not.toBe("right");
    expect(await page.locator("#carried").count()).toBe(0);
    await write(bench, "MayAccept == TRUE");
    expect(await textAt(`${PAGE_URL}#book=specs/Exercise1.tla`)).toBe("MayAccept == FALSE");
    await textAt(link);
    await press(page, "Replace my work with it");
    expect(await textAt(`${PAGE_URL}#book=specs/Exercise1.tla`)).toBe(carried);
    await page.goto(link.slice(0, -9));
    await page.getByRole("heading", { name: "This link cannot be read" }).waitFor();
  });

  test("gets a warning if the browser stores nothing, and can still work", async () => {
    const [task] = tasksOf(FILES);
    const page = await visit(PAGE_URL + (task ? workAddress(task, {}) : ""));
    await page.evaluate(() => {
      Storage.prototype.setItem = () => {
        throw new Error("full");
      };
    });
    await press(page, "Keep it as my work");
    await page.getByText("This browser does not store your work").waitFor();
    expect(await check(page.locator(".workbench"))).toBe("violated");
  });

  test("loads each part of a site only when it is needed, and says if one is missing", async ({
    folder,
  }) => {
    expect((await lockstepAgain(["explore", "--out", folder])).exitCode).toBe(0);
    expect(readdirSync(folder)).toContain("lockstep-part-checker.js");
    const page = await visit(pathToFileURL(join(folder, "index.html")).href);
    const loaded = () =>
      page.evaluate(() =>
        [...document.scripts].flatMap(({ src }) => /-(\w+)\.js/.exec(src)?.[1] ?? []),
      );
    await page.locator(".failure").waitFor();
    expect(await loaded()).toEqual([]);
    await page.getByRole("link", { name: "Start with chapter 1" }).click();
    const bench = benchOf(page, "Copies.tla with Copies.cfg");
    await bench.waitFor();
    expect(await loaded()).toEqual(["book"]);
    renameSync(join(folder, "lockstep-part-checker.js"), join(folder, "away"));
    expect(await check(bench)).toBe("unfinished");
    expect(await bench.innerText()).toMatch(/lockstep-part-checker\.js\S* could not be loaded/);
    renameSync(join(folder, "away"), join(folder, "lockstep-part-checker.js"));
    expect(await check(bench)).toBe("violated");
    expect(await loaded()).not.toContain("editor");
    faults = faults.filter((fault) => !/lockstep-part-checker|ERR_FILE_NOT_FOUND/.test(fault));
  });

  test("finds lockstep.mjs on the lab's page of a site, but not in a single page", async ({
    folder,
  }) => {
    await lockstepAgain(["explore", "--out", folder]);
    const page = await visit(`${pathToFileURL(join(folder, "index.html"))}#manual=docs/teach.md`);
    const link = page.getByRole("link", { name: "Download lockstep.mjs" });
    expect(readdirSync(folder)).toContain(await link.getAttribute("href"));
    expect(await link.getAttribute("download")).toBe("lockstep.mjs");
    await page.goto(`${PAGE_URL}#manual=docs/teach.md`);
    await page.locator(".book h1").waitFor();
    expect(await link.count()).toBe(0);
  });

  test("opens a web server's site again after the server is gone", async () => {
    const { index, parts } = siteOf(emptyPage());
    const server = createServer(({ url = "" }, response) => {
      const part = parts.get(url.slice(1).replace(/\?.*/, ""));
      const type = part === undefined ? "text/html" : "text/javascript";
      response.writeHead(200, { "content-type": type, "cache-control": "no-store" });
      response.end(part ?? index);
    });
    const stop = () => server.close().closeAllConnections();
    onTestFinished(stop);
    await once(server.listen(0, "127.0.0.1"), "listening");
    const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const page = await visit(`${site}#book=01-copies.md`, { offline: false });
    expect(await check(benchOf(page, "Copies.tla with Copies.cfg"))).toBe("violated");
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => true));
    stop();
    await page.reload();
    const bench = benchOf(page, "Exercise 1b");
    await write(bench, "MayAccept == FALSE");
    expect(await check(bench)).toBe("wrong");
    await page.getByRole("link", { name: "Manual" }).click();
    await page.getByRole("heading", { name: "The Lockstep manual" }).waitFor();
  });
});
