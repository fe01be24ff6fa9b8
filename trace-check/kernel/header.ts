/** The cluster of an execution, as its headers describe it. */

import type { Reading } from "./certificate.ts";
import type { Ignored } from "./interpreter.ts";
import { canonical, type Fields, flag, list, nameOf, natural } from "./json.ts";
import type { Reader } from "./reader.ts";
import { need, reject } from "./verdict.ts";

/** The lines of one group that follow one header. */
export interface Section {
  readonly file: string;
  readonly headerLine: number;
  /** Empty in a file of etcd's raft, which has no header. */
  readonly header: Fields;
  readonly ignored?: readonly Ignored[] | undefined;
}

export interface Header {
  readonly format: "wire" | "handlers" | "etcd";
  /** The servers are the numbers from 1 to `size`. */
  readonly size: number;
  /** How many of them the header lists. */
  readonly listed: number;
  readonly voters: readonly number[];
  readonly witnesses: readonly number[];
  /** Whether a server uses the configuration that it has applied, and not its latest one. */
  readonly goesByApplied: boolean;
  /** 0 for a majority. */
  readonly commitQuorum: number;
  /** How many entries the servers of a wire trace begin with, if the header has that. */
  readonly startIndex: number | undefined;
  /** Whether the voters may change by an entry that is not logged. */
  readonly votersChange: boolean;
}

/** Reads the headers, which must all be equal, and gives the servers their numbers. */
export function readHeader(
  execution: readonly Section[],
  certificate: Reading,
  reader: Reader,
): Header {
  const all = execution.map(({ header }) => reader.fields("header", header));
  const first = all[0] ?? reject("the trace has no lines");
  const listed = list(first.servers, "servers");
  for (const name of [...listed, ...list(certificate.otherServers, "otherServers")].map(nameOf)) {
    need(!reader.servers.has(name), `the server ${name} is listed twice`);
    reader.addServer(name);
  }
  const shared = all.map(({ server, execution, group, replay, allow, ...others }) =>
    canonical(others),
  );
  need(new Set(shared).size === 1, "the headers of the execution differ");
  // No step confirms a setting. A read needs evidence whatever `reads` is, `execution` only joins
  // the files, and the other settings decide which steps the spec allows.
  for (const { format, version, servers, server, startIndex, ...settings } of all)
    reader.leaveUnread("settings in the header", settings);

  const format = formatOf(first, certificate);
  const servers = (value: unknown, name: string) =>
    list(value, name).map((it) => reader.server(it));
  const isEtcd = format === "etcd";
  return {
    format,
    size: reader.servers.size,
    listed: listed.length,
    voters: servers(isEtcd ? certificate.voters : (first.voters ?? listed), "voters"),
    witnesses: servers(first.witnesses, "witnesses"),
    goesByApplied: isEtcd || flag(first.goesByApplied, "goesByApplied") === true,
    commitQuorum: natural(first.commitQuorum ?? 0, "commitQuorum"),
    startIndex: reader.position(first.startIndex, "startIndex"),
    votersChange: format === "wire" && flag(first.votersChange, "votersChange") === true,
  };
}

function formatOf({ format, version }: Fields, { isWire }: Reading): Header["format"] {
  if (format === undefined) return "etcd";
  need(nameOf(version) === "1", "the kernel reads only version 1 of the format");
  if (format === "lockstep-raft-wire") return "wire";
  need(format === "lockstep-raft-handlers", "the kernel reads only wire traces and handler traces");
  return isWire === true ? "wire" : "handlers";
}
