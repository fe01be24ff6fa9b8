/** Groups the failures of many runs by their cause. */

/** One failure of one run. */
export interface Sighting {
  /** Failures with the same key are taken for the same bug. */
  readonly key: string;
  readonly property: string;
  /** The rules that the run had broken before. The failure may be only their consequence. */
  readonly after: readonly string[];
  /** How many moves or faults it took. */
  readonly length: number;
}

/** The failures with one key. */
export interface Group<Example extends Sighting> {
  count: number;
  /** The shortest of those with the fewest broken rules before them. */
  example: Example;
  /** The failures that were seen only after this one, and have no row of their own. */
  readonly consequences: Example[];
}

export class Groups<Example extends Sighting> {
  readonly #byKey = new Map<string, Group<Example>>();

  /** In the order in which they were first seen. */
  get all(): readonly Group<Example>[] {
    return [...this.#byKey.values()];
  }

  /** @returns whether its cause is new */
  add(example: Example): boolean {
    const group = this.#byKey.get(example.key);
    if (group === undefined) {
      this.#byKey.set(example.key, { count: 1, example, consequences: [] });
      return true;
    }

    group.count++;
    const { after, length } = group.example;
    if ((example.after.length - after.length || example.length - length) < 0)
      group.example = example;
    return false;
  }
}

/**
 * The groups that get a row. One broken rule often breaks others later. So a failure that was seen
 * only after a rule is named in that rule's row.
 *
 * @param mayFollowFrom false if the order is no evidence, as with a rule that every run breaks
 */
export function foldConsequences<Example extends Sighting>(
  groups: readonly Group<Example>[],
  mayFollowFrom: (failure: Example, rule: Group<Example>) => boolean,
): readonly Group<Example>[] {
  const rows: Group<Example>[] = [];
  // A rule has fewer rules before it than its consequence, so it gets its row first.
  for (const group of groups.toSorted((a, b) => a.example.after.length - b.example.after.length)) {
    const { example } = group;
    const causes = rows.filter(
      (row) => example.after.includes(row.example.property) && mayFollowFrom(example, row),
    );
    for (const { consequences } of causes) consequences.push(example);
    if (causes.length === 0) rows.push({ ...group, consequences: [] });
  }
  return rows;
}

/** A text without what differs from run to run: numbers, addresses, lists and objects. */
export function maskValues(text: string): string {
  return text.replaceAll(/0x[\da-f]+|-?\d+/gi, "#").replaceAll(/\[[^\]]*\]|\{.*\}/g, "#");
}
