import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { emptyPage, withTrace } from "../../../src/cli/explore/page-text.ts";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import { parseTrace } from "../../../src/trace/reader.ts";
import { sampled } from "../../sample.ts";
import { CHROMIUM, sharedChromium, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { TRACE_FORMS } from "../../support/trace-forms.ts";
import { shownPage } from "./shown-page.ts";

const SPEC = resolve(import.meta.dirname, "../../../spec");

/** The properties that the page marks as violated. */
async function violated(page: Page): Promise<readonly string[]> {
  const properties = page.locator(".property-button.violated");
  const names = await properties.evaluateAll((all) =>
    all.map((each: { getAttribute(name: string): string | null }) =>
      each.getAttribute("data-property"),
    ),
  );
  return names.map(String).sort();
}

describe.skipIf(CHROMIUM === null)(`the page in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();
  let page: Page;

  test("a step that is picked is taken by the spec and the code alike", async () => {
    page = await chromium.open();
    await page.getByRole("button", { name: "s1 Timeout" }).click();
    await page.getByText("The spec and the code came to the same state").waitFor();
    expect(await page.getByRole("row", { name: /^s1 / }).innerText()).toContain("Candidate");
    await page.getByText("What cannot happen, and why").click();
    const why = page.getByRole("listitem").filter({ hasText: "s1 BecomeLeader" });
    expect(await why.innerText()).toContain(
      "IsMajority(votesGranted[s]) is false: 1 of 3: no majority",
    );
  });

  test("Figure 8 turns red only with its rule forgotten, and names the witness", async () => {
    const last = (id: string) => LESSONS.find((lesson) => lesson.id === id)?.pages.length;
    page = await chromium.open(`#lesson=figure-8&page=${last("figure-8")}`);
    expect(await violated(page)).toEqual([]);
    const forgotten = `#lesson=figure-8-forgotten&page=${last("figure-8-forgotten")}`;
    await chromium.open(forgotten);
    await page.getByText("Figure 8, without the rule").first().waitFor();
    expect(await violated(page)).toContain("StateMachineSafety");
    await page.getByRole("button", { name: /Leader Completeness/ }).click();
    await page.getByText("It is false for").waitFor();
    expect(await page.locator(".witness").innerText()).toContain("s = s5");
  });

  test("a link gives back the same state", async () => {
    page = await chromium.open();
    for (let i = 0; i < 4; i++) await page.keyboard.press("r");
    await page.getByText("step 40 of 40").waitFor();
    const shown = await page.locator(".logs").innerText();
    await page.getByLabel("Share or export").selectOption("link");
    await page.locator(".banner").getByText(/link/).waitFor();
    page = await chromium.openAt(page.url());
    await page.getByText("step 40 of 40").waitFor();
    expect(await page.locator(".logs").innerText()).toBe(shown);
    // The link also has the state of the random generator.
    await page.keyboard.press("r");
    await page.getByText("step 50 of 50").waitFor();
  });

  test("a search finds a violation", async () => {
    page = await chromium.open();
    await page.getByRole("button", { name: "Rules", exact: true }).click();
    await page.getByRole("checkbox", { name: "LogIsUpToDate" }).check();
    await page.getByRole("button", { name: "Find trouble from here" }).click();
    await page.getByText(/(is|are) violated after \d+ steps/).waitFor();
    expect(await violated(page)).not.toEqual([]);
    expect(await page.locator(".forgotten-note").innerText()).toContain("LogIsUpToDate");
  });

  test("a stopped search says so, and none is offered if the rule protects no property", async () => {
    page = await chromium.open();
    await page.getByRole("button", { name: "Rules", exact: true }).click();
    await page.getByRole("checkbox", { name: "ResponseIsOfThisTerm" }).check();
    await page.getByRole("button", { name: "Find trouble from here" }).click();
    await page.getByRole("progressbar", { name: "Search" }).waitFor();
    await page.getByRole("button", { name: "Stop the search" }).click();
    await page.getByText(/The search was stopped after .* TLC has gone deeper/).waitFor();
    await page.getByRole("radio", { name: /The code alone/ }).check();
    await page.getByText("There is nothing to search for where the code alone").waitFor();
    await page.getByRole("checkbox", { name: "MatchIndexAfter" }).check();
    await page.getByText("there is no trouble to find").waitFor();
    expect(await page.getByRole("button", { name: "Find trouble from here" }).count()).toBe(0);
  });

  sampled(["IsAcknowledgement", "VoteIsGranted"], (rule) => rule === "VoteIsGranted")(
    "TLC’s counterexample without %s plays by itself until the property is violated",
    async (rule) => {
      page = await chromium.open();
      await page.getByRole("button", { name: "Rules", exact: true }).click();
      await page.getByRole("checkbox", { name: rule }).check();
      await page.getByRole("button", { name: /counterexample/ }).click();
      expect(await page.locator(".forgotten-note").innerText()).toContain(rule);
      await page.getByRole("button", { name: "Pause" }).waitFor();
      const lost = rule === "VoteIsGranted" ? "ElectionSafety" : "CommittedOnMajority";
      await page.locator(`.property-button.violated[data-property="${lost}"]`).waitFor();
      await page.getByRole("button", { name: "Play", exact: true }).waitFor();
      expect(await page.locator(".position").innerText()).toMatch(/step (\d+) of \1/);
      expect(await page.locator(".forgotten-note").innerText()).toContain(rule);
    },
  );

  test("the counterexample of a model is played by the spec and the code, with its rule forgotten", async () => {
    const name = "ForgetVoteIsFree";
    const text = readFileSync(join(SPEC, "counterexamples", `${name}.ndjson`), "utf8");
    const file = join(chromium.folder, "model.html");
    const trace = { name, ...parseTrace(text, name), forgotten: "VoteIsFree" };
    writeFileSync(file, withTrace(emptyPage(), trace));
    page = await chromium.openAt(`file://${file}`);
    await page.locator(`.property-button.violated[data-property="ElectionSafety"]`).waitFor();
    await page.getByText("The spec and the code came to the same state").waitFor();
    expect(await page.locator(".forgotten-note").innerText()).toContain("VoteIsFree");
  });

  test("where a rule is forgotten, the step says what is done without it", async () => {
    page = await chromium.open("#lesson=figure-8-forgotten&page=3");
    await page.getByRole("button", { name: "Spec and code" }).click();
    await page.getByText("Not here: EntryIsOfThisTerm is forgotten").waitFor();
    await page.getByText("Forgotten: An entry of an earlier term is committed").waitFor();
  });

  test("the files of the servers of one execution open as one trace, and a file that is not a trace does not open", async () => {
    page = await chromium.open();
    const parts = join(SPEC, "examples", "a-file-a-server");
    const files = readdirSync(parts).map((name) => join(parts, name));
    const input = page.locator("input[type=file]");
    await input.setInputFiles(files);
    await page.locator(".banner").getByText("every one a step of the spec").waitFor();
    const examples = ["election.ndjson", "replication.ndjson"];
    await input.setInputFiles(examples.map((name) => join(SPEC, "examples", name)));
    await page.getByText("2 traces: 2 passed").waitFor();
    const buffer = Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0x00, 0xff]);
    await input.setInputFiles({ name: "photo.png", mimeType: "image/png", buffer });
    await page.locator(".questions").getByText("This is no trace.").waitFor();
  });

  test("a malformed trace gets no headline of a pass, and the checker's own cause", async () => {
    page = await chromium.open();
    const input = page.locator("input[type=file]");
    const fileOf = (name: string, text: string) => ({
      name,
      mimeType: "text/plain",
      buffer: Buffer.from(text),
    });
    const good = readFileSync(join(SPEC, "examples", "election.ndjson"), "utf8");
    const cut = good.split("\n").with(8, "junk").join("\n");
    await input.setInputFiles(fileOf("cut.ndjson", cut));
    await page.locator(".banner").getByText("The steps before the error are shown").waitFor();
    expect(await page.locator(".banner").innerText()).toMatch(/^NO VERDICT cut\.ndjson/);
    expect(await page.locator(".property-button").count()).toBe(0);
    const byHandler = readFileSync(join(SPEC, "../docs/examples/votes-twice.ndjson"), "utf8");
    const damaged = fileOf("damaged.ndjson", `${byHandler}junk\njunk\n`);
    await input.setInputFiles([fileOf("good.ndjson", good), damaged]);
    await page.locator(".banner", { hasText: "NO VERDICT damaged.ndjson" }).waitFor();
    expect(await page.locator(".questions").innerText()).toMatch(/damaged\.ndjson:6\s.*JSON/s);
  });

  test("every form that the check reads can be opened", async () => {
    page = await chromium.open();
    const text = readFileSync(join(SPEC, "examples", "crash-and-restart.ndjson"), "utf8");
    const steps = parseTrace(text, "example").events.length;
    for (const [name, save] of Object.entries(TRACE_FORMS)) {
      const file = { name, mimeType: "text/plain", buffer: Buffer.from(save(text)) };
      await page.locator("input[type=file]").setInputFiles(file);
      const banner = page.locator(".banner:not(.note)").filter({ hasText: name });
      expect(await banner.innerText()).toContain(`${steps} steps, every one a step of the spec`);
    }
  });

  test("a folder can be dropped", async () => {
    page = await chromium.open();
    const devTools = await page.context().newCDPSession(page);
    const files = [join(SPEC, "examples", "a-file-a-server")];
    const data = { items: [], files, dragOperationsMask: 1 };
    for (const type of ["dragEnter", "dragOver", "drop"] as const) {
      await devTools.send("Input.dispatchDragEvent", { type, x: 300, y: 300, data });
    }
    await page.locator(".banner").getByText("every one a step of the spec").waitFor();
  });

  test("a moment is saved as a picture that a browser draws, and as a trace that opens", async () => {
    page = await chromium.open("#lesson=figure-8-forgotten&page=7");
    const saved = async (what: string, name: string): Promise<string> => {
      const download = page.waitForEvent("download");
      await page.getByLabel("Share or export").selectOption(what);
      const file = join(chromium.folder, name);
      await (await download).saveAs(file);
      return file;
    };
    const rows = () => page.locator(".logs tbody tr").allInnerTexts();
    const shown = await rows();
    const picture = await saved("svg", "figure-8.svg");
    const trace = await saved("trace", "figure-8.ndjson");
    await page.getByRole("button", { name: "leave the lesson" }).click();
    await page.locator("input[type=file]").setInputFiles(trace);
    await page.locator(".banner").getByText("figure-8.ndjson").waitFor();
    const drawn = await (await sharedChromium()).newPage();
    await drawn.goto(`file://${picture}`);
    const size = await drawn.locator("svg").boundingBox();
    expect(size?.width).toBeGreaterThan(600);
    const cells = drawn.locator("svg text", { hasText: /^1 x$/ });
    expect(await cells.first().isVisible()).toBe(true);
    await drawn.close();
    expect(shown.length).toBe(5);
  });

  test("the keyboard focus moves into a lesson that was opened by keyboard", async () => {
    page = await chromium.open();
    await page.keyboard.press("l");
    await page.getByRole("button", { name: /^A split vote/ }).focus();
    await page.keyboard.press("Enter");
    const focused = page.locator(":focus");
    expect(await focused.innerText()).toBe("A split vote");
    await page.keyboard.press("Tab");
    expect(await focused.innerText()).toBe("leave the lesson");
  });

  test("the last lesson leads to the manual, which is in the page", async () => {
    const last = LESSONS.at(-1);
    page = await chromium.open(`#lesson=${last?.id}&page=${last?.pages.length}`);
    await page.getByRole("link", { name: "Run a cluster" }).press("Enter");
    await page.getByRole("heading", { name: "Run a cluster" }).waitFor();
    expect(await page.locator("main").innerText()).toContain("npx lockstep serve");
  });

  test("faults: a message lost, a server down, a partition drawn by a line", async () => {
    page = await chromium.open("#n=3&s=T1");
    await page.locator('[data-message="s1:1:1"]').click();
    await page.getByRole("button", { name: "Lose it" }).click();
    await page.getByText("This is not an action of the specification").waitFor();
    await page.locator('[data-server="s3"]').click();
    await page.getByRole("button", { name: "Crash s3" }).click();
    const box = await page.locator(".stage").boundingBox();
    if (box === null) throw new Error("there is no stage");
    await page.mouse.move(box.x + 20, box.y + box.height * 0.5);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width - 20, box.y + box.height * 0.5, { steps: 5 });
    await page.mouse.up();
    await page.getByText(/Partition: .*s1/).waitFor();
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("ArrowLeft");
    await page.getByRole("button", { name: "s2 Timeout" }).click();
    await page.getByText(/the branch from step/).click();
    await page.getByText("step 2 of 4").waitFor();
  });

  test("the requests of two timeouts name their terms", async () => {
    page = await chromium.open("#n=3&s=T1.T1");
    const request = page.getByRole("button", { name: "s2 HandleRequestVoteRequest from s1" });
    expect(await request.allInnerTexts()).toEqual([
      expect.stringMatching(/in term 1$/),
      expect.stringMatching(/in term 2$/),
    ]);
    const labels = await page.locator(".stage .message text").allTextContents();
    expect(labels.toSorted()).toEqual(["vote? t1", "vote? t1", "vote? t2", "vote? t2"]);
  });

  test("a partition has only the servers of its cluster", async () => {
    page = await chromium.open("#n=5");
    await page.getByText("Partition the network", { exact: true }).click();
    await page.getByRole("checkbox", { name: "s5" }).check();
    await page.getByLabel("Begin a new cluster").selectOption("3");
    await page.getByRole("checkbox", { name: "s5" }).waitFor({ state: "detached" });
    const split = page.getByRole("button", { name: "Split" });
    expect(await split.isDisabled()).toBe(true);
    await page.getByRole("checkbox", { name: "s1" }).check();
    await split.click();
    expect(await page.getByText("Partition: ").first().innerText()).toBe("Partition: s1 ┃ s2 s3");
  });

  test("is one file, with book, manual and checker, that makes no request", async () => {
    const file = join(chromium.folder, "page.html");
    writeFileSync(file, emptyPage());
    const asked: string[] = [];
    page = await chromium.openAt(`file://${file}`, (url) => asked.push(url));
    await page.getByRole("link", { name: "Watch Raft run" }).click();
    await page.locator(".lesson").waitFor();
    await page.keyboard.press("r");
    await page.getByRole("button", { name: "back to the lesson" }).waitFor();
    expect(asked.filter((url) => !url.startsWith("data:"))).toEqual([`file://${file}`]);
  });
});
