/** One line of a handler trace, with the verdict of `lockstep check` on it. */
import type { CallsPath } from "../model/calls-path.ts";
import { WhyNot } from "./divergence.tsx";
import { MovePanel } from "./move-panel.tsx";

export function CallPanel({
  path,
  position,
}: {
  readonly path: CallsPath;
  readonly position: number;
}) {
  const { calls, explanation, failure } = path.recording;
  if (failure !== undefined) return <MovePanel path={path} position={position} />;
  const call = calls[position - 1];
  if (call === undefined) {
    return (
      <div class="step empty">
        <h2>Before the first call</h2>
        <p>Press “Next” or “Play” to follow the trace.</p>
      </div>
    );
  }
  return (
    <div class="step">
      <h2>
        <b>{call.server}</b> <code>{call.where}</code>
      </h2>
      <p class="saying">{call.text}</p>
      {explanation === null || position !== path.divergesAt ? (
        <p class="verdict agrees">✓ The spec allows this call.</p>
      ) : (
        <div class="divergence" role="group" aria-label="Divergence">
          <p class="verdict fails">✗ The spec does not allow this call.</p>
          <WhyNot explanation={explanation} />
          <p class="quiet">{call.server} is shown as this line has it.</p>
        </div>
      )}
    </div>
  );
}
