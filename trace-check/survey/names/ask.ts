/** The parts of a question about names: a line that has the name, and the options that answer it. */
import { joined } from "../../../src/support/text.ts";
import { type Rule, readPath, writePath } from "../../kernel/notation.ts";
import { type FileLocation, WHOLE_FILE } from "../../read/files/traces.ts";
import { type Census, listSightings, type Sighting } from "../../read/mapping/census.ts";
import { writePrefix } from "../../read/mapping/spellings.ts";
import { Question } from "../../verdict/question.ts";
import type { TriedProposal } from "./refine.ts";

/** A sentence names at most so many. The command has all. */
const MAX_NAMED = 3;

/** A few names for a sentence. */
export function nameSome(names: readonly string[]): string {
  const left = names.length - MAX_NAMED;
  return joined(left > 0 ? [...names.slice(0, MAX_NAMED), `${left} more`] : names);
}

/** The objects that an entry of the census's mapping applies to. */
export function listUses(rule: Rule, census: Census): readonly Sighting[] {
  return listSightings(census, rule.place).filter(({ plan }) =>
    rule.field === "kind" ? plan.selector === rule.selector : plan.rules.includes(rule),
  );
}

/** A line that has the names of an entry, or else one that should have them. */
export function locate({ place, selector, source }: Rule, census: Census): FileLocation {
  const all = listSightings(census, place);
  const ofType = all.filter(({ name }) => name === (selector?.name ?? name));
  const hasPaths = ({ logged }: Sighting) =>
    source.paths.every((it) => readPath(logged, it) !== undefined);

  return ofType.find(hasPaths) ?? ofType[0] ?? all[0] ?? { file: census.file, line: WHOLE_FILE };
}

/** Asks whether a proposal is right. @param file where it is written */
export function askToConfirm(proposal: TriedProposal, file: string | undefined): Question {
  const { guesses, suspects, census } = proposal;
  const [first] = [...guesses, ...suspects];
  if (first === undefined) throw new RangeError("nothing was guessed");

  const entries = [...guesses.map(({ text }) => text), ...suspects.map(writeIgnore)];
  return new Question(locate(first, census), {
    kind: "names",
    problem: describeProposal(proposal),
    remedy: `Compare ${file ?? "the entries in the command"} with your code`,
    answer: { read: entries },
    atStake: "Lockstep has only guessed what these names mean, so it gives no verdict.",
  });
}

function describeProposal({ guesses, suspects: [suspect], remarks, trial }: TriedProposal): string {
  const sentences: string[] = [];
  if (guesses.length > 0) {
    sentences.push(guesses.length === 1 ? "a name is only guessed" : "some names are only guessed");
    sentences.push(`With ${nameSome(guesses.map(({ text }) => text))}, ${trial.clause}`);
  } else sentences.push("an unknown name may be one of Raft's");

  if (suspect !== undefined && trial.result === "certified")
    sentences.push(`With ${suspect.text}, ${remarks.get(suspect.text) ?? "it may fail"}`);
  return sentences.join(". ");
}

/** The entry that ignores the name which this one would read. */
function writeIgnore({ place, field, selector, source }: Rule): string {
  if (field === "kind") return `${selector?.text}=ignore`;

  const keys = source.paths.map((path) => writePath(path.slice(0, 1)));
  return `${writePrefix(place, selector?.text)}ignore=${keys}`;
}
