/** What a student reads after a failure. */
import { describe, expect, test } from "vitest";
import { IS_HERE, LONG, labFolders } from "./folders.ts";
import { GLOBAL_DISK } from "./mistakes.ts";

const { lab, folderWith, replay } = labFolders();

describe.runIf(IS_HERE.python)("a failure", LONG, () => {
  test("names a global variable that a restart loses, and its command repeats it", async () => {
    const folder = await folderWith("python", GLOBAL_DISK);
    const { stdout } = await lab("test", folder, "--stage", "restarts");
    expect(stdout).toMatch(/^FAILED .*\(Recovered\w*\)\n.*global variable[\s\S]*^Instead:/m);
    expect((await replay(stdout)).stdout).toMatch(/^FAILED .*\(Recovered/m);
  });
});
