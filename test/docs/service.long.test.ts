/** The service file of the manual, as systemd reads it. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { has } from "../loggers/wire/folder.ts";
import { ROOT } from "./documents.ts";

test.skipIf(!has("systemd-analyze"))("systemd accepts the service file without a warning", () => {
  const file = join(ROOT, "docs/examples/lockstep.service");
  const { status, stderr } = spawnSync("systemd-analyze", ["verify", file], { encoding: "utf8" });
  // It also reads the machine's own units, and a misspelled setting is only a warning.
  const warnings = stderr.split("\n").filter((line) => line.includes("lockstep.service"));
  expect({ status, warnings }).toEqual({ status: 0, warnings: [] });
});
