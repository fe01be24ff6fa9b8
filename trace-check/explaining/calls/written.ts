/** Calls as JSON again, in the format's own spelling. */
import {
  type Call,
  HANDLER_FORMAT,
  HANDLER_VERSION,
  type HandlerHeader,
  type LoggedMessage,
} from "../../handlers/call.ts";
import { entryJson } from "../../safety/commands.ts";

/** An object whose fields are JSON already; those without a value are left out. */
function objectJson(
  plain: object,
  json: Readonly<Record<string, string | null | undefined>>,
): string {
  const ofMap = (_: string, value: unknown) =>
    value instanceof Map ? Object.fromEntries(value) : value;
  const own = Object.entries(plain).map(([name, value]) => [name, JSON.stringify(value, ofMap)]);
  const fields = [...own, ...Object.entries(json)].filter(([, text]) => text);
  return `{${fields.map(([name, text]) => `"${name}":${text}`)}}`;
}

function messageJson({ entries, ...fields }: LoggedMessage): string {
  return objectJson(fields, { entries: entries && `[${entries.map(entryJson)}]` });
}

export function messageData(message: LoggedMessage): Record<string, unknown> {
  return JSON.parse(messageJson(message));
}

function callJson(call: Call): string {
  const { server, isRestart, isInitial, received, sent, state, applied, file, line } = call;
  const { log, ...variables } = state;
  return objectJson(
    { server, restarted: isRestart || undefined, initial: isInitial || undefined },
    {
      received: received && messageJson(received),
      sent: sent.length === 0 ? null : `[${sent.map(messageJson)}]`,
      applied: applied && `[${applied.map(({ json }) => json)}]`,
      state: objectJson(variables, { log: log && `[${log.from},[${log.entries.map(entryJson)}]]` }),
      note: JSON.stringify(`${file}:${line}`),
    },
  );
}

/** A file with these calls. The note of each line names the line that it came from. */
export function callsText(
  { servers, voters, goesByApplied, commitQuorum }: HandlerHeader,
  calls: readonly Call[],
): string {
  const header = {
    format: HANDLER_FORMAT,
    version: HANDLER_VERSION,
    servers,
    voters,
    goesByApplied,
    commitQuorum,
  };
  return [JSON.stringify(header), ...calls.map(callJson), ""].join("\n");
}
