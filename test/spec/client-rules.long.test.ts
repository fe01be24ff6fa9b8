/** The long cases of client-rules.test.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { folderOf, type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { runTlc } from "../../src/tla/model-check/run-tlc.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { TlcPool } from "../../src/tla/setup/tlc-pool.ts";
import { findChecker } from "./checker.ts";
import { CLIENT_RULES } from "./client-rules.ts";

const checker = await findChecker();
const model = readManifest().find(({ name }) => name === "SafeClients") as Model;

describe.skipIf(typeof checker === "string")("TLC", () => {
  if (typeof checker === "string") return;
  const pool = new TlcPool(checker);
  afterAll(() => pool.close());

  test.each(Object.entries(CLIENT_RULES))("shows the harm without %s", (rule, { violated }) =>
    withScratchFolder("lockstep-clients-", async (folder) => {
      const config = join(folder, model.config);
      const text = readFileSync(specFile(model.config), "utf8");
      writeFileSync(config, `${text}CONSTANT ${rule} <- Forgotten${rule}\n`);
      const run = { folder: folderOf(model), model: { ...model, config }, coverage: false };
      expect(await runTlc({ ...checker, ...run, pool, workers: 1 })).toMatchObject({ violated });
    }),
  );
});
