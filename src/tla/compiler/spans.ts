/** Where the nodes of a tree end. The explorer marks a formula from its start to its end. */
import type { SourceLocation } from "../engine/errors.ts";

type End = Pick<SourceLocation, "line" | "column">;

/** The key is the `place` object itself, so a copy of it has no end. */
const ENDS = new WeakMap<SourceLocation, End>();

/** The place of a node, with the position of its last character. */
export function spanning({ module, line, column }: SourceLocation, end: End): SourceLocation {
  const place = { module, line, column };
  ENDS.set(place, end);
  return place;
}

/** The last line and column of the node at `place`, in a tree that this process has parsed. */
export function endOf(place: SourceLocation): End {
  return ENDS.get(place) ?? place;
}
