/** A trace may be the only record of a rare bug. So no option writes over one. */
import { type Content, identifyContent } from "../../trace-check/index.ts";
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
