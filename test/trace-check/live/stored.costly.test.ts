/** Each stored handler trace has one verdict, whichever entry point gets it. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstValueOf, sectionsOf } from "../../../trace-check/read/files/sections.ts";
import { isHandlerHeader } from "../../../trace-check/read/handlers/call.ts";
import { ROOT } from "../../architecture/import-graph.ts";
import { checkLive, checkWhole, NO_FAILURE, NO_VERDICT } from "./both-ways.ts";

/** The lines of each section that are JSON. */
async function* readStored() {
  const files = ["docs", "spec", "test"].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((name) => /\.(ndjson|jsonl|log|gz)$/.test(name))
      .map((name) => join(ROOT, folder, name)),
  );
  for (const file of files) {
    if (!isHandlerHeader(await firstValueOf({ file }))) continue;
    for (const { name, header, read } of await sectionsOf({ file })) {
      const lines = [header];
      for await (const batch of read(() => {})) lines.push(...batch);
      yield { name, lines: lines.map(({ value }) => value as object) };
    }
  }
}

test("checkTraces and HandlerChecker agree on all stored handler traces", async () => {
  const verdicts: string[] = [];
  for await (const { name, lines } of readStored()) {
    const whole = await checkWhole(lines);
    verdicts.push(whole);
    expect.soft(checkLive(lines), name).toBe(whole);
    // A simulated run without a stop skips the stages. That must lose no failure.
    if (whole.startsWith("FAILED")) expect.soft(checkLive(lines, true), name).not.toBe(NO_FAILURE);
  }

  expect(verdicts.length).toBeGreaterThan(200);
  for (const kind of [NO_FAILURE, NO_VERDICT, "FAILED"])
    expect(verdicts.filter((it) => it.startsWith(kind)).length, kind).toBeGreaterThan(10);
}, 600_000);
