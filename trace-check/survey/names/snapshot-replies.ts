/**
 * `matchIndex=PATH` does not apply to the reply to a snapshot, which has only a term in the paper.
 * But some programs write that field there too, and their leaders commit by it. A failure that goes
 * away with it must not stand.
 */
import { requireRule } from "../../kernel/read/mapping.ts";
import type { Work } from "../../read/files/work.ts";
import type { Census } from "../../read/mapping/census.ts";
import { ALL_VALUES } from "../../verdict/doubt.ts";
import type { Accusation } from "../../verdict/findings.ts";
import { Question } from "../../verdict/question.ts";
import type { Doubts } from "./doubts.ts";
import { stands } from "./reading.ts";
import { isBetter, type Trials } from "./trial.ts";

/** Asks whether the replies to snapshots have a matchIndex, if that would explain a failure. */
export function* doubtSnapshotReplies(census: Census, trials: Trials): Work<Partial<Doubts>> {
  const { plain, stated } = trials;
  const path = stated.find(
    ({ place, field }) => place === "message" && field === "matchIndex",
  )?.right;
  if (plain.accusations.length === 0 || path === undefined) return {};

  const group = census.groups.find(({ kind }) => kind === "InstallSnapshotResponse");
  const isUnread = (key: string) => path === key || path.startsWith(`${key}.`);
  const first = group?.sightings.find(({ unknown }) => unknown.keys().some(isUnread));
  if (group === undefined || first === undefined) return {};

  const entry = `${group.prefix}matchIndex=${path}`;
  const trial = yield* trials.run([...stated, requireRule(entry)]);
  if (!isBetter(trial, plain)) return {};

  const question = new Question(first, {
    cause: "unknownName",
    problem: `the reply to a snapshot has ${path}, which is read only in other replies. With ${entry}, ${trial.clause}`,
    remedy: `If your leader counts that index, add it to the mapping. If not, add ${group.prefix}ignore=${path}`,
  });
  const askAbout = (it: Accusation) => (stands(it, { guesses: [], trial }) ? null : question);
  return { unknowns: [{ doubts: ALL_VALUES, askAbout }] };
}
