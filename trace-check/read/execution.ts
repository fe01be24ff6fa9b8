/** One run of one Raft group, as the survey and the checks get it. */
import { fieldsOf } from "./files/fields.ts";
import type { Section } from "./files/sections.ts";
import { executionName } from "./handlers/groups.ts";
import { isWireHeader, readWireHeader, type WireHeader } from "./wire/format.ts";

/** A mapping can rename the fields of the header too. So each mapping gives an execution of its own. */
export interface Execution {
  readonly format: "handler" | "wire" | "etcd-raft";
  /** What reports call it. */
  readonly name: string;
  /** That of its first file, with the defaults. The check of the rules compares it with the others. */
  readonly header: WireHeader;
  /** Its canonical lines, by file. */
  readonly sections: readonly Section[];
}

/** A file of etcd's raft has no header. Only its lines name the servers. */
const NO_HEADER = { servers: [] };

/** Finds the format of canonical sections, and parses their header. */
export function openExecution(sections: readonly Section[]): Execution {
  const [first] = sections;
  if (first === undefined) throw new RangeError("a trace has no section");

  const { value } = first.header;
  const format = findFormat(value);
  const header = readWireHeader(format === "etcd-raft" ? NO_HEADER : value);
  return { format, name: executionName(first, header), header, sections };
}

function findFormat(firstLine: unknown): Execution["format"] {
  if (fieldsOf(firstLine).format === undefined) return "etcd-raft";
  return isWireHeader(firstLine) ? "wire" : "handler";
}
