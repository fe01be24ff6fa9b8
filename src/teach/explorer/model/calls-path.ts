/** A handler trace. Its calls are not steps of Raft.tla, so the command has checked them. */
import { changeLog, type Recording, type ShownEntry } from "../../../../trace-check/browser.ts";
import type { Frame, TakenStep } from "./frame.ts";
import { choice } from "./move.ts";
import { Path } from "./path.ts";
import { flightsOf, networkAt } from "./recorded.ts";
import { SpecSide } from "./spec-side.ts";
import { type ClusterView, viewOf } from "./view.ts";

export class CallsPath extends Path {
  readonly recording: Recording;
  readonly spec: SpecSide;
  readonly length: number;
  readonly divergesAt: number | null;
  readonly violated = new Map<string, number>();
  readonly #initial;
  readonly #flights;

  constructor(recording: Recording) {
    super();
    const { servers, calls, explanation, failure } = recording;
    this.recording = recording;
    this.spec = new SpecSide(servers);
    this.length = calls.length + 1;
    // A recording that fails ends with the call or the move that fails.
    this.divergesAt = explanation === null && failure === undefined ? null : calls.length;
    this.#initial = this.spec.initial();
    this.#flights = flightsOf(calls.map(({ event }) => event));
  }

  at(position: number): Frame {
    const step = this.stepAt(position);
    return {
      state: this.#initial,
      view: this.#viewAt(position),
      cluster: null,
      network: {
        ...networkAt(this.#flights, position, this.length - 1),
        down: this.#downAt(position),
      },
      timers: new Map(),
      seqs: new Map(),
      forgotten: null,
      move: step && { kind: "step", choice: choice(step.event.action, step.event.server, {}) },
      step,
      broken: [],
    };
  }

  stepAt(position: number): TakenStep | null {
    const event = this.recording.calls[position - 1]?.event;
    if (event === undefined) return null;
    const received = this.#flights.get(event.received ?? "")?.message ?? null;
    return { event, received, calls: null, divergence: null, trace: null };
  }

  termAt(position: number, server: string): number {
    return this.#viewAt(position).servers.get(server)?.currentTerm ?? 0;
  }

  #downAt(position: number): ReadonlySet<string> {
    const calls = this.recording.calls.slice(0, position);
    const isDown = (id: string) => calls.findLast(({ server }) => server === id)?.isDown;
    return new Set(this.recording.servers.filter(isDown));
  }

  /**
   * Replays the logged changes from the beginning. It changes new copies of the servers in place.
   */
  #viewAt(position: number): ClusterView {
    const { initial, calls } = this.recording;
    const empty = viewOf(this.#initial, this.spec.servers, this.spec.names).servers;
    const servers = new Map(
      [...empty].map(([id, state]) => [id, { ...state, log: [] as ShownEntry[] }]),
    );
    for (const change of [...initial, ...calls.slice(0, position)]) {
      const state = servers.get(change.server);
      if (state !== undefined) changeLog(Object.assign(state, change.variables).log, change);
    }
    return { servers, committed: [] };
  }
}
