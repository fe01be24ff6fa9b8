/** The survey of names: how an execution is read, and what that reading leaves open. */
import { requireRule } from "../../kernel/mapping.ts";
import type { Rule } from "../../kernel/notation.ts";
import type { Section } from "../../read/files/sections.ts";
import { type Work, waitFor } from "../../read/files/work.ts";
import { readHeaderEntries } from "../../read/mapping/canonical.ts";
import { takeCensus } from "../../read/mapping/census.ts";
import { convertReplyNames, namesReply } from "../../read/mapping/released.ts";
import { takeSample } from "../../read/mapping/sample.ts";
import type { ReviewedProposal } from "../../read/mapping/write.ts";
import { surveyLines } from "../lines.ts";
import { combine, type Doubts } from "./doubts.ts";
import { doubtIdleEntries } from "./idle-entries.ts";
import { doubtIgnores } from "./ignored-names.ts";
import { doubtLibrary } from "./library-limits.ts";
import { chooseReading } from "./reading.ts";
import { findProposal } from "./refine.ts";
import { type Probe, type Trial, tryKnownNames } from "./trial.ts";
import { listUnread } from "./unread.ts";
import { doubtNumbers } from "./wrong-entries.ts";

export interface MappingOptions {
  /** Single entries of a mapping, such as `leaderCommit=decided`. */
  readonly read?: readonly string[] | undefined;
  /** A whole mapping. A name that is neither in it nor a known spelling is an error. */
  readonly mapping?: readonly string[] | undefined;
  /** The file that `mapping` comes from, for the command in a question. */
  readonly mappingFile?: string | undefined;
  /** Whether another failure of the run looks for a wrong entry. Such an entry fails most traces. */
  readonly hasTriedEntries?: boolean | undefined;
  /** Gets the proposed mapping of each execution. */
  readonly onProposal?: ((proposal: ReviewedProposal) => void) | undefined;
  /** The file that `onProposal` writes. The command in a question then names it. */
  readonly proposalFile?: string | undefined;
  /** Gets the canonical sections of each execution, and whether a guess has gone into them. */
  readonly onCanonical?:
    | ((sections: readonly Section[], isGuessed: boolean) => Promise<void>)
    | undefined;
}

export interface Names extends Doubts {
  /** The canonical sections. */
  readonly sections: readonly Section[];
}

/** @throws TraceFormatError if a header is invalid */
export function* surveyNames(
  logged: readonly Section[],
  options: MappingOptions & { readonly from?: string | undefined },
  probe: Probe,
): Work<Names> {
  // The format of etcd's raft has fixed names.
  if (options.from !== undefined) return { sections: logged, ...combine([]) };

  // Any line may have a new name, and only reading it shows that. So this trial takes all lines.
  const { mapping, onProposal, onCanonical } = options;
  const { stated, ofFile } = yield* parseEntries(logged, options);
  const mayGuess = mapping === undefined || onProposal !== undefined;
  const trials = yield* tryKnownNames(logged, stated, mayGuess ? undefined : "strict", probe);
  const { plain } = trials;
  if (isClear(plain, ofFile) && !onProposal && !onCanonical)
    return { sections: plain.sections, ...combine([]) };

  const sample = yield* takeSample(logged);
  const census = takeCensus(sample, stated, trials.spelling);
  const proposal = mayGuess ? yield* findProposal(sample, stated, trials) : null;
  const guessed = proposal?.trial ?? plain;
  if (proposal !== null && onProposal) {
    const { numbering } = yield* surveyLines(guessed.sections);
    onProposal({ ...proposal, needsFirstIndex: numbering.needsHeader });
  }
  if (onCanonical) yield* waitFor(onCanonical(guessed.sections, guessed !== plain));

  // The user gets one question. A wrong entry comes first, because it leaves a name to be guessed.
  const reading = proposal && (yield* chooseReading(proposal, trials, options.proposalFile));
  const trial = reading?.trial ?? plain;
  const doubts = combine([
    yield* doubtLibrary(logged, plain),
    yield* doubtIdleEntries(census, trials, { trial, guessed, ofFile }),
    reading ?? {},
    { unknowns: listUnread(census) },
    yield* doubtIgnores(sample, trials, ofFile),
    yield* doubtNumbers(census, trials, options.hasTriedEntries),
  ]);
  return { sections: trial.sections, ...doubts };
}

/** The user's entries, and those of them that only the file of a whole mapping has. */
function* parseEntries(logged: readonly Section[], { mapping = [], read = [] }: MappingOptions) {
  const ofHeaders = readHeaderEntries(logged).map(requireRule);
  const ofFile = mapping.map(requireRule);
  const all = [...ofHeaders, ...ofFile, ...read.map(requireRule)];

  const stated = all.some(namesReply) ? convertReplyNames(all, yield* takeSample(logged)) : all;
  return { stated, ofFile };
}

/** Whether the trial has left nothing to ask about names. */
function isClear(
  { result, mapping: { speller, stated } }: Trial,
  ofFile: readonly Rule[],
): boolean {
  if (result === "open" || speller.unknown.size > 0) return false;
  if (result !== "certified")
    return !speller.isUnsure && stated.size + speller.libraries.used.size === 0;

  // In a whole mapping, a misspelled path leaves a name unknown. But these entries fail in silence.
  const mayBeIdle = (rule: Rule) =>
    !ofFile.includes(rule) || rule.place === "entry" || rule.source.fallback !== undefined;
  return ![...stated].some(mayBeIdle);
}
