/** A trace may be the only record of a rare bug. So no option writes over one. */
import { readFileSync } from "node:fs";
import { type Content, identifyContent } from "../../trace-check/index.ts";
import { statsOf } from "../support/folders.ts";
import { keepWhole } from "../support/keep-whole.ts";
import { badInput } from "./command.ts";

/**
 * Call it before any work. A user who takes the option for a switch, as in `--certificate
 * *.ndjson`, gives it the first trace.
 *
 * @param own what the option writes, if that is a trace too. It may replace such a file.
 * @throws CommandError if the file has a trace
 */
export async function requireNoTrace(
  option: string,
  file: string | null | undefined,
  own?: Content,
): Promise<void> {
  if (!file || file === "-") return;
  const content = await identifyContent(file);
  if (content === "other" || content === own) return;
  throw badInput(
    `${option} ${keepWhole(file)} would overwrite a trace. ${option} takes the file to write: name another one, or delete that trace.`,
  );
}

/**
 * The file for a trace whose name Lockstep chooses. If another trace has that name, it gets a number.
 *
 * @param stem the path without its extension
 */
export function chooseTraceFile(stem: string, trace: string): string {
  for (let number = 1; ; number++) {
    const file = number === 1 ? `${stem}.ndjson` : `${stem}-${number}.ndjson`;
    if (!statsOf(file)?.isFile() || isSameOutput(file, trace)) return file;
  }
}

/** Whether the file has this trace, or an earlier one of the same command. */
function isSameOutput(file: string, trace: string): boolean {
  try {
    const earlier = readFileSync(file, "utf8");
    if (earlier === trace) return true;
    const replay = readReplay(trace);
    return replay !== undefined && replay === readReplay(earlier);
  } catch {
    // A file that cannot be read, or has no header, is no output of ours.
    return false;
  }
}

function readReplay(trace: string): unknown {
  const [header = ""] = trace.split("\n", 1);
  return JSON.parse(header).replay;
}
