/** Shows a counterexample one state at a time. It opens on the last state, which shows the failure. */
import { useEffect, useState } from "preact/hooks";
import type { ShownStep } from "../../../../../tla/model-check/texts/check-texts.ts";
import { StateDrawing } from "./state-drawing.tsx";

const STEP_MS = 1400;

interface Props {
  readonly steps: readonly ShownStep[];
  /** What is wrong in the last state. */
  readonly verdict?: string;
}

export function Player({ steps, verdict }: Props) {
  const last = steps.length - 1;
  const [position, setPosition] = useState(last);
  const [isPlaying, setPlaying] = useState(false);
  const [showsAll, setShowsAll] = useState(false);
  const isRunning = isPlaying && position < last;
  useEffect(() => {
    if (!isRunning) return undefined;
    const timer = window.setTimeout(() => setPosition(position + 1), STEP_MS);
    return () => window.clearTimeout(timer);
  }, [isRunning, position]);
  const show = (next: number, plays = false): void => {
    setPosition(next);
    setPlaying(plays);
    setShowsAll(false);
  };
  const panel = ({ action, state }: ShownStep, index: number) => (
    <div class="panel" key={showsAll ? index : "one"}>
      <p class="step-title" aria-live={showsAll ? undefined : "polite"}>
        <span class="quiet">{`State ${index + 1} of ${steps.length}`}</span>
        {last > 0 && <b>{action ?? "Init"}</b>}
        {index === last && verdict !== undefined && <b class="bad">{verdict}</b>}
      </p>
      <StateDrawing state={state} before={steps[index - 1]?.state} />
    </div>
  );
  return (
    <div class="counterexample">
      {last > 0 && (
        <div class="player">
          <button
            type="button"
            class="primary"
            onClick={() => show(position === last ? 0 : position, !isRunning)}
          >
            {isRunning ? "Pause" : "Play"}
          </button>
          <button
            type="button"
            aria-label="Previous state"
            disabled={position === 0}
            onClick={() => show(position - 1)}
          >
            ←
          </button>
          <button
            type="button"
            aria-label="Next state"
            disabled={position === last}
            onClick={() => show(position + 1)}
          >
            →
          </button>
          <input
            type="range"
            aria-label="State"
            min={1}
            max={steps.length}
            value={position + 1}
            onInput={(event) => show(Number(event.currentTarget.value) - 1)}
          />
          <button type="button" aria-pressed={showsAll} onClick={() => setShowsAll(!showsAll)}>
            Show all
          </button>
        </div>
      )}
      {steps.flatMap((step, index) => (showsAll || index === position ? panel(step, index) : []))}
    </div>
  );
}
