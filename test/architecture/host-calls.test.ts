/** The monitor of the host's contract sees only the calls that go through core-calls.ts. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { HOST_CALLS } from "../../src/prove/code-proof/host-contract.ts";
import { calls } from "../../src/server/host/core-calls.ts";
import { REQUIRES } from "../../src/server/simulator/contract/arguments.ts";
import { filesOfServer, ROOT } from "./import-graph.ts";

test("the server imports the functions that change its core in one file", () => {
  const importers = filesOfServer().filter((file) => {
    const text = readFileSync(join(ROOT, file), "utf8");
    const imports = [...text.matchAll(/import \{([^}]*)\} from "[./]*\/core\//g)];
    const names = imports.flatMap(([, list = ""]) => list.match(/\w+/g) ?? []);
    return names.some((name) => Object.hasOwn(HOST_CALLS, name));
  });
  expect(importers).toEqual(["src/server/host/core-calls.ts"]);
});

test("the contract allows each of them, and the monitor knows each of their @requires", () => {
  expect(Object.keys(HOST_CALLS)).toEqual(expect.arrayContaining(Object.keys(calls)));
  const required = Object.keys(calls)
    .filter((name) => name !== "createServer" && name !== "restart")
    .flatMap((name) => HOST_CALLS[name] ?? [])
    .filter((tag) => tag.startsWith("@requires"));
  expect(Object.keys(REQUIRES).sort()).toEqual(required.sort());
});
