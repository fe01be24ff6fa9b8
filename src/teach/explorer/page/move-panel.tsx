/** One move of a failure that the lab or the fuzzer has found. The last move says what is wrong. */
import type { CallsPath } from "../model/calls-path.ts";

export function MovePanel({
  path,
  position,
}: {
  readonly path: CallsPath;
  readonly position: number;
}) {
  const { calls, failure } = path.recording;
  const move = calls[position - 1];
  return (
    <div class="step">
      <h2>{move === undefined ? "Before the first move" : `Move ${position}`}</h2>
      <p class="saying">{move?.text}</p>
      <p class="quiet">{move?.result}</p>
      {move?.output && <pre class="printed">{move.output}</pre>}
      {position === path.divergesAt && (
        <div class="divergence" role="group" aria-label="Failure">
          <p class="verdict fails">✗ {failure?.title}</p>
          {failure?.lines.map((line) => (
            <p key={line}>{line}</p>
          ))}
        </div>
      )}
    </div>
  );
}
