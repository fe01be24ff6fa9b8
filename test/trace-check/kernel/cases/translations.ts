/** The table of translations, the header's corrections, and fields that seem to be missing. */
import type { Translation } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/json.ts";
import { shapeOf } from "../../../../trace-check/kernel/translate.ts";
import { ACK, APPEND, type Case, type Run, wire } from "../run.ts";

type Row = Partial<Translation>;

/** The certificate gets one row, for messages with the fields of this one. */
function withRow(run: Run, message: Fields, row: Row): Run {
  const shape = shapeOf(JSON.parse(JSON.stringify(message)));
  return run.with({ translations: [{ shape, type: `${message.type}`, fields: {}, ...row }] });
}

const sent = (read: readonly string[] = []) => wire({ read }).elected().sends();

/** n2 acknowledges an entry. These fields replace those of its reply, and this row reads it. */
const acknowledges = (changes: Fields, row: Row, read?: readonly string[]) =>
  withRow(sent(read).stores(changes), { ...ACK, ...changes }, row);

/** n2 sends a reply that no step explains, so it must be read as a rejection. */
const rejects = (run: Run, changes: Fields) => run.call(2, { sent: { ...ACK, ...changes } });

/** n1 sends a heartbeat with these fields in place of leaderCommit. It has committed nothing. */
function beats(run: Run, fields: Fields): Run {
  const heartbeat = { ...APPEND, entries: [], leaderCommit: undefined, ...fields };
  return run.call(1, { sent: heartbeat }, ["SendEntries", 1, 2, 0, 0, 0]);
}

const NO_FLAG = { success: undefined };
const NESTED = { matchIndex: undefined, result: { matchIndex: 1 } };
const WITH_WORD = { ...NO_FLAG, status: "ok" };
const WITH_FAILED = { ...NO_FLAG, failed: false };
const NOT_FAILED = { fields: { success: "!failed" } };
const DONE = { type: "Done" };

// biome-ignore format: one case a line
export const TRANSLATIONS: readonly Case[] = [
  ["a constant that the header lacks", "the header needs it", (ok) => acknowledges(NO_FLAG, { fields: { success: "true" } }, ok ? ["success=true"] : [])],
  ["a negated field that no message has", "the header needs it", (ok) => acknowledges(ok ? WITH_FAILED : NO_FLAG, NOT_FAILED)],
  ["a row for an unknown field", "ballot is not a name of the format", (ok) => acknowledges({ x: 1 }, { fields: { [ok ? "commitTerm" : "ballot"]: "x" } })],
  ["a row that selects a message by its term", "uses a name of the format", (ok) => acknowledges({ x: 1 }, { tags: [ok ? "x=1" : "term=1"] })],

  ["a word that no message has", "no message has the word", (ok) => ok ? acknowledges(WITH_WORD, { fields: { success: "status=ok" } }) : withRow(rejects(sent(), WITH_WORD), { ...ACK, ...WITH_WORD }, { fields: { success: "status=okk" } })],
  ["a nested matchIndex that is not read", "If result.matchIndex is that field", (ok) => acknowledges(NESTED, ok ? { fields: { matchIndex: "result.matchIndex" } } : {})],
  ["a second name for leaderCommit", "If decided is that field", (ok) => beats(sent(), { decided: ok ? 0 : 1 })],
  ["a commit that its correction displaces", "lacks decided, and has leaderCommit", (ok) => withRow(beats(sent(["leaderCommit=decided"]), { entries: undefined, leaderCommit: ok ? 0 : 1 }), { ...APPEND, entries: undefined }, { fields: { leaderCommit: "decided" } })],
  ["an unknown field that never stands beside leaderCommit", "If round is that field", (ok) => beats(wire().elected().sends(ok ? { round: 1 } : {}), { round: 2 })],
  ["a second name for success", "If ok is that field", (ok) => rejects(sent().stores(), { ...NO_FLAG, ok: !ok })],

  ["a field of the header's corrections that the table leaves out", "does not apply success=!failed", (ok) => ok ? acknowledges(WITH_FAILED, NOT_FAILED, ["success=!failed"]) : rejects(sent(["success=!failed"]), WITH_FAILED)],
  ["a type of the header's corrections that the table leaves out", "does not apply Done=", (ok) => ok ? acknowledges(DONE, { type: ACK.type }, [`Done=${ACK.type}`]) : rejects(sent([`Done=${ACK.type}`]), DONE)],
];
