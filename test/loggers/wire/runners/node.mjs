// Tests of node:test. runners.costly.test.ts describes them.
import { throws } from "node:assert";
import { readdirSync, readlinkSync } from "node:fs";
import { before, describe, test } from "node:test";
import { RaftTrace, WireTrace } from "./raft-trace.mjs";

const record = (test, server) => {
  const trace = WireTrace.record([server], { test });
  trace.restarted(server);
  return trace;
};

let outliving;
test("two clusters", (t) => {
  record(t, "a");
  outliving = record(t, "b");
});

test("fails", (t) => {
  process.chdir("rafttrace");
  record(t, "a");
  throw new Error("as planned");
});

test("names its traces", (t) => {
  throws(() => WireTrace.recordAs(["a"]), /needs a name/);
  WireTrace.recordAs("/own/a name", ["a"], { test: t }).restarted("a");
  RaftTrace.recordAs("calls", ["a"]).close();
});

test("has closed", () => {
  outliving.restarted("b");
  const open = process.platform === "linux" ? readdirSync("/proc/self/fd") : [];
  const isTrace = (number) => {
    try {
      return readlinkSync(`/proc/self/fd/${number}`).endsWith(".ndjson");
    } catch {
      return false;
    }
  };
  if (!open.some(isTrace)) console.log("all closed");
});

describe("suite", () => {
  let shared;
  before((suite) => {
    shared = record(suite, "a");
  });
  test("shares its cluster", () => shared.restarted("b"));
});
