/**
 * `record` under each runner of tests. The programs of runners/ have the same tests: one has two
 * clusters, of which the second outlives it, and one fails. One changes the directory, if its
 * language can. One names its two traces itself. Each program runs twice.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { run, withLoggers } from "./folder.ts";

/** By each file of a folder: the servers of its lines. */
export function readFolder(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const listServers = (file: string) =>
    [...readFileSync(join(folder, file), "utf8").matchAll(/"server":"(\w)"/g)].map(([, it]) => it);
  const traces = files.filter((file) => file.endsWith(".ndjson"));
  return Object.fromEntries(traces.map((file) => [file.slice(0, -7), listServers(file).join("")]));
}

interface Runner {
  readonly build?: readonly string[];
  readonly command: string;
  /** The traces of the test with two clusters, and of the one that fails. */
  readonly files: readonly [string, string];
  readonly more?: Readonly<Record<string, string>>;
  /** Rust closes a file when it drops its owner, so its program does not look. */
  readonly closesByItself?: true;
}

/** @returns the folder in which the program has run */
export function expectOwnFiles({
  build = [],
  command,
  files,
  more,
  closesByItself,
}: Runner): string {
  const folder = withLoggers("runners");
  for (const each of build) expect(run(each, folder)).toMatchObject({ status: 0 });
  for (const _ of [1, 2]) {
    const { output } = run(command, folder, { LOCKSTEP_TRACES: "", CARGO_MANIFEST_DIR: folder });
    expect(output).toContain("as planned");
    if (!closesByItself) expect(output).toContain("all closed");
  }
  const [two, fails] = files;
  expect(readFolder(join(folder, "traces"))).toEqual({
    [`${two}`]: "a",
    [`${two}-2`]: "bb",
    [`${two}-3`]: "a",
    [`${two}-4`]: "bb",
    [`${fails}`]: "a",
    [`${fails}-2`]: "a",
    "own/a_name": "a",
    "own/a_name-2": "a",
    calls: "",
    "calls-2": "",
    ...more,
  });
  return folder;
}
