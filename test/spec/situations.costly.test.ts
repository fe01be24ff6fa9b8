/** A model that passes says something only about the situations that it reaches. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { sampled, thin } from "../sample.ts";
import { findChecker, TLC_MILLISECONDS } from "./checker.ts";
import { unreached } from "./situations.ts";
import { WITNESSES } from "./witnesses.ts";

const checker = await findChecker();
const passing = readManifest().filter(({ expected }) => expected === "pass");

test("each model that passes names its situations", () => {
  expect(passing.filter(({ reaches }) => reaches === undefined).map(({ name }) => name)).toEqual(
    [],
  );
});

test("the model Complete has every action of CompleteNext", () => {
  const actionsFrom = (start: string, file: string) => {
    const [, text = ""] = readFileSync(specFile(file), "utf8").split(start);
    return new Set(text.match(/\b(Do[A-Z]\w+|ReceiveAny)/g));
  };
  const actions = actionsFrom("CompleteNext ==", "RaftComplete.tla");
  expect(actions).toContain("DoAnswerRead");
  expect(actionsFrom("RandomStep(s) ==", "MCComplete.tla")).toEqual(actions);
});

describe.skipIf(typeof checker === "string")("situations", { timeout: TLC_MILLISECONDS }, () => {
  if (typeof checker === "string") return;

  const witnesses = passing.filter(({ name }) => WITNESSES.some(({ model }) => model === name));
  sampled([...new Set([...witnesses, ...thin(passing, 4)])], ({ name }) =>
    ["Smoke", "Leases"].includes(name),
  )("$name reaches its own", async (model) => {
    const { reaches = [] } = model;
    expect(await unreached(model, reaches, checker)).toEqual([]);
  });

  test("a model of one term commits an entry and replaces none", async () => {
    const small = passing.filter(({ name }) => name === "ForgetNextIndexChoices");
    const found = small.map((model) =>
      unreached(model, ["EntryIsCommitted", "EntryIsReplaced"], checker),
    );
    expect(await Promise.all(found)).toEqual([["EntryIsReplaced"]]);
  });
});
