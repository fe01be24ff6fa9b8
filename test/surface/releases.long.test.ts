/** The tests of the surface that need git's history. */
import { execSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { hasHistory, RELEASES } from "../docs/released/release.ts";
import { compareSurfaces } from "./compare.ts";
import { readStored, withCommit } from "./releases.ts";
import { expectToWork, USES } from "./stored-uses.ts";
import { readSurface } from "./surface.ts";

const listUses = (version: string) =>
  USES.filter(({ covers }) => covers.some((it) => it.version === version));

describe.runIf(hasHistory)("with the releases", { timeout: 900_000 }, () => {
  test("the stored surface is what its commit has", async () => {
    expect(readStored().surface).toEqual(await withCommit(`${RELEASES.at(-1)?.[1]}`, readSurface));
  });

  test("the comparison names what 0.11.0 broke", async () => {
    const before = await withCommit("c1faeb9", readSurface);
    const differences = compareSurfaces(before, await withCommit("21febd0", readSurface));
    expect(differences.map(({ subject }) => subject)).toEqual(
      expect.arrayContaining([
        "schema handler-trace #/server",
        "type lockstep-raft startServer",
        "module MCFirst",
        "schema handler-trace #/header/firstIndex",
      ]),
    );
  });

  test.each(RELEASES.filter(([version]) => listUses(version).length > 0))(
    "the uses of %s work with it",
    (version, commit) =>
      withCommit(commit, async (cwd) => {
        execSync("npm ci --no-audit --prefer-offline", { cwd, stdio: "pipe" });
        for (const { file } of listUses(version)) await expectToWork(file, cwd);
      }),
  );
});
