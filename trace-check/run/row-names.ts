/** CI follows a test by its name. So a name has no line number, which differs from run to run. */
import type { Section } from "../read/files/sections.ts";
import { groupOf } from "../read/handlers/groups.ts";
import type { RowName } from "../report/formats/rows.ts";

/** A path, written in the same way on each system. */
export function nameFile(file: string): string {
  return file.replaceAll("\\", "/").replace(/^(\.\/)+/, "");
}

/**
 * @param key the result of `executionKey`
 * @param all the files that have lines of the trace
 */
export function nameRow(
  name: string,
  key: string | null = null,
  all: readonly string[] = [],
): RowName {
  const files = [...new Set(all)];
  return {
    name: nameFile(name),
    ...(key !== null && { execution: JSON.parse(key)[1] }),
    ...(files.length > 1 && { files }),
  };
}

/** Each section of one file with its name. The groups under one header follow each other. */
export function nameSections(sections: readonly Section[]): readonly [Section, string][] {
  let headers = 0;
  return sections.map((section, position) => {
    const sharesHeader = (offset: number) =>
      sections[position + offset]?.header.line === section.header.line;
    if (!sharesHeader(-1)) headers++;
    const group = sharesHeader(-1) || sharesHeader(1) ? groupOf(section.header.value) : undefined;
    const number = headers > 1 ? `#${headers}` : "";
    return [section, section.file + number + (group === undefined ? "" : `@${group}`)];
  });
}
