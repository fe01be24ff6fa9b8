/** Files that etcd-io/raft writes, as traces by handler. */
import { FormFault, TraceFormatError } from "../../src/trace/error.ts";
import { readSavedLines, type SavedLines } from "../as-saved/lines.ts";
import { type HandlerFile, stepsOfCalls } from "../handlers/translate.ts";
import type { ReadResult } from "../reading/files.ts";
import { listTraces } from "../reading/list.ts";
import { atLine, malformedBy } from "../reading/traces.ts";
import { EtcdCalls, endsStep, type WrittenEvent } from "./calls.ts";
import { readEtcdEvent } from "./event.ts";

/** Reads the lines of a file. @throws TraceFormatError for what raft does not write */
export function etcdTrace({ file, lines, notices }: SavedLines): HandlerFile {
  const events = lines.flatMap(({ value, line }) => {
    const event = atLine(file, line, () => readEtcdEvent(value));
    return event === null ? [] : [{ event, place: { file, line } }];
  });
  if (events.length === 0) {
    const remedy = "Build etcd-io/raft with -tags with_tla, and give it a TraceLogger";
    throw new TraceFormatError(
      file,
      0,
      new FormFault("", "it has no event of etcd's raft", remedy),
    );
  }
  const voters = firstVoters(events);
  const others = new Set(events.map(({ event }) => event.server));
  const changes = events.some(({ event }) => event.name === "ChangeConf");
  const calls = new EtcdCalls(voters);
  for (const { step, next } of stepsOf(events)) {
    atLine(file, step[0]?.place.line ?? 0, () => calls.take(step, next?.event ?? null));
  }
  return {
    file,
    header: {
      servers: [...new Set([...voters, ...others])],
      ...(changes ? { voters, goesByApplied: true } : {}),
      server: null,
      execution: null,
    },
    calls: calls.calls,
    notices,
  };
}

/** Who votes before any change: the members with which the first server begins. */
function firstVoters(events: readonly WrittenEvent[]): readonly string[] {
  const first = events[0]?.event.server;
  const own = events.filter(({ event }) => event.server === first);
  const end = own.findIndex(({ event }) => event.name === "Ready");
  const applied = own.slice(0, end < 0 ? own.length : end);
  return applied.findLast(({ event }) => event.voters.length > 0)?.event.voters ?? [first ?? ""];
}

interface Step {
  readonly step: WrittenEvent[];
  next?: WrittenEvent;
}

/** The events of all servers by steps, in the order of their first lines. */
function stepsOf(events: readonly WrittenEvent[]): readonly Step[] {
  const open = new Map<string, Step>();
  const steps: Step[] = [];
  for (const written of events) {
    const last = open.get(written.event.server);
    if (last !== undefined && !endsStep(last.step, written.event)) {
      last.step.push(written);
      continue;
    }
    if (last !== undefined) last.next = written;
    const begun = { step: [written] };
    open.set(written.event.server, begun);
    steps.push(begun);
  }
  return steps;
}

/** Reads files, and every `*.ndjson` below folders. */
export async function* readEtcdTraces(paths: readonly string[]): AsyncGenerator<ReadResult> {
  for await (const found of listTraces(paths)) {
    if (found.kind !== "file") {
      yield found;
      continue;
    }
    try {
      const calls = etcdTrace(await readSavedLines(found.file));
      const loaded = stepsOfCalls(found.file, [calls]);
      yield { kind: "trace", loaded, notes: calls.notices };
    } catch (error) {
      yield malformedBy(error);
    }
  }
}
