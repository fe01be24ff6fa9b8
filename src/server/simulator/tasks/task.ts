import type { Operator } from "../operator.ts";

/** Something that an operator does. It begins and ends with a cluster whose members all run. */
export interface Task {
  readonly name: string;
  /** The fewest members that it needs; by default one. */
  readonly members?: number;
  /** It empties or rewrites a folder, after which no trace can be continued. */
  readonly endsTraces?: true;
  run(operator: Operator): Promise<void>;
}
