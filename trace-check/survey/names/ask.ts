/** The parts of a question about names: a line that has the name, and the options that answer it. */
import { joined } from "../../../src/support/text.ts";
import { type Rule, readPath } from "../../kernel/read/notation.ts";
import { type FileLocation, WHOLE_FILE } from "../../read/files/traces.ts";
import { type Census, listSightings, type Sighting } from "../../read/mapping/census.ts";
import { type Answer, Question } from "../../verdict/question.ts";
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
  const { guesses, suspects, picked, trial, census } = proposal;
  const [first] = [...guesses, ...suspects];
  if (first === undefined) throw new RangeError("nothing was guessed");

  // A command must not settle what only the verdict speaks for, or accuse by mere values.
  const mayAccuse = trial.result === "failed" && guesses.some((it) => it.evidence !== "name");
  const isPlain = suspects.length + picked.length === 0 && !mayAccuse;
  const answer = isPlain ? { read: guesses.map(({ text }) => text) } : undefined;
  return askAboutGuesses(locate(first, census), describeProposal(proposal), file, answer);
}

/** The question about guessed names. @param file where they are written */
export function askAboutGuesses(
  location: FileLocation,
  problem: string,
  file: string | undefined,
  answer?: Answer,
): Question {
  return new Question(location, {
    cause: "unconfirmedGuess",
    problem,
    remedy: `Compare ${file ?? "the guesses"} with your code`,
    answer,
    atStake: "Lockstep has only guessed what these names mean, so it gives no verdict.",
  });
}

/** Names some guesses. @param clause how the trace ends with them */
export function describeGuesses(guesses: readonly Rule[], clause: string): string {
  const subject = guesses.length === 1 ? "a name is" : "some names are";
  return `${subject} only guessed. With ${nameSome(guesses.map(({ text }) => text))}, ${clause}`;
}

function describeProposal({ guesses, suspects: [suspect], remarks, trial }: TriedProposal): string {
  const sentences = [
    guesses.length > 0
      ? describeGuesses(guesses, trial.clause)
      : "an unknown name may be one of Raft's",
  ];
  if (suspect !== undefined && trial.result === "certified")
    sentences.push(`With ${suspect.text}, ${remarks.get(suspect.text) ?? "it may fail"}`);
  return sentences.join(". ");
}
