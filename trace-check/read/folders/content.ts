/** Says whether a file has a trace, or a part of one, so that no output replaces it. */
import { statsOf } from "../../../src/support/folders.ts";
import { fieldsOf } from "../files/fields.ts";
import { HEADER_TEXT, isEventOfEtcd, isTraceLine } from "../files/logs.ts";
import { firstValueOf } from "../files/sections.ts";
import { isLogName, mayHavePrefix } from "./names.ts";
import { listRecords, readFirstLines } from "./records.ts";

/** `canonical` is a trace that `--canonical` has written, and can write again. */
export type Content = "trace" | "canonical" | "other";

/** It goes by the beginning of the file, because a report may quote a trace further down. */
export async function identifyContent(file: string): Promise<Content> {
  // To read a device or a pipe could block.
  const stats = statsOf(file);
  if (!stats?.isFile() || stats.size === 0) return "other";

  const isLog = isLogName(file);
  const [first] = await readFirstLines(file, 1);
  // It is packed in a way that Lockstep cannot undo, so its name is all that is known.
  if (first === undefined) return isLog ? "trace" : "other";

  const records = listRecords(first, { isUnwrapped: isLog }).map(({ fields }) => fields);
  const behindText = mayHavePrefix(file) ? [fieldsOf(await firstValueOf({ file }))] : [];
  const header = [...records, ...behindText].find(({ format }) =>
    HEADER_TEXT.test(JSON.stringify({ format })),
  );
  if (header !== undefined) return header.canonical === true ? "canonical" : "trace";

  const isLine = (it: unknown) => isTraceLine(it) || isEventOfEtcd(it, { isFirst: true });
  return records.some(isLine) ? "trace" : "other";
}
