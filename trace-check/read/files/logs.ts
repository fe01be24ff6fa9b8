/** Finds the lines of a trace in a program's log, where the decoder has found no header. */

import { FormatError } from "../../../src/trace/error.ts";
import { isObject } from "../../kernel/read/json.ts";
import { cutSuffix, findObjectStart } from "./framing.ts";
import { linesOf } from "./lines.ts";
import type { Source } from "./source.ts";
import { NeedsUnpacking, TraceOfEtcd } from "./traces.ts";

/** The format's name in a header, also inside a quoted string. */
export const HEADER_TEXT = /format\\*"\s*:\s*\\*"lockstep-raft-(wire|handlers|trace)\\*"/;

/** It keeps the header and the lines of a trace, in any format. */
export const TRACE_FILTER = `grep -hiE 'lockstep-raft-|"(sent|received|applied|restarted|state|action|asked|answered)" *:'`;

/**
 * The JSON object of a line, which may follow a prefix. Null if it has none.
 *
 * @param mayHaveSuffix false where text behind it shows a quote, as in source code
 */
export function parseRecord(
  text: string,
  { mayHaveSuffix = true } = {},
): Readonly<Record<string, unknown>> | null {
  const start = findObjectStart(text);
  if (start < 0) return null;
  try {
    return JSON.parse(((mayHaveSuffix && cutSuffix(text)) || text).slice(start));
  } catch {
    return null;
  }
}

/** Whether it is a line in the format's own names. `"state":"leader"` is not enough. */
export function isTraceLine(value: unknown): boolean {
  if (!isObject(value)) return false;
  const fields = Object.fromEntries(
    Object.entries(value).map(([key, it]) => [key.toLowerCase(), it]),
  );
  const { server, nid, sent, received, applied, state, restarted, action, seq } = fields;
  const hasContent = [sent, received, applied, state].flat().some(isObject);
  const isStep = typeof action === "string" && typeof seq === "number";
  return (server ?? nid) !== undefined && (hasContent || isStep || restarted === true);
}

/** A program's own records may come first. Behind those, a field `nid` alone is not enough. */
export function isEventOfEtcd(record: unknown, { isFirst = false } = {}): boolean {
  const event = isObject(record) ? (record.event ?? record) : undefined;
  return isObject(event) && "nid" in event && (isFirst || isTraceLine(event));
}

/**
 * Call it for a file that does not begin with a header.
 *
 * @throws NeedsUnpacking if a header is inside a field, or follows other records
 * @throws TraceFormatError if the file has events of etcd's raft
 */
export async function requireNoHiddenHeader(source: Source): Promise<void> {
  let followsRecords = false;
  for await (const lines of linesOf(source)) {
    for (const { text, line } of lines) {
      const record = parseRecord(text);
      if (HEADER_TEXT.test(text)) {
        const parts = describeWrapping(text, record) ?? (followsRecords ? OTHER_RECORDS : null);
        if (parts === null) return;
        throw new NeedsUnpacking({ file: source.file, line }, parts);
      }
      if (isEventOfEtcd(record, { isFirst: !followsRecords })) {
        const problem = "this is a trace of etcd's raft";
        const fault = new FormatError("", problem, "Add the option --from etcd-raft");
        throw new TraceOfEtcd(source.file, line, fault);
      }
      // Then the file is a later part of a trace, and the decoder asks for the first.
      if (isTraceLine(record)) return;
      followsRecords ||= record !== null;
    }
  }
}

const OTHER_RECORDS = {
  problem: "other records of the log come before this header",
  remedy: "Filter them out, or write the trace to a file of its own",
  filter: TRACE_FILTER,
};

function describeWrapping(text: string, record: unknown) {
  const inField = (field: string, filter: string) => ({
    problem: `the trace is inside the field ${field} of a log`,
    remedy: "Unpack that field, or write the trace to a file of its own",
    filter,
  });
  if (record === null) {
    const key = /(\w+)="[^"]*\{\s*\\"/.exec(text)?.[1];
    return key === undefined
      ? null
      : inField(
          key,
          String.raw`jq -Rr 'capture("\\b${key}=(?<v>\"(\\\\.|[^\"])*\")").v | fromjson | select(contains("{"))'`,
        );
  }

  const path: string[] = [];
  let value: unknown = record;
  while (isObject(value) && !String(value.format).startsWith("lockstep-raft-")) {
    const found = Object.entries(value).find(([, it]) => HEADER_TEXT.test(JSON.stringify(it)));
    // The name becomes a part of a shell command.
    if (found === undefined || !/^[\w@.-]+$/.test(found[0])) return null;
    path.push(found[0]);
    value = found[1];
  }
  if (path.length === 0) return null;

  const field = path.join(".");
  const selector = path.map((key) => (/^[a-z_]\w*$/i.test(key) ? `.${key}` : `."${key}"`)).join("");
  if (typeof value !== "string") return inField(field, `jq -c '${selector} | objects'`);
  // Docker splits a long line into several records, and only the last one has the line's end.
  if (value.endsWith("\n"))
    return inField(
      field,
      `jq -nr '[inputs${selector}] | add | split("\\n")[] | select(contains("{"))'`,
    );
  return inField(field, `jq -r '${selector} | strings | select(contains("{"))'`);
}
