/** Writes calls back to JSON, in the format's own spelling. */
import { HANDLER_FORMAT } from "../kernel/read/decode-header.ts";
import type { Answered, Asked, Call, LoggedMessage, OtherMessage } from "../read/handlers/call.ts";
import { entryJson } from "../read/handlers/entries.ts";
import type { Cluster } from "../search/safe-raft/cluster.ts";

/**
 * Writes an object from plain values and from values that are JSON already.
 *
 * @param plain a field that is undefined is left out. Null is written, as `votedFor` needs it.
 * @param json a field that is undefined or null is left out
 */
function objectJson(plain: object, json: Record<string, string | null | undefined>): string {
  const mapToObject = (_: string, it: unknown) => (it instanceof Map ? Object.fromEntries(it) : it);
  const own = Object.entries(plain).map(([name, value]) => [
    name,
    JSON.stringify(value, mapToObject),
  ]);
  const fields = [...own, ...Object.entries(json)].filter(([, text]) => text);
  return `{${fields.map(([name, text]) => `"${name}":${text}`)}}`;
}

function messageJson({ entries, ...fields }: LoggedMessage): string {
  return objectJson(fields, { entries: entries && `[${entries.map(entryJson)}]` });
}

/** A message as plain data, with the fields that a line of a trace would have. */
export function messageData(message: LoggedMessage): Record<string, unknown> {
  return JSON.parse(messageJson(message));
}

function otherJson({ type, from, to, id, commit, commitTerm }: OtherMessage): string {
  return JSON.stringify({ type, from, to, id, commit, commitTerm });
}

function askedJson({ id, command }: Asked): string {
  return objectJson({ id, read: command === null || undefined }, { command });
}

function answeredJson({ id, index }: Answered): string {
  return JSON.stringify(index === null ? { id, refused: true } : { id, index });
}

/**
 * One line of a handler trace. Commands are JSON already, and are copied, so that large integers
 * stay exact.
 */
function callJson(call: Call): string {
  const { server, isRestart, isInitial, received, sent, state, applied, file, line } = call;
  const allSent = [...sent.map(messageJson), ...(call.otherSent ?? []).map(otherJson)];
  const { log, ...variables } = state;
  return objectJson(
    { server, restarted: isRestart || undefined, initial: isInitial || undefined },
    {
      received: received
        ? messageJson(received)
        : call.otherReceived && otherJson(call.otherReceived),
      sent: allSent.length === 0 ? null : `[${allSent}]`,
      applied: applied && `[${applied.map(({ json }) => json)}]`,
      asked: call.asked && `[${call.asked.map(askedJson)}]`,
      answered: call.answered && `[${call.answered.map(answeredJson)}]`,
      state: objectJson(variables, { log: log && `[${log.from},[${log.entries.map(entryJson)}]]` }),
      note: JSON.stringify(`${file}:${line}`),
    },
  );
}

/** A file with these calls. The note of each line names the line that it came from. */
export function callsText({ header, servers }: Cluster, calls: readonly Call[]): string {
  const { voters, witnesses, goesByApplied, commitQuorum } = header;
  const allow = header.allow?.length ? [...new Set(header.allow)] : undefined;
  const first = {
    format: HANDLER_FORMAT,
    version: 1,
    servers: servers.map(({ name }) => name),
  };
  const reads = header.reads === "lease" ? "lease" : undefined;
  const headerLine = JSON.stringify({
    ...first,
    firstIndex: 1,
    allow,
    voters,
    witnesses,
    goesByApplied,
    commitQuorum,
    reads,
  });
  return [headerLine, ...calls.map(callJson), ""].join("\n");
}
