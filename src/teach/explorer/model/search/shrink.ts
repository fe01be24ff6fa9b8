/** Removes the steps that a violation does not need, and renames servers and commands in order. */
import type { ServerId } from "../../../../core/index.ts";
import { deltaDebug } from "../../../../fuzz/moves/shrink/delta-debugging.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import type { Choice } from "../move.ts";
import type { Start } from "./start.ts";
import { type IsWanted, Trial } from "./trial.ts";
import { type TrialStep, Walk } from "./walk.ts";

type Steps = readonly TrialStep[];

/**
 * A minimal subset of the steps that still causes a wanted violation.
 *
 * @param yieldControl awaited before each attempt
 */
export async function shrink(
  start: Start,
  steps: Steps,
  rule: string,
  isWanted: IsWanted,
  yieldControl: () => Promise<unknown>,
): Promise<Steps> {
  /** The steps that could be taken, if they cause the violation; otherwise null. */
  const replayed = (candidate: Steps): Steps | null => {
    const trial = new Trial(start, rule, isWanted);
    const walk = new Walk(trial, candidate);
    return trial.violated === null ? null : walk.steps;
  };
  const fails = async (candidate: Steps): Promise<boolean> => {
    await yieldControl();
    return replayed(candidate) !== null;
  };
  const fewest = replayed(await deltaDebug(steps, fails)) ?? steps;
  return replayed(withPlainNames(start, fewest)) ?? fewest;
}

/** Commands are x1, x2, ...; and in a new cluster s1 acts first, then s2. */
function withPlainNames(start: Start, steps: Steps): Steps {
  // Steps of the start keep their names. So after such steps no server is renamed, and their
  // commands are not used again.
  const servers = start.steps.length === 0 ? inOrderOfTheirSteps(start, steps) : start.servers;
  const rename = (server: ServerId): ServerId => start.servers[servers.indexOf(server)] ?? server;
  const known = new Set(start.steps.map(({ choice }) => choice.command));
  let commands = 0;
  const nextCommand = (): string => {
    do commands++;
    while (known.has(`x${commands}`));
    return `x${commands}`;
  };
  return steps.map(({ choice, message, age }) => ({
    choice: {
      ...renamed(choice, rename),
      command: choice.command === null ? null : nextCommand(),
    },
    message:
      message === null
        ? null
        : ({ ...message, from: rename(message.from), to: rename(message.to) } as TraceMessage),
    age,
  }));
}

function renamed(choice: Choice, rename: (server: ServerId) => ServerId): Choice {
  const { server, slice, peer } = choice;
  return {
    ...choice,
    server: rename(server),
    slice: slice === null ? null : { ...slice, peer: rename(slice.peer) },
    peer: peer === null ? null : rename(peer),
  };
}

function inOrderOfTheirSteps({ servers }: Start, steps: Steps): readonly ServerId[] {
  return [...new Set([...steps.map(({ choice }) => choice.server), ...servers])];
}
