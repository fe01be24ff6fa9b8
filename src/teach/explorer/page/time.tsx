/**
 * The controls for the position in the execution: the slider, playing, and the abandoned branches.
 */

import { LivePath } from "../model/path.ts";
import { forkOf } from "../model/session.ts";
import { showsControl } from "./introduced.ts";
import { runAtRandom, togglePlaying } from "./play.ts";
import { SpaceTime } from "./space-time.tsx";
import { type PageState, store } from "./store.ts";
import { moveWords } from "./words.ts";

export function Time({ page }: { readonly page: PageState }) {
  const { session, isRunning, reading } = page;
  const { position, path } = session;
  const last = path.length - 1;
  const frame = path.at(position);
  const hasSingleSteps = showsControl(page, "singleSteps");
  const jump = (words: string, key: string, to: number) =>
    hasSingleSteps && (
      <button type="button" onClick={() => store.goTo(to)} disabled={to === position} title={key}>
        {words}
      </button>
    );
  return (
    <footer class="time">
      {reading === null && <SpaceTime session={session} />}
      <div class="controls">
        {jump("Start", "Home", 0)}
        {jump("‹ Back", "Left arrow", Math.max(0, position - 1))}
        <button type="button" onClick={togglePlaying} disabled={last === 0} title="Space">
          {isRunning ? "Pause" : "Play"}
        </button>
        {jump("Next ›", "Right arrow", Math.min(last, position + 1))}
        {jump("End", "End", last)}
        {hasSingleSteps && (
          <input
            type="range"
            min={0}
            max={Math.max(1, last)}
            value={position}
            aria-label="Step"
            aria-valuetext={`step ${position} of ${last}: ${moveWords(frame.move, frame.step?.received ?? null)}`}
            onInput={(event) => store.goTo(Number(event.currentTarget.value))}
          />
        )}
        <output class="position">
          step {position} of {last}
        </output>
        {frame.cluster !== null && showsControl(page, "ownSteps") && (
          <button type="button" class="at-random" onClick={() => runAtRandom(10)} title="R">
            Run 10 steps at random
          </button>
        )}
        <Branches page={page} />
      </div>
    </footer>
  );
}

function Branches({ page }: { readonly page: PageState }) {
  const { session } = page;
  const { path, branches } = session;
  if (!(path instanceof LivePath) || branches.length === 0) return null;
  return (
    <div class="branches">
      {branches.slice(0, 4).map((branch) => {
        const fork = forkOf(path, branch);
        return (
          <button
            type="button"
            class="small"
            key={`${fork} ${branch.length}`}
            onClick={() => store.takeBranch(branch)}
          >
            ⑂ the branch from step {fork} ({branch.length - 1 - fork} steps)
          </button>
        );
      })}
    </div>
  );
}
