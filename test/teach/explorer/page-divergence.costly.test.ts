import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { shownPage } from "./shown-page.ts";

const SPEC = resolve(import.meta.dirname, "../../../spec");

describe.skipIf(CHROMIUM === null)(
  `a divergence on the page in Chromium${WITHOUT_CHROMIUM}`,
  () => {
    const chromium = shownPage();
    let page: Page;

    test("if a step is not enabled in the code, the page says why, and marks none of its variables", async () => {
      page = await chromium.open();
      const input = page.locator("input[type=file]").first();
      await input.setInputFiles(join(SPEC, "counterexamples", "ForgetTakesCommands.ndjson"));
      await page.getByText("Here the spec and the code differ").waitFor();
      const changes = page.locator(".changes");
      expect(await changes.innerText()).toMatch(/The code made no step: .*leader/);
      expect(await changes.innerText()).not.toContain("✗");
    });

    test("a diverging trace opens at its divergence, and a valid one at its beginning", async () => {
      page = await chromium.open();
      const valid = join(SPEC, "examples", "election.ndjson");
      const wrong = join(chromium.folder, "wrong.ndjson");
      const text = readFileSync(valid, "utf8");
      writeFileSync(wrong, text.replace('"voteGranted":true', '"voteGranted":false'));
      const input = page.locator("input[type=file]");
      await input.setInputFiles(wrong);
      await page.getByText("Here the spec and the code differ").waitFor();
      expect(await page.locator(".divergence").innerText()).toContain("sent");
      await page.getByText("The servers and their logs are shown as they were before").waitFor();
      expect(await page.locator(".why-not .reason").first().innerText()).toBe(
        "sent: The RequestVoteResponse to s1 has voteGranted true by the spec, false in the trace.",
      );
      expect(await page.locator(".position").innerText()).toMatch(/step (\d+) of \1/);
      await input.setInputFiles(valid);
      await page.locator(".banner").getByText("every one a step of the spec").waitFor();
      await input.setInputFiles(join(SPEC, "data/rules.json"));
      await page.locator(".banner", { hasText: "NO VERDICT rules.json" }).waitFor();
    });

    test("with a rule forgotten by the code alone, spec and code diverge", async () => {
      page = await chromium.open("#n=3&s=c-VoteIsFree.T1.T2");
      await page.getByRole("button", { name: "s2 HandleRequestVoteRequest from s1" }).click();
      await page.getByText("Here the spec and the code differ").waitFor();
      expect(await page.locator(".divergence").innerText()).toContain("VoteIsFree ✗ false");
    });

    test("a divergence has the text report's explanation above its table, and only the rule that forbids it is red", async () => {
      for (const viewport of [
        { width: 1300, height: 900 },
        { width: 390, height: 844 },
      ]) {
        page = await chromium.open("", viewport);
        const file = join(SPEC, "counterexamples", "ForgetEntriesAgree.ndjson");
        await page.locator("input[type=file]").first().setInputFiles(file);
        await page.getByText("Here the spec and the code differ").waitFor();
        const explanation = page.locator(".why-not");
        expect(await explanation.locator("dt").allInnerTexts()).toEqual([
          "why not",
          "instead",
          "perhaps",
        ]);
        const [where, table] = await Promise.all(
          [explanation, page.locator(".divergence table")].map((each) => each.boundingBox()),
        );
        expect((where?.y ?? 0) + (where?.height ?? 0)).toBeLessThanOrEqual(table?.y ?? 0);
        const fact = await explanation.locator(".fact").first().boundingBox();
        const rule = await explanation.locator(".reason").first().boundingBox();
        expect(fact?.x).toBeGreaterThan(rule?.x ?? 0);
        const answers = page.locator(".divergence .said");
        expect((await answers.allInnerTexts()).join()).toContain("TermIsStale → false");
        expect(await answers.locator(".against").allInnerTexts()).toEqual(["✗ true"]);
        expect(await page.locator(".rules-asked .true, .rules-asked .false").count()).toBe(0);
        const differs = await page.locator(".logs .differs").boundingBox();
        const logs = await page.locator(".logs").boundingBox();
        expect((differs?.x ?? 0) + (differs?.width ?? 0)).toBeLessThanOrEqual(
          (logs?.x ?? 0) + (logs?.width ?? 0),
        );
      }
    });

    test("a null vote is shown as nobody, as in the text report", async () => {
      page = await chromium.open();
      const wrong = join(chromium.folder, "nobody.ndjson");
      const text = readFileSync(join(SPEC, "examples", "election.ndjson"), "utf8");
      const changed = text.replace(
        /("action":"HandleRequestVoteRequest".*)"votedFor":"s\d",?/,
        "$1",
      );
      writeFileSync(wrong, changed.replace(/,}/, "}"));
      await page.locator("input[type=file]").setInputFiles(wrong);
      await page.getByText("Here the spec and the code differ").waitFor();
      const row = page.locator(".divergence tr", {
        has: page.getByText("votedFor", { exact: true }),
      });
      expect(await row.innerText()).toMatch(/nobody/);
    });
  },
);
