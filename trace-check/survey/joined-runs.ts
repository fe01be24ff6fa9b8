/** Whether a program has appended several runs to its files, under one header. */
import { type DecodedCall, isOutsideRaft } from "../kernel/read/decode.ts";
import { toList } from "../kernel/read/json.ts";
import type { Section } from "../read/files/sections.ts";
import { mapBatches, type Work } from "../read/files/work.ts";
import { ALL_VALUES } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

/** The line at which a server seems to be new again. */
interface Cut {
  readonly line: number;
  /** Whether a leader shows after it. A single server that has lost its state elects none. */
  hasLeader: boolean;
}

/** Finds the lines of one file at which a new run seems to begin. */
export class Cuts {
  readonly section: Section;
  readonly cuts: Cut[] = [];
  /** The servers that have got past the first election, since their last logged restart. */
  readonly #advanced = new Set<string>();

  constructor(section: Section) {
    this.section = section;
  }

  take({ server, state, restarted, sent: all }: DecodedCall, line: number): void {
    const sent = toList(all).filter((it) => !isOutsideRaft(it));
    if (restarted) this.#advanced.delete(server);

    const asksFirst = sent.some((it) => it.type === "RequestVoteRequest" && it.term === 1);
    if (this.#advanced.has(server) && (state?.currentTerm === 0 || asksFirst)) {
      this.cuts.push({ line, hasLeader: false });
      this.#advanced.clear();
    }

    const last = this.cuts.at(-1);
    if (last) last.hasLeader ||= sent.some(({ type }) => type === "AppendEntriesRequest");
    const isPast = sent.some(({ type, term }) => term > 1 || type.startsWith("AppendEntries"));
    if (isPast || (state?.currentTerm ?? 0) > 1) this.#advanced.add(server);
  }
}

/**
 * A cluster that loses all its disks writes the same lines as two runs. So that is a question, but
 * only if each run is faultless alone.
 */
export function* doubtJoinedRuns(
  files: readonly Cuts[],
  isFaultless: (run: readonly Section[]) => Work<boolean>,
): Work<readonly Unknown[]> {
  const [first] = files.toSorted((a, b) => b.cuts.length - a.cuts.length);
  if (!first?.cuts[0] || !files.some(({ cuts }) => cuts[0]?.hasLeader)) return [];

  for (let run = 0; run <= first.cuts.length; run++) {
    const parts = files
      .filter(({ cuts }) => run <= cuts.length)
      .map(({ section, cuts }) => slice(section, cuts[run - 1]?.line, cuts[run]?.line));
    if (!(yield* isFaultless(parts))) return [];
  }

  const place = { file: first.section.file, line: first.cuts[0].line };
  const question = new Question(place, {
    cause: "joinedRuns",
    problem:
      "a new run seems to begin here: the servers are empty again, and each part alone breaks no rule",
  });
  return [{ doubts: ALL_VALUES, askAbout: () => question }];
}

function slice(section: Section, from = 0, end = Number.POSITIVE_INFINITY): Section {
  const isInside = ({ line }: { line: number }) => from <= line && line < end;
  return {
    ...section,
    initial: section.initial.filter(isInside),
    *read(onError) {
      yield* mapBatches(section.read(onError), (lines) => lines.filter(isInside));
    },
  };
}
