/** Files, JSON, headers and numberings. */
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { ACK, APPEND, type Case, FROM_ONE, fileOf, handlers, type Run, wire } from "../run.ts";

const FOLLOWER = { role: "Follower" };

const idle = (header: Fields = {}) => handlers(header).shows(1, FOLLOWER);
const withText = (text: string) => idle().line(text);
const writes = (stores: string[], stored: Fields) => wire({ stores }).elected().call(1, { stored });
const numbered = (count: number) => Array.from({ length: count }, (_, number) => `x${number}`);

/** Each of two lines gets a file of its own. */
function inTwoFiles(run: Run, secondHeader: Fields = {}): Run {
  const header = { ...run.header, execution: "run" };
  return run.storedAs(({ lines: [first, second] }) => [
    fileOf("a", [header, first]),
    fileOf("b", [{ ...header, ...secondHeader }, "", second]),
  ]);
}

/**
 * n1 shows an entry with the command 1 in a request, and again in its log. The texts replace the 1.
 */
function showsTwice(first: string, second: string): Run {
  const entry = { term: 1, command: 1 };
  const run = handlers().elected();
  run.sends({ entries: [entry] }).shows(1, { log: [entry] });
  const [sent, log] = run.lines.splice(-2).map((line) => JSON.stringify(line));
  return run
    .write(`${sent}`.replace('"command":1', `"command":${first}`))
    .write(`${log}`.replace('"command":1', `"command":${second}`));
}

/** A file whose line has this byte in a string. */
function withByte(byte: number): Run {
  return handlers()
    .call(1, { state: FOLLOWER, note: "@" })
    .storedAs(({ files }) =>
      files.map(({ name, bytes }) => ({ name, bytes: bytes.map((it) => (it === 64 ? byte : it)) })),
    );
}

// biome-ignore format: one case a line
export const FILES: readonly Case[] = [
  ["a file without lines", "the trace has no lines", (ok) => (ok ? idle() : handlers())],
  ["a byte that is not UTF-8", "not UTF-8", (ok) => withByte(ok ? 65 : 0xff)],
  ["a line that is cut in the middle of the file", "the line is not JSON", (ok) => withText(`{"server":"n2"${ok ? "}" : ""}`)],
  ["a repeated field", "field is there twice", (ok) => withText(`{"server":"n2","state":{"${ok ? "x" : "currentTerm"}":7,"currentTerm":0}}`)],
  ["a repeated field beside a colon in a string", "field is there twice", (ok) => withText(`{"server":"n2","a":":","${ok ? "b" : "a"}":":"}`)],
  ["a repeated field with a tab before its colon", "field is there twice", (ok) => withText(`{"server":"n2","a"\t:1,"${ok ? "b" : "a"}":2}`)],
  ["two integers that are one double", "entry 1 differs", (ok) => showsTwice("9007199254740993", ok ? "9007199254740993" : "9007199254740992")],
  ["two numbers beyond a double", "entry 1 differs", (ok) => showsTwice("1e400", ok ? "1e400" : "2e400")],
  ["zero and minus zero", "entry 1 differs", (ok) => showsTwice("0", ok ? "0" : "-0")],
  ["a string that looks like the mark of a number", "entry 1 differs", (ok) => showsTwice("1e400", ok ? "1e400" : '"\\u0000#1e400"')],
  ["a number and its digits", "entry 1 differs", (ok) => showsTwice("1", ok ? "1" : '"1"')],
  ["objects, whose order of keys does not matter", "entry 1 differs", (ok) => showsTwice('{"a":1,"b":2}', `{"b":2,"a":${ok ? 1 : 2}}`)],
  ["a fraction for an index", "commitIndex: 0.5 is not an integer", (ok) => handlers().committed().shows(1, { commitIndex: ok ? 1 : 0.5 })],
  ["a number for a list", "asked: 1 is not an array", (ok) => idle().call(2, { asked: ok ? [] : 1 })],
  ["a string for a flag", "is neither true nor false", (ok) => idle().call(2, { restarted: ok || "true" })],
  ["a -1 that the certificate does not shift", "is not a natural number", (ok) => idle().shows(2, { commitIndex: ok ? 0 : -1 })],
  ["a fraction in a move", "is not a natural number", (ok) => idle().take(["RaiseTerm", 2, ok ? 1 : 0.5])],
  ["a number for the further servers", "is not a list", (ok) => idle().with({ otherServers: ok ? [] : (1 as never) })],
  ["a string for preVote", "preVote is neither true nor false", (ok) => wire().asks({ preVote: ok ? false : "no" })],
  ["null for an entry", "log[0]: null is not an object", (ok) => idle().shows(2, { log: ok ? [] : [null] })],
  ["lists that are nested too deeply", "nested more than", (ok) => withText(`{"server":"n2","note":${"[".repeat(ok ? 9 : 200)}${"]".repeat(ok ? 9 : 200)}}`)],
  ["a number for a state", "state: 1 is not an object", (ok) => idle().call(2, { state: ok ? {} : 1 })],
  ["a write with an unknown field", "a write has no such field", (ok) => writes(["term"], ok ? { term: 0 } : { trem: 0 })],
  ["a write that the header does not declare", 'lacks "term"', (ok) => writes([ok ? "term" : "vote"], { term: 0 })],
  ["a write of entries without their index", "the field is missing", (ok) => writes(["entries"], { terms: [1], first: ok ? 1 : undefined })],
  ["a line of an unknown server", "n4 is not a server", (ok) => idle().call(ok ? 3 : 4, {})],
  ["a vote for an unknown server", "is not a server of the cluster", (ok) => idle().shows(2, { votedFor: ok ? "n3" : "n4" })],

  ["a server that is listed twice", "a server is listed twice", (ok) => idle(ok ? {} : { servers: ["n1", "n2", "n2", "n3"] })],
  ["a further server that the header has", "the server n2 is listed twice", (ok) => idle().with({ otherServers: ok ? [] : ["n2"] })],
  ["a name without a letter or digit", "is not the name of a server", (ok) => wire().asks().line({ server: ok ? "n3" : "*" })],
  ["an object for an id", "an object is not an id", (ok) => idle().call(2, { asked: [{ id: ok ? 1 : {}, read: true }] })],
  ["no voters", "the list is empty", (ok) => idle({ voters: ok ? ["n1"] : [] })],
  ["a commit quorum above the voters", "there are only 3 voters", (ok) => idle({ commitQuorum: ok ? 3 : 4 })],
  ["too many servers", "more than 1000 servers", (ok) => idle().with({ otherServers: numbered(ok ? 0 : 998) })],
  ["another version", "this reads version 1", (ok) => idle({ version: ok ? 1 : 2 })],
  ["another format", "only wire traces and handler traces", (ok) => idle(ok ? {} : { format: "lockstep-raft-other" })],
  ["a commit quorum of the header that is not reached", "does not enable Commit", (ok) => handlers({ commitQuorum: ok ? 2 : 3 }).committed()],
  ["two headers that differ", "the headers of the execution differ", (ok) => inTwoFiles(idle().call(2, {}), ok ? {} : { voters: ["n2"] })],
  ["a server in two files", "a server has lines in two files", (ok) => inTwoFiles(idle().call(ok ? 2 : 1, {}))],

  ["a shift that no line shows", "no line counts from 0", (ok) => handlers().shows(1, { ...FOLLOWER, ...(ok && { commitIndex: -1 }) }).with({ numbering: { ...FROM_ONE, progress: 1 } })],
  ["an acknowledgement without an id that no heartbeat explains", "no step sends this message", (ok) => (ok ? wire().elected().call(1, { sent: { ...APPEND, entries: [] } }, ["SendEntries", 1, 2, 0, 0, 0]) : wire().elected().sends()).receives(2, { sent: { ...ACK, matchIndex: undefined } }).matching({ sent: [0] })],
  ["a command again after an initial state", "goes back to entry 0", (ok) => handlers().begins({ server: "n1", initial: true, state: { currentTerm: 1, log: APPEND.entries, lastApplied: ok ? 0 : 1, commitIndex: 1 } }).from({ currentTerm: [1, 0, 0], log: [[[1, 1]], [], []], commitIndex: [1, 0, 0], committed: [[1, 1]], firstTerm: 2 }).shows(2, FOLLOWER).call(1, { applied: ["a"] }).matching({ applied: [1] })],
  ["an unknown numbering", "an unknown numbering", (ok) => handlers().committed().shows(1, { log: [ok ? 0 : 3, APPEND.entries] }).with({ numbering: { ...FROM_ONE, logFrom: ok ? 1 : -2 } })],
  ["uncounted entries in falling order", "not in rising order", (ok) => wire().asks().with({ numbering: { ...FROM_ONE, uncounted: ok ? [1, 2] : [2, 1] } })],
  ["a state in a wire trace", "a wire trace has no states", (ok) => wire().asks().call(2, ok ? {} : { state: FOLLOWER })],

  ["an empty object, and then a number", "entry 1 differs", (ok) => showsTwice("{}", ok ? "{}" : "1")],
  ["a number, and then an empty object", "entry 1 differs", (ok) => showsTwice(ok ? "{}" : "1", "{}")],
  ["null under two keys", "entry 1 differs", (ok) => showsTwice('{"a":null}', `{"${ok ? "a" : "b"}":null}`)],
  ["a string for a shift", "an unknown numbering", (ok) => idle().with({ numbering: { ...FROM_ONE, logFrom: ok ? 1 : ("1" as never) } })],
  ["an entry that is uncounted twice", "not in rising order", (ok) => wire().asks().with({ numbering: { ...FROM_ONE, uncounted: [1, ok ? 2 : 1] } })],
];
