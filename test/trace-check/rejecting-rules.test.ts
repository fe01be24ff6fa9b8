import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import type { TraceChanges, TraceEvent } from "../../src/trace/format.ts";
import { RULES } from "../../src/trace/protocol/index.ts";
import { readTrace } from "../../src/trace/reader.ts";
import { explain } from "../../trace-check/browser.ts";
import { readWords } from "../../trace-check/index.ts";
import { forbidsWhereTrue } from "../../trace-check/report/explain/rules/index.ts";
import { checkLoadedTrace } from "../../trace-check/search/steps/watch.ts";

const spec = (...names: readonly string[]) => join(packageFolder(), "spec", ...names);

describe("a rule in the section why not", () => {
  test("is listed with the result that a removed rule never has", () => {
    const modules = ["ForgottenRules", "ForgottenSnapshotRules", "ForgottenReadRules"];
    const text = modules.map((name) => readFileSync(specFile(`${name}.tla`), "utf8")).join("\n");
    const neverTrue = [...text.matchAll(/^Forgotten(\w+)\([^)]*\) == FALSE$/gm)];
    expect(RULES.filter(forbidsWhereTrue).sort()).toEqual(neverTrue.map(([, rule]) => rule).sort());
  });

  test("is not listed if it allowed what the server did", async () => {
    const trace = await readTrace(spec("examples", "election.ndjson"));
    // The voter of term 1 gives a second vote in it, to a request of term 2.
    const events = [
      election("s1", 1, 1, ["s2", "s3"]),
      vote("s2", 1, "s1:1:1", { currentTerm: 1, votedFor: "s1" }),
      vote("s3", 1, "s1:1:2", { currentTerm: 1, votedFor: "s1" }),
      election("s3", 2, 2, ["s1", "s2"]),
      vote("s2", 2, "s3:2:2", { votedFor: "s3" }),
    ];
    const reported = { name: "two votes", header: trace.header, events };
    const { divergence } = checkLoadedTrace(reported);
    if (divergence === null) throw new Error("no divergence");
    const locationOf = (position: number) => ({ file: "trace.ndjson", line: position + 2 });
    const words = readWords();
    const { because, comesNearest } = explain({ trace: reported, locationOf }, divergence, words);
    expect(divergence.event).toBe(4);
    expect(comesNearest.map(({ rules }) => rules)).toEqual([["TermIsLarger", "VoteIsFree"]]);
    const rules = because.filter(({ meaning }) => meaning !== undefined);
    expect(rules.map(({ name, holds }) => [name, holds])).toEqual([["TermIsLarger", true]]);
  });
});

function election(
  server: string,
  seq: number,
  term: number,
  others: readonly string[],
): TraceEvent {
  const sent = others.map((to, position) => {
    const log = { lastLogIndex: 0, lastLogTerm: 0 };
    const id = `${server}:${seq}:${position + 1}`;
    return { id, type: "RequestVoteRequest" as const, from: server, to, term, ...log };
  });
  const changed = {
    currentTerm: term,
    votedFor: server,
    role: "Candidate" as const,
    votesGranted: [server],
  };
  return { server, seq, action: "Timeout", sent, changed };
}

/** A vote of term 1 for the sender of a request. */
function vote(server: string, seq: number, received: string, changed: TraceChanges): TraceEvent {
  const [to = ""] = received.split(":");
  const id = `${server}:${seq}:1`;
  const message = { id, type: "RequestVoteResponse", from: server, to } as const;
  const sent = [{ ...message, term: 1, voteGranted: true }];
  return { server, seq, action: "HandleRequestVoteRequest", received, sent, changed };
}
