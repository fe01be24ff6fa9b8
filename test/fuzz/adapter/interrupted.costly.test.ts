import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { text } from "node:stream/consumers";
import { expect, test, vi } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { MAIN } from "../../cli/program.ts";
import { buildAdapter } from "./as-program.ts";

const MILLISECONDS = 200_000;

test.skipIf(process.platform === "win32")(
  "an interrupted search prints what it has done, and no verdict",
  { timeout: MILLISECONDS },
  () =>
    withScratchFolder("lockstep-interrupted-", async (cwd) => {
      const exec = buildAdapter(cwd, [], "designsRaft");
      const options = ["--for", "1h", "--workers", "1", "--out", "."];
      const child = spawn(process.execPath, [MAIN, "fuzz", "--exec", exec, ...options], { cwd });
      const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);

      const hasRun = () => expect(readdirSync(cwd)).toContain("seed-2.ndjson");
      await vi.waitFor(hasRun, MILLISECONDS).finally(() => child.kill("SIGINT"));
      const [stdout, stderr, [exitCode]] = await ended;
      expect([exitCode, stdout]).toEqual([130, ""]);
      expect(stderr).toMatch(/So far, \d+ runs ended in \d+ s\. This is no verdict\./);
      expect(stderr).toMatch(/\d+ committed entr.*\nfaults .*\ndone +command \d+\/\d+/s);
    }),
);
