import { describe, expect, test } from "vitest";
import { ACTIONS as TRACED_ACTIONS, VARIABLES } from "../../../src/trace/format.ts";
import {
  ACTION,
  ACTION_WORDS,
  ACTIONS,
  EVENT_FIELDS,
  LOGGED_VARIABLES,
  MESSAGE,
  MESSAGE_WORDS,
  MESSAGES,
  messageToPeer,
  RULES,
} from "../../../src/trace/protocol/index.ts";
import { readRules } from "../../spec/rule-names.ts";

describe("the vocabulary has what the spec defines", () => {
  test("the actions of the spec, with what they read through the operators that they use", () => {
    expect([...ACTIONS]).toEqual([...TRACED_ACTIONS]);
    expect([...LOGGED_VARIABLES]).toEqual([...VARIABLES]);
    // Logs end where a snapshot's forms of the actions say so, and reads where those of reads do.
    expect(ACTION.Restart.writes).toContain("snapshotIndex");
    expect(ACTION.Restart.reads).toEqual(["currentTerm", "votedFor", "log", "snapshotIndex"]);
    expect(ACTION.SendAppendEntries.reads).toContain("snapshotIndex");
    expect(ACTION.Timeout.writes).toContain("reads");
    // The round that allows the answer.
    expect(ACTION.AnswerRead.reads).toContain("confirmedRound");
    expect(ACTION.Apply).toMatchObject({ writes: ["lastApplied"], rules: ["MayApply"] });
  });

  test("every rule that rules.json describes, in the spec's order", () => {
    expect([...RULES]).toEqual(readRules().map(({ name }) => name));
    const asked = new Set(ACTIONS.flatMap((action) => ACTION[action].rules));
    expect(RULES.filter((rule) => !asked.has(rule))).toEqual([]);
  });

  test("a handler of each message, named as the message", () => {
    for (const type of MESSAGES) {
      expect(MESSAGE[type].handler).toBe(`Handle${type}`);
      expect(ACTION[MESSAGE[type].handler].receives).toBe(type);
      expect(EVENT_FIELDS[MESSAGE[type].handler]).toEqual({ received: "id" });
    }
  });

  test("the event fields of the actions' parameters", () => {
    expect(messageToPeer("SendAppendEntries")).toBe("AppendEntriesRequest");
    expect(messageToPeer("SendInstallSnapshot")).toBe("InstallSnapshotRequest");
    expect(messageToPeer("Timeout")).toBe(null);
    expect(EVENT_FIELDS.ClientRequest).toEqual({ command: "command" });
    expect(EVENT_FIELDS.AnswerRead).toEqual({ index: "natural", round: "positive" });
    expect(EVENT_FIELDS.ReadRequest).toEqual(EVENT_FIELDS.AnswerRead);
  });
});

describe("the short codes are unique", () => {
  test("of actions, in the URL of a picture", () => {
    const marks = Object.values(ACTION_WORDS).map(({ mark }) => mark);
    expect(new Set(marks).size).toBe(ACTIONS.length);
  });

  test("of messages, on a connection, which servers of different releases must share", () => {
    const tags = Object.entries(MESSAGE_WORDS).map(([type, { tag }]) => `${tag} ${type}`);
    expect(new Set(tags.map((each) => each.split(" ")[0])).size).toBe(MESSAGES.length);
    expect(tags.slice(0, 7)).toEqual([
      "1 RequestVoteRequest",
      "2 RequestVoteResponse",
      "3 AppendEntriesRequest",
      "4 AppendEntriesResponse",
      "5 InstallSnapshotRequest",
      "6 ConfirmLeadershipRequest",
      "7 ConfirmLeadershipResponse",
    ]);
  });
});
