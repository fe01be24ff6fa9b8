/** The mapping of a certificate, and that of the header. */
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { Mapping } from "../../../../trace-check/kernel/read/mapping.ts";
import { type Case, handlers, type Run, wire } from "../run.ts";

const state = (fields: Fields) => handlers().shows(1, { role: "Follower", ...fields });
const stating = (run: Run, ...entries: string[]) => run.with({ mapping: new Mapping(entries) });

/** The speller gives this entry for any name that it is asked about. */
function spelling(run: Run, entry: string): Run {
  const spell = () => [entry];
  return run.with({
    mapping: new Mapping([], [], { spellField: spell, spellType: spell, spellRole: spell }),
  });
}

const HIDES = "changes a name of the format";
const manyNames = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, it) => [`x${it}`, 0]));

// biome-ignore format: one case a line
export const MAPPINGS: readonly Case[] = [
  ["a field that the mapping lacks", "does not say what commit in the state is", (ok) => stating(state({ commit: 1 }), ...(ok ? ["state.ignore=commit"] : []))],
  ["a nested field that the mapping lacks", "does not say what hard.commit", (ok) => stating(state({ hard: { term: 0, ...(!ok && { commit: 1 }) } }), "state.currentTerm=hard.term")],
  ["a type that the mapping lacks", "does not say what the type Ping is", (ok) => stating(wire().asks().call(2, { sent: { type: "Ping" } }), ...(ok ? ["Ping=ignore"] : []))],
  ["a name that a spelling hides", HIDES, (ok) => spelling(state({ voted_for: null }), `state.${ok ? "votedFor" : "ignore"}=voted_for`)],
  ["a type that a spelling hides", HIDES, (ok) => spelling(wire().elected().sends({ type: "append_entries_request" }), `append_entries_request=${ok ? "AppendEntriesRequest" : "ignore"}`)],
  ["a leader that a spelling hides", HIDES, (ok) => spelling(state({ role: ok ? "Idle" : "StateLeader" }), `${ok ? "Idle" : "StateLeader"}=Follower`)],
  ["a field of the header that a spelling renames", HIDES, (ok) => spelling(handlers({ seeds: ["n1"] }).shows(1, { role: "Follower" }), `header.${ok ? "ignore" : "voters"}=seeds`)],
  ["a name that the mapping invents", "state.ballot=vote is not a setting", (ok) => spelling(state({ vote: null }), `state.${ok ? "votedFor" : "ballot"}=vote`)],
  ["a value under another name", "currentTerm is 1 in the trace", (ok) => spelling(state({ term: ok ? 0 : 1 }), "state.currentTerm=term")],
  ["a spelling beside the format's own name", "currentTerm is 1 in the trace", (ok) => spelling(state({ currentTerm: ok ? 0 : 1, term: 0 }), "state.currentTerm=term")],
  ["an entry that gives a word for a number", "the setting commitTerm=x gives", (ok) => stating(wire().elected().sends().stores({ x: ok ? 0 : "no" }), "commitTerm=x")],
  ["an entry of the header that the certificate leaves out", "the index in a message is 2", (ok) => wire({ read: ["matchIndex=acked"] }).elected().sends().stores({ matchIndex: undefined, acked: ok ? 1 : 2 })],
  ["a certificate that counts from 1, against the header", "the header's firstIndex", (ok) => wire({ firstIndex: ok ? 1 : 0 }).elected().sends().stores()],
  ["too many unknown names", "more than 1000 unknown names", (ok) => state(manyNames(ok ? 1000 : 1001))],

  ["commands in bytes without a length", "entries.command=data is not a setting", (ok) => spelling(wire().elected().sends({ data: "" }), `AppendEntriesRequest:entries.command=data${ok ? "/size" : ""}`)],
  ["lengths that do not fit the bytes", "does not have the 2 bytes", (ok) => stating(wire().elected().sends({ entries: [{ term: 1, size: 2 }], data: ok ? [7, 8] : [7] }), "entries.command=data/size", "entry.ignore=size")],
  ["a type that is no kind", "Poll=Chat is not a setting", (ok) => spelling(wire().asks().call(2, { sent: { type: "Poll" } }), `Poll=${ok ? "PreVote" : "Chat"}`)],
  ["a false request whose type has the name of a field", "leaderCommit is 1", (ok) => stating(wire().elected().sends({ type: "entries", leaderCommit: ok ? 0 : 1 }), "entries=AppendEntriesRequest")],
  ["a type that depends on the type", "is not a setting", (ok) => spelling(wire().asks({ x: 1 }), `RequestVoteRequest:${ok ? "ignore" : "type"}=x`)],
  ["an entry that gives digits for a flag", "the setting success=x gives", (ok) => stating(wire().elected().sends().stores({ success: undefined, x: ok || "1" }), "success=x")],
  ["an entry that gives a list for a number", "the setting commitTerm=x gives", (ok) => stating(wire().elected().sends().stores({ x: ok ? "0" : [0] }), "commitTerm=x")],
];
