import type { Command } from "../../core/index.ts";
import { WRAPPERS, type Wrapper } from "../machine/snapshot-marks.ts";

/** A command with a timestamp is this mark, the time, a space and the command. */
const MARK = "§time ";
const FIRST_CODE_OF_MARK = 0xa7;

/**
 * The command as the log stores it, with the time at which the leader accepted it.
 *
 * @param wrappers those that the command needs. They are written as zeros before the time, which
 * all releases skip: one zero, and as many more as the bits of the wrappers say.
 */
export function withTime(
  command: Command,
  time: number,
  wrappers: readonly Wrapper[] | null,
): Command {
  const zeros =
    wrappers === null
      ? 0
      : 1 + wrappers.reduce((bits, one) => bits | (1 << WRAPPERS.indexOf(one)), 0);
  return `${MARK}${"0".repeat(zeros)}${time} ${command}`;
}

/** The wrappers that a stored command needs; null if its leader has not recorded them. */
export function readWrappers(command: Command): readonly Wrapper[] | null {
  if (!beginsLikeTime(command)) return null;
  const zeros = /^§time (0{1,4})[1-9]\d* /.exec(command)?.[1]?.length;
  return zeros === undefined ? null : WRAPPERS.filter((_, bit) => ((zeros - 1) >> bit) & 1);
}

/**
 * Whether a command would be mistaken for one with a timestamp. It gets a true timestamp then, even
 * if the state machine needs none: all releases remove exactly one.
 */
export function beginsLikeTime(command: Command): boolean {
  // Every command passes here, and one comparison is enough for most.
  return command.charCodeAt(0) === FIRST_CODE_OF_MARK && command.startsWith(MARK);
}

/** The command as it was sent, and its time; 0 if it has none. */
export function timeOf(command: Command): readonly [command: Command, time: number] {
  if (!beginsLikeTime(command)) return [command, 0];
  const end = command.indexOf(" ", MARK.length);
  const time = Number(command.slice(MARK.length, end));
  return Number.isSafeInteger(time) && time > 0 ? [command.slice(end + 1), time] : [command, 0];
}
