/** One process may run many Rafts. The field `group` keeps their lines apart. */

import { parseRule } from "../../kernel/read/notation.ts";
import { fieldsOf } from "../files/fields.ts";
import { canonicalJson } from "../files/json.ts";
import { Notices } from "../files/notices.ts";
import type { ParsedLine, Section } from "../files/sections.ts";
import { type Batches, mapBatches, receive, type Work } from "../files/work.ts";
import { fieldNamed } from "../lenient/spelling.ts";
import type { HandlerHeader } from "./call.ts";

/** Small groups share one pass over the file, which keeps at most this many lines in memory. */
const MAX_LINES_PER_PASS = 100_000;

/** The group that a line or a header names. A number equals its digits as a string. */
export function groupOf(value: unknown): string | undefined {
  const group = fieldNamed(fieldsOf(value), "group");
  if (group === undefined || group === null) return undefined;
  return typeof group === "string" ? group : canonicalJson(group);
}

/** What reports call an execution. */
export function executionName(first: Section, { execution }: HandlerHeader): string {
  if (execution == null) return first.name;
  const group = groupOf(first.header.value);
  return `execution ${execution}${group === undefined ? "" : `, group ${group}`}`;
}

/**
 * One section for each group, in the order of their first lines. A line without a group has that of
 * the header.
 *
 * @param entries those of the mapping, which may give the field another name
 * @throws TraceFormatError
 */
export function* splitByGroup(
  section: Section,
  entries: readonly string[] = [],
): Work<readonly Section[]> {
  const source = entries
    .map(parseRule)
    .findLast((it) => it?.place === "line" && it.field === "group")?.source;
  if (!section.mayHaveGroups && source === undefined) return [section];
  const findGroup = ({ value }: ParsedLine) =>
    (source && groupOf({ group: source.read(value) })) ??
    groupOf(value) ??
    groupOf(section.header.value);
  const sizes = new Map<Group, number>();
  for (const batch of section.read()) {
    for (const line of yield* receive(batch)) {
      const group = findGroup(line);
      sizes.set(group, (sizes.get(group) ?? 0) + 1);
    }
  }
  if ([...sizes.keys()].every((group) => group === undefined)) return [section];
  const latest: Latest = {};
  return passesOver(sizes).flatMap((groups) => {
    const read = sharedReader(section, groups, findGroup, latest);
    return groups.map((group) => ({
      ...section,
      name: group === undefined ? section.name : `${section.name}, group ${group}`,
      header: { ...section.header, value: headerOf(section, group) },
      initial: section.initial.filter((line) => findGroup(line) === group),
      lineCount: sizes.get(group) ?? 0,
      notices: new Notices().addAll(section.notices),
      read: () => read(group),
    }));
  });
}

type Group = string | undefined;

/** The buffered group of a file that was read last. Each stage of its check reads it again. */
interface Latest {
  group?: Group;
  lines?: readonly ParsedLine[];
}

/** The header, with the fields that its `groups` has for this group. */
function headerOf({ header }: Section, group: Group): unknown {
  const { groups, ...shared } = fieldsOf(header.value);
  if (group === undefined) return shared;
  return { ...shared, ...fieldsOf(fieldsOf(groups)[group]), group };
}

/** Which groups are read together. A large group is alone. */
function passesOver(sizes: ReadonlyMap<Group, number>): Group[][] {
  const passes: Group[][] = [];
  let lines = Number.POSITIVE_INFINITY;
  for (const [group, size] of sizes) {
    lines += size;
    if (lines > MAX_LINES_PER_PASS) {
      passes.push([]);
      lines = size;
    }
    passes.at(-1)?.push(group);
  }
  return passes;
}

/**
 * Returns a function that reads the lines of one of these groups. Reading the first group buffers
 * the lines of the others. Each buffer is freed when the next group is read.
 */
function sharedReader(
  section: Section,
  groups: readonly Group[],
  findGroup: (line: ParsedLine) => Group,
  latest: Latest,
) {
  let kept: Map<Group, ParsedLine[]> | undefined;
  return function* (group: Group): Batches<ParsedLine> {
    if (kept === undefined && groups.length > 1) {
      kept = new Map(groups.map((each) => [each, []]));
      for (const batch of section.read())
        for (const line of yield* receive(batch)) kept.get(findGroup(line))?.push(line);
    }
    const own = kept?.get(group) ?? (latest.group === group ? latest.lines : undefined);
    if (own !== undefined) {
      kept?.delete(group);
      latest.group = group;
      latest.lines = own;
      yield own;
      return;
    }
    // The group is alone in its pass, or is read again after another one.
    yield* mapBatches(section.read(), (lines) => lines.filter((line) => findGroup(line) === group));
  };
}
