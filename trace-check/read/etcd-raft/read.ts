/** The decoder for files that etcd-io/raft writes. */

import { counted } from "../../../src/support/counted.ts";
import { decodeEtcdEvent, type EtcdEvent } from "../../kernel/read/etcd-event.ts";
import type { ParsedLine, Section } from "../files/sections.ts";
import { atLine, invalid, WHOLE_FILE } from "../files/traces.ts";
import { type Batches, mapBatches, receive } from "../files/work.ts";
import type { Call, HandlerHeader } from "../handlers/call.ts";
import { EtcdCalls } from "./calls.ts";
import { Survey } from "./survey.ts";

/**
 * Decodes the events of a file, in batches. The file has no header: its first line is read like the
 * others.
 */
function* eventsOf(sections: readonly Section[]): Batches<EtcdEvent> {
  for (const { file, header, read } of sections) {
    const decode = ({ value, line }: ParsedLine) =>
      atLine(file, line, () => decodeEtcdEvent(value, line)) ?? [];
    yield [header].flatMap(decode);
    yield* mapBatches(read(), (lines) => lines.flatMap(decode));
  }
}

/**
 * The cluster of one file, and its calls.
 *
 * @param again the same sections, for the second reading
 * @throws TraceFormatError for what raft does not write
 */
export function* decodeEtcd(sections: readonly Section[], again = sections) {
  const { file, notices } = sections[0] as Section;
  // The file is read twice. The header and the decoder need facts that only later lines show.
  const survey = new Survey();
  for (const batch of eventsOf(sections))
    for (const event of yield* receive(batch)) survey.take(event);
  if (survey.servers.size === 0) {
    const remedy = "Build etcd-io/raft with -tags with_tla, and give it a TraceLogger";
    invalid({ file, line: WHOLE_FILE }, "", "it has no event of etcd's raft", remedy);
  }
  const { voters, doubt } = survey.firstVoters.find([...survey.servers.keys()]);
  if (doubt !== undefined) {
    const remedy = "Give all servers the same first voters, and log each event with its conf";
    invalid({ file, line: doubt.line }, "event.conf", doubt.problem, remedy);
  }
  function* calls(): Batches<Call> {
    const decoder = new EtcdCalls(file, survey);
    for (const batch of eventsOf(again)) {
      const events = yield* receive(batch);
      yield events.flatMap((event) => atLine(file, event.line, () => decoder.take(event)) ?? []);
    }
    const lost = `${counted(decoder.lostLines, "line")} not checked: a crash came before the steps were stored or sent`;
    if (decoder.lostLines > 0) notices.add({ kind: "lostLines", place: file, text: lost });
  }
  const header: HandlerHeader = {
    servers: [...new Set([...survey.names, ...voters])],
    voters,
    goesByApplied: true,
    commitQuorum: null,
  };
  return { header, calls: calls() };
}
