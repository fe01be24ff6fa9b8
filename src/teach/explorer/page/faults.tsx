/** The controls for faults of a message, a server, or the whole network. */
import { useState } from "preact/hooks";
import { messageSentence } from "../../../trace/protocol/index.ts";
import type { Frame } from "../model/frame.ts";
import { envelopeOf } from "../model/network.ts";
import { store } from "./store.ts";

interface Props {
  readonly frame: Frame;
  readonly id: string;
}

export function MessageFaults({ frame, id }: Props) {
  const envelope = envelopeOf(frame.network, id);
  if (envelope === undefined) return null;
  const { message, isHeld } = envelope;
  return (
    <div class="picks">
      <p>{messageSentence(message)}.</p>
      <button type="button" onClick={() => store.move({ kind: "drop", message: id })}>
        Lose it
      </button>
      <button type="button" onClick={() => store.move({ kind: "duplicate", message: id })}>
        Duplicate it
      </button>
      <button
        type="button"
        onClick={() => store.move({ kind: isHeld ? "release" : "hold", message: id })}
      >
        {isHeld ? "Let it go on" : "Delay it"}
      </button>
    </div>
  );
}

export function ServerFaults({ frame, id: server }: Props) {
  const servers = [...frame.timers.keys()];
  const others = servers.filter((each) => each !== server);
  const isDown = frame.network.down.has(server);
  return (
    <div class="picks">
      <button type="button" disabled={isDown} onClick={() => store.move({ kind: "crash", server })}>
        Crash {server}
      </button>
      <button
        type="button"
        onClick={() => store.move({ kind: "partition", groups: [[server], others] })}
      >
        Cut {server} off
      </button>
    </div>
  );
}

export function NetworkTools({ frame }: { readonly frame: Frame }) {
  const [side, setSide] = useState<ReadonlySet<string>>(new Set());
  const servers = [...frame.timers.keys()];
  const { groups } = frame.network;
  if (frame.cluster === null) return null;
  // A ticked server may be of an earlier, larger cluster.
  const ticked = servers.filter((server) => side.has(server));
  const others = servers.filter((server) => !side.has(server));
  const toggle = (server: string): void => {
    const next = new Set(side);
    if (!next.delete(server)) next.add(server);
    setSide(next);
  };
  if (groups !== null) {
    return (
      <div class="network-tools">
        <span>Partition: {groups.map((group) => group.join(" ")).join(" ┃ ")}</span>
        <button type="button" class="small" onClick={() => store.move({ kind: "heal" })}>
          Heal the partition
        </button>
      </div>
    );
  }
  return (
    <details class="network-tools">
      <summary>Partition the network</summary>
      <p>Drag a line across the stage, or pick those on the one side:</p>
      {servers.map((server) => (
        <label key={server}>
          <input type="checkbox" checked={side.has(server)} onChange={() => toggle(server)} />
          {server}
        </label>
      ))}
      <button
        type="button"
        class="small"
        disabled={ticked.length === 0 || others.length === 0}
        onClick={() => store.move({ kind: "partition", groups: [ticked, others] })}
      >
        Split
      </button>
    </details>
  );
}
