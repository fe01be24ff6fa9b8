/** From the lines of an execution by handler, or of etcd's raft, to its verdict, while they are read. */
import { sameServers } from "../src/trace/same-servers.ts";
import { decodeEtcd } from "./etcd-raft/read.ts";
import { type Call, type HandlerHeader, readHandlerHeader } from "./handlers/call.ts";
import type { Counting } from "./handlers/counting.ts";
import { CallReader } from "./handlers/read-call.ts";
import { mergeStreams } from "./reading/causal-order.ts";
import type { SavedLine, Section } from "./reading/sections.ts";
import { atLine, formatError } from "./reading/traces.ts";
import { CallJudge, type JudgeOptions } from "./safety/judge.ts";
import { notesAtEnd } from "./safety/summary.ts";

/** Decodes the calls of a section. @throws TraceFormatError */
export async function* handlerCalls(
  section: Section,
  counting: Counting,
): AsyncGenerator<readonly Call[]> {
  const { file } = section;
  const reader = new CallReader(file, headerOf(section), counting);
  const decode = ({ value, line }: SavedLine) => atLine(file, line, () => reader.read(value, line));
  const initial = new Set(section.initial.map(({ line }) => line));
  try {
    yield section.initial.map(decode);
    for await (const lines of section.read())
      yield lines.filter(({ line }) => !initial.has(line)).map(decode);
  } finally {
    section.notices.push(...reader.notices);
  }
}

/** @throws TraceFormatError */
export async function judgeCalls(
  sections: readonly Section[],
  from: "etcd-raft" | undefined,
  options: JudgeOptions,
): Promise<{ readonly judge: CallJudge; readonly notes: readonly string[] }> {
  const first = sections[0] as Section;
  const etcd = from === undefined ? null : await decodeEtcd(sections);
  const header = etcd?.header ?? commonHeader(sections);
  const files = [...new Set(sections.map(({ file }) => file))];
  const judge = atLine(
    first.file,
    first.header.line,
    () => new CallJudge(header, { ...options, isMerged: files.length > 1 }),
  );
  const callsOf = async function* (file: string) {
    for (const section of sections.filter((each) => each.file === file)) {
      const batches = etcd?.calls ?? handlerCalls(section, judge.counting);
      for await (const calls of batches) yield calls.filter((call) => judge.admit(call));
    }
  };
  await mergeStreams(files.map(callsOf), judge.order, (call) => judge.take(call));
  const notices = sections.flatMap((section) => section.notices);
  return { judge, notes: notesAtEnd(first.file, judge, notices) };
}

function headerOf({ file, header }: Section): HandlerHeader {
  return atLine(file, header.line, () => readHandlerHeader(header.value));
}

/** The files of an execution must describe the same cluster. */
function commonHeader(sections: readonly Section[]): HandlerHeader {
  const first = sections[0] as Section;
  const header = headerOf(first);
  for (const section of sections) {
    const other = headerOf(section);
    const field =
      (["servers", "voters"] as const).find((name) => !sameServers(header[name], other[name])) ??
      (["goesByApplied", "commitQuorum"] as const).find((name) => header[name] !== other[name]);
    if (field === undefined) continue;
    const problem = `${first.file} is of the same execution, and has ${JSON.stringify(header[field])}`;
    const remedy = `Give every file of an execution the same ${field}`;
    throw formatError(section.file, section.header.line, field, problem, remedy);
  }
  return header;
}
