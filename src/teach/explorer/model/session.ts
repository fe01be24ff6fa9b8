/** An execution, the current position in it, and its abandoned branches. */
import type { ServerId } from "../../../core/index.ts";
import { type Frame, firstFrame, nextFrame } from "./frame.ts";
import type { Move } from "./move.ts";
import { LivePath, type Path } from "./path.ts";
import { SpecSide } from "./spec-side.ts";

export interface Session {
  readonly spec: SpecSide;
  readonly path: Path;
  readonly position: number;
  /**
   * The paths that the user left by making another move at an earlier position. The latest is
   * first.
   */
  readonly branches: readonly LivePath[];
}

const MAX_BRANCHES = 12;

/**
 * A new cluster.
 *
 * @param voters how many of the servers vote at first; null if the members cannot change
 */
export function newSession(size: number, voters: number | null = null): Session {
  const servers = Array.from({ length: size }, (_, i): ServerId => `s${i + 1}`);
  const spec = new SpecSide(servers, voters === null ? null : servers.slice(0, voters));
  return { spec, path: new LivePath([firstFrame(servers, spec)]), position: 0, branches: [] };
}

export function frameOf({ path, position }: Session): Frame {
  return path.at(position);
}

/**
 * Makes a move at the current position. If the path continues differently there, it is kept as a
 * branch.
 */
export function makeMove(session: Session, move: Move): Session | string {
  const { path, position, spec, branches } = session;
  if (!(path instanceof LivePath)) return "a recorded trace is only looked at";
  const existingNext = position + 1 < path.length ? path.at(position + 1) : null;
  // The same move again only goes forward, so the rest of the path stays.
  if (existingNext !== null && JSON.stringify(existingNext.move) === JSON.stringify(move)) {
    return { ...session, position: position + 1 };
  }
  const next = nextFrame(frameOf(session), move, spec);
  if (typeof next === "string") return next;
  return {
    ...session,
    path: path.with(position, next),
    position: position + 1,
    branches: existingNext === null ? branches : withBranch(branches, path),
  };
}

function withBranch(branches: readonly LivePath[], path: LivePath): readonly LivePath[] {
  return [path, ...branches.filter((branch) => branch !== path)].slice(0, MAX_BRANCHES);
}

/** Makes moves, one after the other; says which of them cannot be made, and why. */
export function makeAll(session: Session, moves: readonly Move[]): Session | string {
  let now: Session = session;
  for (const [index, move] of moves.entries()) {
    const next = makeMove(now, move);
    if (typeof next === "string") return `move ${index + 1}: ${next}`;
    now = next;
  }
  return now;
}

export function goTo(session: Session, position: number): Session {
  const last = session.path.length - 1;
  return { ...session, position: Math.max(0, Math.min(last, position)) };
}

/** Switches to a branch, at the last moment that it shares with the path. */
export function takeBranch(session: Session, branch: LivePath): Session {
  const { path, branches } = session;
  if (!(path instanceof LivePath)) return session;
  const others = branches.filter((each) => each !== branch);
  return {
    ...session,
    path: branch,
    position: forkOf(path, branch),
    branches: withBranch(others, path),
  };
}

/**
 * The last position at which two paths have the very same frame object. Both must be live paths,
 * because the other kinds make their frames anew.
 */
export function forkOf(path: Path, branch: Path): number {
  const last = Math.min(path.length, branch.length) - 1;
  let shared = 0;
  while (shared < last && path.at(shared + 1) === branch.at(shared + 1)) shared++;
  return shared;
}

/** The moves that lead to a position. */
export function movesTo(path: Path, position: number): readonly Move[] {
  return Array.from({ length: position }, (_, i) => path.at(i + 1).move).filter(
    (move): move is Move => move !== null,
  );
}
