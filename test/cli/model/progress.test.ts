import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { CommandIo } from "../../../src/cli/command.ts";
import { modelProgressReporter } from "../../../src/cli/model/text.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";

const model = readManifest().find(({ name }) => name === "Reduced3x2");

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

/** The progress line after ten seconds, if TLC has generated this many states by then. */
function progressAt(generatedStates: number): string {
  if (model === undefined) throw new Error("there is no model Reduced3x2");
  let line = "";
  const io: CommandIo = {
    stdout: () => {},
    stderr: (text) => {
      line = text;
    },
    env: {},
    color: false,
  };
  const report = modelProgressReporter(model, 2, io);
  vi.advanceTimersByTime(10_000);
  report({ generatedStates, distinctStates: 100_000, queue: 5_000 });
  return line;
}

test("reports states, queue, the share that is done and the remaining time", () => {
  expect(progressAt(844_738)).toBe(
    "  Reduced3x2: 100,000 distinct states, 5,000 in the queue, 49 % done, 10.0 s left\n",
  );
});

test("guesses no time from the rate of a JVM that has just started", () => {
  expect(progressAt(800)).toBe(
    "  Reduced3x2: 100,000 distinct states, 5,000 in the queue, 80 generated a second\n",
  );
});
