import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findCopy } from "../../../src/fuzz/targets/core/oracles/copies.ts";
import { packageFolder } from "../../../src/support/environment.ts";

const FOLDER = "src/fuzz/targets/core/oracles";
const read = (path: string) => readFileSync(join(packageFolder(), path), "utf8");

test("a property has a copy exactly if an oracle and the trace spec both check it", () => {
  const spec = read("spec/traces/TraceRaft.tla");
  const checked = readdirSync(join(packageFolder(), FOLDER)).flatMap((name) => {
    const file = `${FOLDER}/${name}`;
    const found = [...read(file).matchAll(/(?:fail\(\s*|property: )"(\w+)"/g)];
    return found.map(([, property = ""]) => ({ property, file }));
  });

  expect(checked.length).toBeGreaterThan(25);
  for (const { property, file } of checked)
    expect(findCopy(property), property).toBe(spec.includes(`<<"${property}"`) ? file : null);
});
