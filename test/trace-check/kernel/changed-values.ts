/** Changes one value of a certified trace, and gives the kernel the old certificate. */

import type { Certificate } from "../../../trace-check/kernel/certificate.ts";
import { canonical, countValues } from "../../../trace-check/kernel/read/json.ts";
import { Mapping } from "../../../trace-check/kernel/read/mapping.ts";
import { Reader } from "../../../trace-check/kernel/read/reader.ts";
import { findExecutions, verify } from "../../../trace-check/run/verify-files.ts";
import type { Line, Random } from "../damage/correct-runs.ts";
import { fileOf, toSource } from "./run.ts";
import { traceOf } from "./traces.ts";
import { outcomeOf, REAL } from "./whole-path.ts";

/** A number, string, boolean or null of a line. */
interface Leaf {
  readonly line: number;
  readonly path: readonly string[];
  readonly value: unknown;
}

function leavesOf(value: unknown, line = 0, path: readonly string[] = []): readonly Leaf[] {
  if (typeof value !== "object" || value === null)
    return value === undefined ? [] : [{ line, path, value }];
  return Object.entries(value).flatMap(([key, item]) => leavesOf(item, line, [...path, key]));
}

function replaced(object: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const copy = Array.isArray(object) ? [...object] : { ...(object as object) };
  Reflect.set(copy, key, replaced(Reflect.get(copy, key), rest, value));
  return copy;
}

/** How often the kernel has left each value unread. Undefined if it rejects the certificate. */
async function unreadIn(lines: readonly unknown[], certificate: Certificate) {
  const [execution, other] = await findExecutions([toSource(fileOf("trace", lines))]).catch(
    () => [],
  );
  if (execution === undefined || other !== undefined) return undefined;
  // The verdict has only counts. So this listens to what the kernel counts.
  const { leaveUnread } = Reader.prototype;
  const unread = new Map<string, number>();
  let total = 0;
  Reader.prototype.leaveUnread = function (kind, values) {
    for (const { value } of leavesOf(values))
      unread.set(`${value}`, (unread.get(`${value}`) ?? 0) + 1);
    total += countValues(values);
    leaveUnread.call(this, kind, values);
  };
  // A stored certificate has the entries of its mapping, and nothing that adds more.
  const { statedTexts, known } = certificate.mapping ?? new Mapping();
  const verdict = await verify(execution, {
    ...certificate,
    mapping: new Mapping(statedTexts, [...known.keys()]),
  });
  Reader.prototype.leaveUnread = leaveUnread;
  if (!verdict.isCertified) return undefined;
  if (total !== verdict.unread.reduce((sum, { count }) => sum + count, 0))
    throw new Error("The verdict lists other values than the kernel has left unread.");
  return unread;
}

/** `also true`: the kernel has compared the new value, and the trace shows that it is right too. */
export type Result = "rejected" | "unread" | "also true" | "accepted";

export class CertifiedTrace {
  readonly #lines: readonly Line[];
  readonly #texts: readonly string[];
  readonly #certificate: Certificate;
  readonly #unread: ReadonlyMap<string, number>;
  /** By field. A change picks the field first, so that rare ones are changed too. */
  readonly #leaves: readonly (readonly Leaf[])[];
  readonly #servers: readonly string[];

  static async of(name: string, lines: readonly object[]): Promise<CertifiedTrace> {
    const from = "format" in (lines[0] ?? {}) ? undefined : "etcd-raft";
    const [found] = (await outcomeOf(REAL, { ...traceOf(name, lines), from })).certifications;
    const unread = found?.certificate && (await unreadIn(lines, found.certificate));
    if (!unread) throw new Error(`${name} is not certified: ${JSON.stringify(found?.verdict)}`);
    return new CertifiedTrace(lines, found.certificate, unread);
  }

  constructor(lines: readonly object[], certificate: Certificate, unread: Map<string, number>) {
    this.#lines = lines;
    this.#texts = lines.map((line) => JSON.stringify(line));
    this.#certificate = certificate;
    this.#unread = unread;
    const byField = new Map<string, Leaf[]>();
    for (const leaf of lines.flatMap((line, position) => leavesOf(line, position))) {
      const field = leaf.path.filter((key) => !/^\d+$/.test(key)).join(".");
      byField.set(field, byField.get(field) ?? []);
      byField.get(field)?.push(leaf);
    }
    this.#leaves = [...byField.values()];
    const listed = Reflect.get(lines[0] ?? {}, "servers") ?? [];
    this.#servers = [...listed, ...certificate.otherServers].map(String);
  }

  /** Tries one change. */
  async change(random: Random): Promise<{ readonly result: Result; readonly what: string }> {
    const pick = <Item>(items: readonly Item[]) => items[random(items.length)] as Item;
    const field = pick(this.#leaves);
    const { line, path, value } = pick(field);
    // A value that the field has elsewhere is the most likely one to pass.
    const other = pick(field).value;
    const next = other !== value && random(2) === 0 ? other : nearby(value, random);
    const changed = replaced(this.#lines[line], path, next) as Line;
    const texts = this.#texts.with(line, JSON.stringify(changed));
    const after = await unreadIn(texts, this.#certificate);
    const what = `line ${line + 1}: ${path.join(".")} from ${value} to ${next}`;
    if (after === undefined) return { result: "rejected", what };
    // If the changed value is unread, its old form leaves the unread values, or its new form joins them.
    const growth = (form: string) => (after.get(form) ?? 0) - (this.#unread.get(form) ?? 0);
    const isUnread =
      this.#formsOf(value).some((form) => growth(form) < 0) ||
      this.#formsOf(next).some((form) => growth(form) > 0);
    // All of a rejection is unread. The kernel counts etcd's `reject` as its negation, `success`.
    const isRejection =
      path.at(-1) === "reject" &&
      next === true &&
      /Resp$/.test((changed.event ?? changed).msg.type);
    if (isUnread || isRejection) return { result: "unread", what };
    const isTrue = isAlsoTrue(changed, path, this.#lines.toSpliced(line, 1));
    return { result: isTrue ? "also true" : "accepted", what };
  }

  /** The kernel may have turned a server into its number, and a role into the format's name. */
  #formsOf(value: unknown): readonly string[] {
    const server = value === null ? 0 : this.#servers.indexOf(`${value}`) + 1;
    const role = /Follower|Candidate|Leader/.exec(`${value}`) ?? [];
    return [`${value}`, ...(server > 0 || value === null ? [`${server}`] : []), ...role];
  }
}

/**
 * Two changes can give another correct trace. A received message may become a copy of another sent
 * one. And a line without messages may move to a server that shows the same state.
 */
function isAlsoTrue(changed: Line, path: readonly string[], others: readonly Line[]): boolean {
  const line = partsOf(changed);
  const parts = others.map(partsOf);
  if (path.includes("received") || path.includes("msg")) {
    const sent = new Set(parts.flatMap((it) => it.sent));
    return line.received.length > 0 && line.received.every((message) => sent.has(message));
  }
  const isIdle = line.received.length + line.sent.length === 0;
  const isRepeated = parts.some((it) => it.server === line.server && it.state === line.state);
  return /^(server|(event\.)?nid)$/.test(path.join(".")) && isIdle && isRepeated;
}

/** The server of a line of any format, and its state and messages as texts. */
function partsOf(whole: Line) {
  const line = whole.event ?? whole;
  const server = line.server ?? line.nid;
  const ofEvent = (prefix: string) => (line.name?.startsWith(prefix) ? line.msg : undefined);
  const texts = (messages: unknown, end: string) =>
    [messages ?? []].flat().map((it) => canonical({ [end]: server, ...it }));
  return {
    server,
    state: canonical([line.state, line.role, line.log]),
    received: texts(line.received ?? ofEvent("Receive"), "to"),
    sent: texts(line.sent ?? ofEvent("Send"), "from"),
  };
}

function nearby(value: unknown, random: Random): unknown {
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return value > 0 && random(2) === 0 ? value - 1 : value + 1;
  return value === null ? 1 : `${value}x`;
}
