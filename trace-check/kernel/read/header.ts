/** The cluster of an execution, as its headers describe it. */

import type { Reading } from "../certificate.ts";
import { need, reject } from "../verdict.ts";
import { type DecodedHeader, HANDLER_FORMAT, WIRE_FORMAT } from "./decode-header.ts";
import type { Store } from "./decode-stored.ts";
import type { Ignored } from "./interpreter.ts";
import { canonical, type Fields, list, nameOf } from "./json.ts";
import type { Reader } from "./reader.ts";

/** The lines of one group that follow one header. */
export interface Section {
  readonly file: string;
  readonly headerLine: number;
  /** Empty in a file of etcd's raft, which has no header. */
  readonly header: Partial<DecodedHeader> & Fields;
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
  /** Whether the cluster may have run before the first line. */
  readonly lateStart: boolean;
  /** Whether the voters may change by an entry that is not logged. */
  readonly votersChange: boolean;
  /** The kinds of writes that its lines log. Undefined if they log none. */
  readonly stores?: readonly Store[] | undefined;
}

/** Reads the headers, which must all be equal, and gives the servers their numbers. */
export function readHeader(
  execution: readonly Section[],
  certificate: Reading,
  reader: Reader,
): Header {
  const all = execution.map(({ header }) => header);
  const first = all[0] ?? reject("the trace has no lines");
  const listed = first.servers ?? [];
  for (const name of [...listed, ...list(certificate.otherServers, "otherServers")].map(nameOf)) {
    need(!reader.servers.has(name), `the server ${name} is listed twice`);
    reader.addServer(name);
  }
  reader.declare(first.firstIndex);
  reader.readsWrites = first.format === WIRE_FORMAT && first.stores !== undefined;
  const shared = all.map(({ server, execution, group, replay, allow, ...others }) =>
    canonical(others),
  );
  need(new Set(shared).size === 1, "the headers of the execution differ");
  // No step confirms a setting. A read needs evidence whatever `reads` is, `execution` only joins
  // the files, and the other settings decide which steps the spec allows.
  for (const { format, version, servers, server, ...others } of all) {
    const { firstIndex, startIndex, lateStart, ...settings } = others;
    reader.leaveUnread("settings in the header", settings);
  }

  const isEtcd = first.format === undefined;
  const isWire = first.format === WIRE_FORMAT;
  need(
    isEtcd || isWire || first.format === HANDLER_FORMAT,
    "the kernel reads only wire traces and handler traces",
  );
  const format = isEtcd ? "etcd" : isWire || certificate.isWire === true ? "wire" : "handlers";
  return {
    format,
    size: reader.servers.size,
    listed: listed.length,
    voters: reader.serverSet(isEtcd ? certificate.voters : (first.voters ?? listed)),
    witnesses: reader.serverSet(first.witnesses),
    goesByApplied: isEtcd || first.goesByApplied === true,
    commitQuorum: first.commitQuorum ?? 0,
    startIndex: reader.position(first.startIndex),
    lateStart: first.lateStart === true,
    votersChange: format === "wire" && first.votersChange === true,
    stores: isWire ? first.stores : undefined,
  };
}
