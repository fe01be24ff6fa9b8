/** An execution as a sequence of moments. A position is the index of a moment. */
import type { ServerId } from "../../../core/index.ts";
import type { Frame, TakenStep } from "./frame.ts";

/** For each violated property, the position of the step that first violated it. */
export type Violations = ReadonlyMap<string, number>;

export abstract class Path {
  /** How many moments there are: one more than moves. Never 0. */
  abstract readonly length: number;
  /** The position of the step at which spec and code diverge; null if they do not. */
  abstract readonly divergesAt: number | null;
  /** The properties that are violated anywhere on it. */
  abstract readonly violated: Violations;
  abstract at(position: number): Frame;
  /**
   * The step that led to a moment; null after another move. It is cheaper to get than the moment.
   */
  abstract stepAt(position: number): TakenStep | null;
  /** The term of a server at a moment. */
  abstract termAt(position: number, server: ServerId): number;

  /** The properties that were violated up to a moment. */
  violatedAt(position: number): Violations {
    return new Map([...this.violated].filter(([, at]) => at <= position));
  }
}

export interface PositionedStep extends TakenStep {
  readonly position: number;
}

/** The steps from one position to another, both included. */
export function stepsOf(path: Path, first: number, last: number): readonly PositionedStep[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i).flatMap((position) => {
    const step = path.stepAt(position);
    return step === null ? [] : { ...step, position };
  });
}

/** A path that the user builds move by move. Paths share the moments that they have in common. */
export class LivePath extends Path {
  readonly violated: Violations;
  readonly #frames: readonly Frame[];

  constructor(frames: readonly Frame[], violated: Violations = new Map()) {
    super();
    this.#frames = frames;
    this.violated = violated;
  }

  /** The path up to a position, with one more moment. */
  with(position: number, next: Frame): LivePath {
    const violated = new Map(this.violatedAt(position));
    for (const name of next.broken) if (!violated.has(name)) violated.set(name, position + 1);
    return new LivePath([...this.#frames.slice(0, position + 1), next], violated);
  }

  get length(): number {
    return this.#frames.length;
  }

  at(position: number): Frame {
    const frame = this.#frames[position];
    if (frame === undefined) throw new RangeError(`there is no moment ${position}`);
    return frame;
  }

  stepAt(position: number): TakenStep | null {
    return this.#frames[position]?.step ?? null;
  }

  termAt(position: number, server: ServerId): number {
    return this.at(position).cluster?.get(server)?.currentTerm ?? 0;
  }

  get divergesAt(): number | null {
    const position = this.#frames.findIndex(({ step }) => step?.divergence != null);
    return position < 0 ? null : position;
  }
}
