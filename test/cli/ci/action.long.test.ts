/** The long cases of action.costly.test.ts. */
import { cpSync, existsSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../program.ts";
import {
  blockWith,
  failingCheck,
  inRepository,
  newRun,
  repository,
  runAction,
  shell,
} from "./action.setup.ts";
import { Job } from "./runner.ts";

describe.skipIf(process.platform === "win32")("in a repository", () => {
  beforeAll(async () => {
    mkdirSync(inRepository(".git"), { recursive: true });
    const setUp = blockWith("mkdir").replaceAll("/path/to/lockstep", `"${ROOT}"`);
    expect(await shell(setUp)).toMatchObject({ exitCode: 0 });
    cpSync(join(ROOT, "docs/examples/votes-twice.ndjson"), inRepository("sub/traces/bad.ndjson"));
    cpSync(join(ROOT, "spec/examples/election.ndjson"), inRepository("traces/good.ndjson"));
  });

  test("a file outside the working directory is kept, and the summary says where", async () => {
    const step = failingCheck({ options: "--minimise --out ../short" });
    const { artifact, summary } = await runAction(step);
    expect(summary).toContain("`../short/sub-traces-bad.ndjson` as `saved/sub-traces-bad.ndjson`");
    expect(existsSync(join(artifact, "saved", "sub-traces-bad.ndjson"))).toBe(true);
  });

  test("each job of a matrix keeps its artifact, also if a name is taken", async () => {
    const run = newRun();
    const nameOf = async (index: number) =>
      basename((await new Job(repository, run, index).run(failingCheck())).artifact);
    expect(await nameOf(0)).toBe("lockstep-raft-0");
    expect(await nameOf(1)).toBe("lockstep-raft-1");
    expect(await nameOf(0)).toMatch(/^lockstep-raft-0-[0-9a-f]{8}$/);
  });
});
