/**
 * A table with each server's variables and log. Equal indexes are aligned, as in the paper's
 * figures.
 */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { commandWords, roleLabelOf } from "../model/members.ts";
import { storeAfter } from "../model/store-state.ts";
import type { ViewedServer } from "../model/view.ts";
import { differsAt, logWindow, PAGE } from "./log-window.ts";
import { termColour } from "./parts.tsx";
import { type Moment, viewAt } from "./store.ts";

export function Logs({ session, frame }: Moment) {
  const [moved, setMoved] = useState(0);
  const view = viewAt(session, frame);
  const longest = Math.max(...[...view.servers.values()].map(({ log }) => log.length));
  const { indexes, hasEarlier, hasLater } = logWindow(frame.step, longest, moved);
  const differs = frame.step?.divergence == null ? null : differsAt(frame.step.divergence);
  const region = useRef<HTMLDivElement>(null);
  const column = useRef<HTMLTableCellElement>(null);
  // If only a few columns fit, scroll to the one that differs, or else to the last entry of a short
  // log.
  const wanted = differs ?? (hasEarlier || hasLater ? null : longest);
  useLayoutEffect(() => {
    if (region.current === null || column.current === null) return;
    const { offsetLeft, offsetWidth } = column.current;
    const room = region.current.clientWidth * (differs === null ? 0.99 : 0.5);
    region.current.scrollLeft = offsetLeft + offsetWidth - room;
  }, [session.position, session.path, differs, indexes[0]]);
  return (
    <div class="logs" ref={region} tabindex={0} role="region" aria-label="Logs">
      <table>
        <thead>
          <tr>
            <th scope="col">server</th>
            <th scope="col">role</th>
            <th scope="col">term</th>
            <th scope="col">vote</th>
            <th scope="col" title="commitIndex / lastApplied">
              commit/<span class="second-word">applied</span>
            </th>
            {indexes.map((index) => (
              <th
                scope="col"
                class={index === differs ? "index differs" : "index"}
                ref={index === wanted ? column : null}
                key={index}
              >
                {index}
                {index === differs && <span class="hidden"> differs</span>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {[...view.servers].map(([server, state]) => (
            <tr key={server} class={frame.step?.event.server === server ? "actor" : ""}>
              <th scope="row">{server}</th>
              <td>
                {frame.network.down.has(server)
                  ? "down"
                  : roleLabelOf(view, server, session.spec.voters)}
              </td>
              <td>{state.currentTerm}</td>
              <td>{state.votedFor ?? "–"}</td>
              <td>
                {state.commitIndex}/{state.lastApplied}
              </td>
              {indexes.map((index) => (
                <LogCell key={index} state={state} index={index} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {(hasEarlier || hasLater) && (
        <div class="older">
          <button
            type="button"
            class="small"
            disabled={!hasEarlier}
            onClick={() => setMoved(moved + PAGE)}
          >
            ‹ earlier
          </button>
          <button
            type="button"
            class="small"
            disabled={!hasLater}
            onClick={() => setMoved(moved - PAGE)}
          >
            later ›
          </button>
          <span class="quiet">of {longest} indexes</span>
        </div>
      )}
    </div>
  );
}

function LogCell({ state, index }: { readonly state: ViewedServer; readonly index: number }) {
  const entry = state.log[index - 1];
  if (entry === undefined) return <td class="cell" />;
  const isCommitted = index <= state.commitIndex;
  if (index <= state.snapshotIndex) {
    return (
      <td
        class="cell compacted"
        title={`in the snapshot: ${commandWords(entry.command ?? "no-op")}`}
      >
        snap
      </td>
    );
  }
  return (
    <td
      class={isCommitted ? "cell entry committed" : "cell entry"}
      style={termColour(entry.term)}
      title={commandWords(entry.command ?? "a leader’s empty entry")}
    >
      <b>{entry.term}</b>
      <span>{entry.command === null ? "no-op" : shortened(entry.command)}</span>
      {isCommitted && <i title="committed, as this server knows">✓</i>}
    </td>
  );
}

const MAX_COMMAND_LENGTH = 8;

function shortened(command: string): string {
  const words = commandWords(command);
  const isWhole = words !== command || command.length <= MAX_COMMAND_LENGTH;
  return isWhole ? words : `${command.slice(0, MAX_COMMAND_LENGTH - 1)}…`;
}

/**
 * The contents of the state machines. They are shown only if all commands are for the key-value
 * store.
 */
export function StateMachines({ session, frame }: Moment) {
  const { servers } = viewAt(session, frame);
  const stores = [...servers].map(([server, { log, lastApplied }]) => {
    const isOfStore = storeAfter(log) !== null;
    return { server, store: isOfStore ? storeAfter(log.slice(0, lastApplied)) : null };
  });
  const isShown = servers.values().some(({ log }) => log.length > 0);
  if (!isShown || stores.some(({ store }) => store === null)) return null;
  return (
    <p class="state-machines">
      State machines:{" "}
      {stores.map(({ server, store }) => (
        <span key={server}>
          <b>{server}</b> {[...(store ?? [])].map((pair) => pair.join("=")).join(" ") || "empty"}
        </span>
      ))}
    </p>
  );
}
