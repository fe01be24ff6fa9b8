import { join } from "node:path";
import { expect, test } from "vitest";
import { writeFiles } from "./jar-modules.setup.ts";
import { runHere } from "./run-here.ts";

test("a file that is no jar is bad input", async () => {
  const folder = writeFiles();
  await expect(runHere(folder, ["M.cfg", "--library", join(folder, "broken.jar")])).rejects.toThrow(
    "cannot be read as a jar",
  );
});
