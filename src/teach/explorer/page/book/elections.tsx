/** The paper's Figure 16, for the reader to try. The real core runs each trial, here in the page. */
import { useEffect, useMemo, useState } from "preact/hooks";
import {
  describeTime,
  drawCurves,
  summarize,
} from "../../../../fuzz/targets/core/elections/curves.ts";
import {
  type Experiment,
  GIVE_UP_AFTER,
  PAPER_DELAY,
  runTrial,
  TRIALS,
} from "../../../../fuzz/targets/core/elections/trial.ts";

/** The picture of the book whose place this takes. */
export const ELECTIONS_FIGURE = "figures/elections.svg";

const SLIDERS = [
  { key: "shortest", name: "Shortest timeout", min: 10, max: 500, step: 1 },
  { key: "width", name: "Random extra time, up to", min: 0, max: 200, step: 1 },
  { key: "delay", name: "Delay of a message", min: 0.5, max: 100, step: 0.5 },
] as const;

/** Endless split votes take seconds to simulate, so the page draws the trials so far this often. */
const SLICE_MILLISECONDS = 30;

export function Elections({ caption }: { readonly caption: string }) {
  const [settings, setSettings] = useState({ shortest: 150, width: 150, delay: PAPER_DELAY });
  const experiment = useMemo((): Experiment => {
    const { shortest, width, delay } = settings;
    return { timeouts: [shortest, shortest + width], delay };
  }, [settings]);
  const { times, ran } = useTrials(experiment);

  const label = `timeouts of ${ran.timeouts.join(" to ")} ms`;
  const svg = drawCurves([
    { title: `A message takes ${ran.delay} ms`, curves: [{ label, times }] },
  ]);
  return (
    <figure class="elections">
      <img src={`data:image/svg+xml,${encodeURIComponent(svg)}`} alt={`The curve for ${label}`} />
      <div>
        {SLIDERS.map(({ key, name, ...range }) => (
          <label key={key}>
            {name}: <strong>{settings[key]} ms</strong>
            <input
              type="range"
              {...range}
              value={settings[key]}
              onInput={({ currentTarget }) =>
                setSettings({ ...settings, [key]: currentTarget.valueAsNumber })
              }
            />
          </label>
        ))}
        <p role="status" aria-busy={times.length < TRIALS}>
          {describeTrials(times)}
        </p>
      </div>
      <figcaption>{caption}</figcaption>
    </figure>
  );
}

/** The trials so far, and the experiment that they belong to. A new one ends the last. */
function useTrials(experiment: Experiment) {
  const [result, setResult] = useState({ ran: experiment, times: [] as readonly number[] });
  useEffect(() => {
    const times: number[] = [];
    const runSlice = (): void => {
      const end = performance.now() + SLICE_MILLISECONDS;
      do times.push(runTrial(experiment, times.length));
      while (times.length < TRIALS && performance.now() < end);

      setResult({ ran: experiment, times: [...times] });
      if (times.length < TRIALS) timer = setTimeout(runSlice);
    };
    let timer = setTimeout(runSlice);
    return () => clearTimeout(timer);
  }, [experiment]);
  return result;
}

function describeTrials(times: readonly number[]): string {
  if (times.length === 0) return "";
  const { median, longest, givenUp } = summarize(times);
  const worst =
    givenUp === 0
      ? `The longest is ${describeTime(longest)}.`
      : `Without a leader after ${GIVE_UP_AFTER / 1000} s: ${givenUp.toLocaleString("en")}.`;
  return `Trials: ${times.length.toLocaleString("en")}. The median is ${describeTime(median)}. ${worst}`;
}
