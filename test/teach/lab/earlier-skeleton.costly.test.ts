import { join } from "node:path";
import { expect, test } from "vitest";
import { labFolders } from "./folders.ts";

const { lab } = labFolders();

test("grading an earlier release's skeleton without settings warns of the edition", async () => {
  const args = [join(import.meta.dirname, "b549071"), "--one", "--runs=1", "--stage-timeout=1"];
  expect(await lab("grade", ...args)).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/graded by edition 3.*--settings/),
  });
});
