/** Lists every edit of one value in a recording. An edited message arrives as it was sent. */
import { isDeepStrictEqual } from "node:util";
import type { Line } from "../damage/correct-runs.ts";
import { findKind, type Recording, toList } from "./recordings.ts";

/** A removed line is null. */
export type Edited = readonly (Line | null)[];

export interface Edit {
  /** Equal for the same change of the same field. */
  readonly label: string;
  readonly at: number;
  apply(): Edited;
}

type Path = readonly (string | number)[];
type Change = readonly [path: Path, name: string, value: unknown];

const FIXED: readonly unknown[] = ["type", "from", "id", "result", "learners", "preVote"];

export function* listEdits(recording: Recording): Generator<Edit> {
  const { header, lines, isWire } = recording;
  for (const [at, line] of lines.entries()) {
    if (line.initial) continue;
    const replace = (path: Path, value: unknown) => () => withValue(lines, [at, ...path], value);
    yield { label: "nothing", at, apply: () => lines };
    if (line.received && findKind(line.received) !== "other")
      yield {
        label: `${findKind(line.received)} never arrives`,
        at,
        apply: replace([], dropReceipt(line, recording)),
      };
    if (isWire && line.applied) yield { label: "applied skipped", at, apply: replace([], null) };

    for (const part of ["state", "applied", "answered"])
      for (const [path, name, value] of listChanges(line[part], header.servers)) {
        const subject = part === "state" && line.restarted ? "restart" : part;
        yield {
          label: writeLabel(subject, path, name),
          at,
          apply: replace([part, ...path], value),
        };
      }
    yield* listEditsOfSends(recording, at);
  }
}

function* listEditsOfSends(recording: Recording, at: number): Generator<Edit> {
  const { header, lines } = recording;
  const { server, sent } = lines[at] as Line;
  const peers = header.servers.filter((it: string) => it !== server);
  for (const [offset, message] of toList(sent).entries()) {
    if (findKind(message) === "other") continue;
    const place = Array.isArray(sent) ? [at, "sent", offset] : [at, "sent"];
    for (const [path, name, value] of listChanges(message, peers)) {
      const apply = () => {
        const receipts = findReceipts(lines.slice(at + 1), { ...message, from: server });
        return withValue(lines, [...place, ...path], value).map((line) => {
          if (!receipts.includes(line)) return line;
          return path[0] === "to"
            ? dropReceipt(line, recording)
            : withValue(line, ["received", ...path], value);
        });
      };
      yield { label: writeLabel(findKind(message), path, name), at, apply };
    }
  }
}

function* listChanges(
  value: unknown,
  servers: readonly string[],
  path: Path = [],
): Generator<Change> {
  const key = path.at(-1);
  if (FIXED.includes(key)) return;
  for (const [name, other] of listOtherValues(key, value, servers)) yield [path, name, other];
  if (key === "command" || typeof value !== "object" || value === null) return;

  for (const [inner, item] of Array.isArray(value) ? value.entries() : Object.entries(value))
    yield* listChanges(item, servers, [...path, inner]);
}

function* listOtherValues(
  key: unknown,
  value: unknown,
  servers: readonly string[],
): Generator<[string, unknown]> {
  if (key === "command") yield ["other", "another command"];
  else if (key === "role") yield ["other", value === "Leader" ? "Follower" : "Leader"];
  else if (key === "votedFor" || key === "to") {
    for (const other of servers) if (other !== value) yield ["other", other];
    if (key === "votedFor" && value) yield ["none", null];
  } else if (typeof value === "boolean") yield ["flip", !value];
  else if (typeof value === "number") {
    yield ["+1", value + 1];
    if (value > 0) yield ["-1", value - 1];
  } else if (Array.isArray(value) && typeof value[0] !== "number") {
    if (value.length > 0) yield ["drop last", value.slice(0, -1)];
    if (value.length > 1) yield ["drop first", value.slice(1)];
  }
}

function withValue<Whole extends Line>(whole: Whole, [key, ...rest]: Path, value: unknown): Whole {
  if (key === undefined) return value as Whole;
  const copy = (Array.isArray(whole) ? [...whole] : { ...whole }) as Whole;
  return Object.assign(copy, { [key]: withValue(whole[key], rest, value) });
}

function findReceipts(later: readonly Line[], sent: Line): readonly Line[] {
  const all = later.filter(({ server, received }) =>
    isDeepStrictEqual({ ...received, to: server }, sent),
  );
  return sent.id === undefined ? all.slice(0, 1) : all;
}

const dropReceipt = ({ received, ...rest }: Line, { isWire }: Recording) => (isWire ? null : rest);

const writeLabel = (subject: string, path: Path, name: string) =>
  `${[subject, ...path.filter((it) => typeof it === "string")].join(".")} ${name}`;
