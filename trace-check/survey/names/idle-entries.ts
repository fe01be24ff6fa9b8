/** The user's entries that fit nothing in a trace. A run may not need one, or it may be misspelled. */
import { closestName } from "../../../src/support/suggest.ts";
import { nameOf } from "../../kernel/read/json.ts";
import { isIgnoring } from "../../kernel/read/mapping.ts";
import {
  type Path,
  parseRule,
  type Rule,
  readPath,
  writePath,
} from "../../kernel/read/notation.ts";
import type { WrittenNote } from "../../read/files/note.ts";
import type { FileLocation } from "../../read/files/traces.ts";
import type { Work } from "../../read/files/work.ts";
import {
  type Census,
  isReadByKeys,
  listSightings,
  type Sighting,
} from "../../read/mapping/census.ts";
import { isAnswer } from "../../read/mapping/guess/guess.ts";
import { namesReply } from "../../read/mapping/released.ts";
import { isMissing, listValuesIn } from "../../read/mapping/values.ts";
import { saysNo, saysYes } from "../../read/mapping/words.ts";
import { ALL_VALUES } from "../../verdict/doubt.ts";
import { Question } from "../../verdict/question.ts";
import { listUses, locate } from "./ask.ts";
import type { Doubts } from "./doubts.ts";
import { listDoubted } from "./effects.ts";
import { passes, type Trial, type Trials } from "./trial.ts";

/** A shorter name of a type is close to almost any other. */
const MIN_TYPE_LENGTH = 5;

interface Misfit {
  /** The name in the entry that the trace lacks, and the one that it probably misspells. */
  readonly written: string;
  readonly meant: string | null;
  /** Whether the entry still changes the trace, as `success=!x` does without any x. */
  readonly hasEffect?: boolean;
}

type IdleEntry = Misfit & { readonly rule: Rule };

interface Context {
  /** The trial whose sections are checked, and the one with all guesses. */
  readonly trial: Trial;
  readonly guessed: Trial;
  /** The entries of `--mapping`. */
  readonly ofFile: readonly Rule[];
}

/** A misspelled entry, or an idle one with an effect, supports no accusation and no certificate. */
export function* doubtIdleEntries(
  census: Census,
  trials: Trials,
  { trial, guessed, ofFile }: Context,
): Work<Partial<Doubts>> {
  const idle = [...census.mapping.stated].flatMap((rule) => {
    const misfit = findMisfit(rule, census);
    return misfit === null ? [] : { rule, ...misfit };
  });
  const wrong = idle.find(({ meant }) => meant !== null) ?? idle.find(({ hasEffect }) => hasEffect);

  // One file serves many runs, and each run needs only some of its entries.
  const notes = idle.filter((it) => it !== wrong && !ofFile.includes(it.rule)).map(describe);
  if (wrong === undefined) return { notes };

  // A single misspelled entry is invalid input only if it hides a failure.
  const isInvalid =
    wrong.meant !== null &&
    (ofFile.length > 0 || !passes(trial) || (yield* failsIfCorrected(wrong, guessed, trials)));

  const question = ask(wrong, listUses(wrong.rule, census)[0] ?? locate(correct(wrong), census));
  return {
    notes,
    unknowns: [
      {
        doubts: wrong.rule.source.fallback === undefined ? listDoubted(wrong.rule) : ALL_VALUES,
        askAbout: () => question,
      },
    ],
    findings: isInvalid ? [{ kind: "invalid", question }] : [],
    unconfirmed: question,
  };
}

function describe({ rule }: IdleEntry): WrittenNote {
  const text = `the setting ${rule.text} fits nothing in the trace`;
  return { kind: "idleSetting", subject: rule.text, text };
}

function ask(idle: IdleEntry, location: FileLocation): Question {
  if (idle.meant !== null) {
    const remedy = `Did you mean ${idle.meant}? Correct the setting`;
    const corrections = new Map([[idle.rule.text, correct(idle).text]]);
    return new Question(location, {
      cause: "wrongSetting",
      problem: describe(idle).text,
      remedy,
      answer: { corrections },
    });
  }

  const problem = `${describe(idle).text}, and yet it changes how the trace is read`;
  return new Question(location, { cause: "wrongSetting", problem });
}

/** The entry with the name that was meant. */
function correct({ rule, written, meant }: IdleEntry): Rule {
  const { text, selector } = rule;
  const at = selector?.name === written ? text.indexOf(written) : text.lastIndexOf(written);
  if (meant === null || at < 0) return rule;
  return parseRule(text.slice(0, at) + meant + text.slice(at + written.length)) ?? rule;
}

function* failsIfCorrected(idle: IdleEntry, { mapping }: Trial, { run }: Trials): Work<boolean> {
  const entries = [...mapping.stated]
    .reverse()
    .map((it) => (it === idle.rule ? correct(idle) : it));
  return (yield* run(entries)).result === "failed";
}

/** Null if the entry fits, or if nothing in the trace could show that. */
function findMisfit(rule: Rule, census: Census): Misfit | null {
  const { place, selector, field, right, source } = rule;
  if (field === "type" || field === right || namesReply(rule)) return null;
  if (field === "word") return findMissingRole(`${selector?.name}`, census);

  const isSelected = ({ name }: Sighting) => name === selector?.name || name === selector?.text;
  if (selector && !listSightings(census).some(isSelected))
    return describeMissingType(rule, selector.name, census);

  const objects = place === "entry" ? listSightings(census, "entry") : listUses(rule, census);
  if (objects.length === 0) return null;

  const absent = source.paths.find((path) =>
    objects.every(({ logged }) => isMissing(readPath(logged, path))),
  );
  return absent === undefined
    ? findMissingWord(rule, objects)
    : describeMissingPath(rule, absent, objects, census);
}

function findMissingRole(written: string, census: Census): Misfit | null {
  const roles = new Set(listSightings(census, "state").map(({ read }) => nameOf(read.role)));
  const unknown = [...roles].filter((role) => census.mapping.findRole(role) === undefined);

  const meant = closestName(written, unknown);
  return meant === null || roles.has(written) ? null : { written, meant };
}

function describeMissingType(rule: Rule, written: string, census: Census): Misfit {
  const declared = [...census.mapping.stated].flatMap((it) =>
    it.field === "kind" ? it.selector?.name : [],
  );
  const isDeclaredElsewhere = rule.field !== "kind" && declared.includes(written);
  if (isDeclaredElsewhere || isIgnoring(rule) || written.length < MIN_TYPE_LENGTH)
    return { written, meant: null };

  const mayBeMeant = (it: Sighting) =>
    rule.field !== "kind" || (isReadByKeys(it) && !declared.includes(it.name));
  const names = listSightings(census)
    .filter(mayBeMeant)
    .map(({ name }) => name);
  return { written, meant: closestName(written, new Set(names)) };
}

/** As in `success=status=okk`. */
function findMissingWord({ field, source }: Rule, objects: readonly Sighting[]): Misfit | null {
  const { word, isNegated = false, paths } = source;
  if (word === undefined || word === "null") return null;

  // A run may have only rejections, or none.
  const words = new Set(objects.map(({ logged }) => String(readPath(logged, paths[0] ?? []))));
  if (words.has(word) || [...words].every(isNegated ? saysYes : saysNo)) return null;

  return {
    written: word,
    meant: closestName(word, words),
    hasEffect: isAnswer(field) || isNegated,
  };
}

function describeMissingPath(
  { field, source }: Rule,
  absent: Path,
  objects: readonly Sighting[],
  { mapping }: Census,
): Misfit | null {
  const reading = [...mapping.stated].filter((it) => !isIgnoring(it) || field === "ignore");
  const stated = reading.flatMap((it) => it.source.paths.map(writePath));
  const paths = new Set(
    objects.flatMap(({ logged }) => listValuesIn(logged).map(([path]) => path)),
  );
  const others = [...paths].filter((path) => !stated.includes(path));
  const unread = others.filter(
    (path) => !objects[0]?.plan.rules.some(({ right }) => right === path),
  );

  const written = writePath(absent);
  const meant = closestName(written, unread);
  if (meant !== null) return { written, meant };
  if (objects.some(({ logged }) => readPath(logged, absent) === null)) return null;

  const hasContent = others.some((path) => !["term", "index", "type"].includes(path.toLowerCase()));
  const dropsContent = (field === "command" || field === "empty") && hasContent;
  const alwaysAgrees = source.fallback === true && objects.some(({ unknown }) => unknown.size > 0);
  return { written, meant, hasEffect: dropsContent || alwaysAgrees };
}
