/** Only `src/support/processes/` starts processes, so that none is left behind. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "./import-graph.ts";

/** Types start nothing. The build and the scripts run before any TypeScript can. */
const SOURCES = ["src", "trace-check", "tools"]
  .flatMap((top) =>
    readdirSync(join(ROOT, top), { recursive: true }).map((file) =>
      `${top}/${file}`.replaceAll("\\", "/"),
    ),
  )
  .filter(
    (file) =>
      /\.([cm]?[jt]s|tsx)$/.test(file) &&
      !/^(src\/support\/processes|tools\/(build|scripts))\//.test(file),
  )
  .sort()
  .map((file) => ({
    file,
    text: readFileSync(join(ROOT, file), "utf8").replace(/^import type .*/gm, ""),
  }));

test.for([
  // The simulated kernel replaces Node's function, and starts nothing.
  [/child_process|node:cluster/, ["src/server/simulator/kernel.ts"]],
  // The signal 0 only asks whether a process exists.
  [/taskkill|process\.kill\((?!\)|\w+, 0\))/, []],
  // The guard does not watch the processes of the next two.
  [/startForUser/, ["src/cli/check/open.ts"]],
  [
    /askSystem/,
    [
      "src/cli/lab/user.ts",
      "src/fuzz/targets/adapter/protocol/blocking-pipe.ts",
      "src/server/storage/lock-owner.ts",
      "src/server/transport/descriptors.ts",
    ],
  ],
] as const)("%s is only in %j: use src/support/processes/children.ts", ([pattern, allowed]) => {
  expect(SOURCES.filter(({ text }) => pattern.test(text)).map(({ file }) => file)).toEqual(allowed);
});
