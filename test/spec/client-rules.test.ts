/** Without any one rule of SafeClients, TLC finds a client that gets a wrong answer. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { folderOf, type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { runTlc } from "../../src/tla/model-check/run-tlc.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { TlcPool } from "../../src/tla/setup/tlc-pool.ts";
import { nightly } from "../nightly.ts";
import { findChecker } from "./checker.ts";
import { CLIENT_RULES } from "./client-rules.ts";

const checker = await findChecker();
const model = readManifest().find(({ name }) => name === "SafeClients") as Model;

test("each rule of SafeClients can be forgotten", () => {
  const sections = readFileSync(specFile("SafeClients.tla"), "utf8").split(/^-{70,}$/m);
  const rules = sections.find((text) => text.includes("(* The rules."))?.match(/^\w+(?=\()/gm);
  const composed = ["Evidence", "Confirmers"];
  expect(rules?.filter((rule) => !composed.includes(rule))).toEqual(Object.keys(CLIENT_RULES));
  const forgotten = readFileSync(specFile("ForgottenClientRules.tla"), "utf8");
  expect(forgotten.match(/(?<=^Forgotten)\w+/gm)).toEqual(Object.keys(CLIENT_RULES));
});

describe.skipIf(typeof checker === "string")("TLC", () => {
  if (typeof checker === "string") return;
  const pool = new TlcPool(checker);
  afterAll(() => pool.close());

  // `npm test` has the same rules in traces, by both engines: test/trace-check/clients.
  nightly.each(Object.entries(CLIENT_RULES))("shows the harm without %s", (rule, { violated }) =>
    withScratchFolder("lockstep-clients-", async (folder) => {
      const config = join(folder, model.config);
      const text = readFileSync(specFile(model.config), "utf8");
      writeFileSync(config, `${text}CONSTANT ${rule} <- Forgotten${rule}\n`);
      const run = { folder: folderOf(model), model: { ...model, config }, coverage: false };
      expect(await runTlc({ ...checker, ...run, pool, workers: 1 })).toMatchObject({ violated });
    }),
  );
});
