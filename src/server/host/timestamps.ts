import type { Command } from "../../core/index.ts";

/** A command with a timestamp is this mark, the time, a space and the command. */
const MARK = "§time ";
const FIRST_CODE_OF_MARK = 0xa7;

/**
 * The command as the log stores it, with the time at which the leader accepted it.
 *
 * @param zeros how many to write before the time. They are the record of the wrappers.
 */
export function withTime(command: Command, time: number, zeros = 0): Command {
  return `${MARK}${"0".repeat(zeros)}${time} ${command}`;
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
