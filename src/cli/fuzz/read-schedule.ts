/** Reads the `--replay` file. */
import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import { parseSchedule, ScheduleFormatError } from "../../fuzz/moves/schedule-file.ts";
import { cannotBeRead, codeOf } from "../../support/system-error.ts";
import { decodeText } from "../../support/typed-text.ts";
import { badInput } from "../command.ts";

const MAX_SCHEDULE_BYTES = 2 * 64 * 1024 * 1024;

/** @throws CommandError for a file that is not a schedule */
export async function readSchedule(file: string) {
  try {
    return parseSchedule(await readScheduleText(file));
  } catch (error) {
    if (error instanceof ScheduleFormatError) {
      throw badInput(
        `${file}: ${error.message}. lockstep fuzz writes schedules where a run fails.`,
      );
    }
    if (codeOf(error) !== "") {
      throw badInput(cannotBeRead(file, error));
    }
    throw error;
  }
}

/** Reads with a limit, because a wrong file, such as /dev/zero, may be endless. */
async function readScheduleText(file: string): Promise<string> {
  const bytes = await buffer(createReadStream(file, { end: MAX_SCHEDULE_BYTES }));
  if (bytes.length > MAX_SCHEDULE_BYTES)
    throw new ScheduleFormatError("it is too long for a schedule");
  return decodeText(bytes);
}
