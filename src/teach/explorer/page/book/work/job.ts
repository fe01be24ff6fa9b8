/** What the page and the checker's worker say to each other. */
import type { Progress } from "../../../../../tla/engine/search.ts";
import type { ModelTexts, TextResult } from "../../../../../tla/model-check/texts/check-texts.ts";
import type { checkExercise } from "../../../../exercises/check.ts";

export type Job =
  { readonly model: ModelTexts } | { readonly exercise: Parameters<typeof checkExercise>[1] };

export type JobOutcome =
  | TextResult
  | ReturnType<typeof checkExercise>
  /** The check was stopped, or could not go on. It has no verdict. */
  | { readonly result: "unfinished"; readonly message: string };

export type Report = { readonly progress: Progress } | { readonly outcome: JobOutcome };
