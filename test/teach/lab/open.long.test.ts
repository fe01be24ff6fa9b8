import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { shownPage } from "../explorer/shown-page.ts";
import { replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";
import { SKIPS_COMMANDS } from "./open.edits.ts";

const { cwd, folderWith } = labFolders();

describe.runIf(CHROMIUM !== null && IS_HERE.python)(`--open${WITHOUT_CHROMIUM}`, LONG, () => {
  const chromium = shownPage();

  test.each([true, false])("draws the servers at the failure; hints: %s", async (hasHints) => {
    const text = replaced(solution("raft.py"), ...SKIPS_COMMANDS);
    const folder = await folderWith("python", { "raft.py": text });
    const args = ["lab", "test", folder, "--stage", "replication", "--open"];
    const env = { ...process.env, BROWSER: "no-such-browser", TMPDIR: cwd };
    const { stdout, stderr } = await lockstepAgain(hasHints ? args : [...args, "--no-hints"], {
      cwd,
      env,
    });
    const [, moves] = /It takes (\d+) moves/.exec(stdout) ?? [];
    const page = await chromium.openAt(`file://${/^page +(\S+)/m.exec(stderr)?.[1]}`);
    const panel = (await page.locator(".step").textContent()) ?? "";
    expect(panel).toMatch(new RegExp(`^Move ${moves}deliver .*skipped.*AppliesEveryEntry`));
    expect(panel.includes("Hint:")).toBe(hasHints);
    expect(await page.locator(".stage [data-server=s1]").textContent()).toMatch(/leader/i);
    await page.keyboard.press("ArrowLeft");
    await page.getByText(`Move ${Number(moves) - 1}`, { exact: true }).waitFor();
    expect(await page.getByRole("group", { name: "Failure" }).count()).toBe(0);
  });
});
