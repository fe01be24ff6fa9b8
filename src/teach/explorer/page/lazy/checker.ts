/** The worker that checks a model or an exercise. It has the parser, compiler and engine. */
import wasm from "lockstep:parser";
import { errorText } from "../../../../support/unknown.ts";
import type { Progress } from "../../../../tla/engine/search.ts";
import { checkTexts, loadParser } from "../../../../tla/model-check/texts/check-texts.ts";
import { checkExercise } from "../../../exercises/check.ts";
import type { Job, JobOutcome, Report } from "../book/work/job.ts";
import { gunzip, unpack } from "./unpack.ts";

const REPORT_EVERY_MS = 100;

/** A browser closes the whole tab if a worker takes all memory. */
const MAX_STATES = 1_000_000;

const unpackTwice = (packed: string) => unpack(packed).then(gunzip);

const parser = Promise.all([unpackTwice(wasm.runtime), unpackTwice(wasm.grammar)]).then(
  ([runtime, grammar]) => loadParser({ runtime, grammar }),
);

const report = (message: Report): void => self.postMessage(message);

async function outcomeOf(job: Job): Promise<JobOutcome> {
  let reportedAt = 0;
  const onProgress = (progress: Progress): void => {
    if (progress.distinctStates > MAX_STATES) {
      const states = `The model has more than ${MAX_STATES.toLocaleString("en")} states.`;
      throw new Error(`${states} Make it smaller, or check it with lockstep model.`);
    }
    if (performance.now() < reportedAt + REPORT_EVERY_MS) return;
    reportedAt = performance.now();
    report({ progress });
  };
  return "model" in job
    ? checkTexts(await parser, { ...job.model, namesInnerActions: true }, onProgress)
    : checkExercise(await parser, job.exercise, onProgress);
}

self.onmessage = ({ data }: MessageEvent<Job>) =>
  outcomeOf(data).then(
    (outcome) => report({ outcome }),
    (error) => report({ outcome: { result: "unfinished", message: errorText(error) } }),
  );
