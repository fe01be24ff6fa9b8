import { firstPosition } from "../../src/support/collections.ts";
import type { Certificate, MessageName, Move, Reading } from "../kernel/certificate.ts";
import type { NotCertified, Verdict } from "../kernel/verdict.ts";
import { Kernel } from "../kernel/verify.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { gatherNotices } from "../read/files/notices.ts";
import type { ParsedLine, Section } from "../read/files/sections.ts";
import { type Batches, receive } from "../read/files/work.ts";
import { KnownSpellings } from "../read/mapping/spellings.ts";
import { seemsToChangeMembers } from "../survey/member-words.ts";
import type { UncertifiedCause } from "../verdict/uncertified.ts";

/** The kernel's verdict on one execution. */
export interface Certification {
  readonly verdict: Verdict;
  /** Null unless the kernel has accepted it, and it was kept. */
  readonly certificate: Certificate | null;
  /** Why there is none, if the search knows more than the verdict. */
  readonly cause?: UncertifiedCause | undefined;
}

/** Gets what the check of a trace is doing. It is called very often. */
export type OnStage = (text: () => string, trace?: { readonly isLong: boolean }) => void;

/** From this many lines on, memory matters more than the time for collecting garbage. */
export const LONG_TRACE = 50_000;

/** Lines of one section. Their positions count from `first`. */
interface Batch {
  readonly section: number;
  readonly first: number;
  readonly count: number;
}

const hasHeader = ({ header }: Section) => fieldsOf(header.value).format !== undefined;

/** The order in which a certificate numbers the lines of several files. */
export const byFile = (a: Section, b: Section) => Number(a.file > b.file) - Number(a.file < b.file);

export function createKernel(sections: readonly Section[], reading: Reading): Kernel {
  const headers = sections.map((it) => ({
    file: it.file,
    headerLine: it.header.line,
    ignored: it.header.ignored,
    header: hasHeader(it) ? fieldsOf(it.header.value) : {},
  }));
  const mapping = sections[0]?.mapping;
  const { speller } = mapping ?? {};
  const isChange = speller instanceof KnownSpellings ? speller.libraries.watchChanges() : undefined;
  return new Kernel(
    headers,
    { ...reading, mapping },
    (content, servers, { term, others }) =>
      isChange?.(term, others) || seemsToChangeMembers(content, servers),
  );
}

/** The lines that a certificate must explain. In a file of etcd's raft, that includes the first. */
export function* readAllLines(section: Section): Batches<ParsedLine> {
  if (!hasHeader(section)) yield [section.header];
  yield* section.read();
}

export function rejectAtHeader([first]: readonly Section[], reason: string): NotCertified {
  return { isCertified: false, file: first?.file ?? "", line: first?.header.line ?? 1, reason };
}

/** The kernel's verdict, unless the decoding of a file has lost characters. */
export function finishKernel(kernel: Kernel, sections: readonly Section[]): Verdict {
  const [loss] = gatherNotices(sections).list("lostCharacters");
  return loss === undefined
    ? kernel.finish()
    : { ...rejectAtHeader(sections, loss), cause: "lostCharacters" };
}

export class Feed {
  /** The first reading of each of these goes to the kernel too. */
  readonly sections: readonly Section[];
  /** How many lines were read. */
  count = 0;
  readonly #batches: Batch[] = [];
  #endedSections = 0;

  constructor(sections: readonly Section[], add: Kernel["add"]) {
    const take = (section: number, lines: readonly ParsedLine[]) => {
      add(section, lines, this.count);
      if (lines.length > 0) this.#batches.push({ section, first: this.count, count: lines.length });
      this.count += lines.length;
    };
    const end = () => this.#endedSections++;
    this.sections = sections.map((section, number) => {
      function* read() {
        for (const batch of readAllLines(section)) {
          const lines = yield* receive(batch);
          take(number, lines);
          if (lines[0] !== section.header) yield lines;
        }
        end();
      }
      let readings = 0;
      return { ...section, read: () => (readings++ === 0 ? read() : section.read()) };
    });
  }

  get isComplete(): boolean {
    return this.#endedSections === this.sections.length;
  }

  finish(kernel: Kernel): Verdict {
    if (this.isComplete) return finishKernel(kernel, this.sections);
    return rejectAtHeader(this.sections, "a file was not read to its end");
  }

  /** Positions count the lines as they were read. A stored certificate counts them file by file. */
  *renumber(moves: Iterable<Move>): Generator<Move> {
    const batches = this.#batches;
    const at = ({ section }: Batch) => this.sections[section] as Section;
    const shifts = new Map<Batch | undefined, number>();
    let count = 0;
    for (const batch of batches.toSorted((a, b) => byFile(at(a), at(b)))) {
      shifts.set(batch, count - batch.first);
      count += batch.count;
    }
    const shift = (position: number) =>
      position +
      (shifts.get(batches[firstPosition(batches, (it) => it.first > position) - 1]) ?? 0);
    const rename = ([line, offset]: MessageName): MessageName => [shift(line), offset];
    for (const move of moves) {
      const [name, lines] = move;
      if (name === "begin" || name === "skip") yield [name, shift(lines as number)];
      else if (name === "lost")
        yield [
          name,
          lines as number,
          (move[2] as MessageName[]).map(rename),
          rename(move[3] as MessageName),
        ];
      else yield name === "initial" ? [name, (lines as number[]).map(shift)] : move;
    }
  }
}
