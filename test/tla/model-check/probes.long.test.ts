/** The long cases of probes.costly.test.ts. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { HOLDS, model, probe } from "./probes.setup.ts";

test("--library names a jar with modules", () =>
  withScratchFolder("lockstep-library-", async (folder) => {
    const jar = join(folder, "library.jar");
    execFileSync("jar", ["cf", jar, "-C", probe("library"), "."]);
    expect(await model(probe("NeedsProofs.cfg"), "--engine", "both", "--library", jar)).toMatch(
      HOLDS,
    );
  }));
