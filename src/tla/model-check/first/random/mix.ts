/**
 * What one behavior consists of. Each leaves out some kinds of initiative, so that the others happen
 * often enough to build on each other. Some also leave out kinds of reaction.
 */
import type { Random } from "../../../../support/random.ts";

/**
 * Most are moves of the module. `late` delivers a delayed message, `repeat` any old one, and
 * `partition` splits the servers anew.
 */
export type Initiative = (typeof INITIATIVES)[number][0];

/** Each with the share of behaviors that have it, in a thousand, and its greatest weight there. */
const INITIATIVES = [
  ["timeout", 1000, 6],
  ["replicate", 950, 12],
  ["command", 600, 4],
  ["restart", 500, 2],
  ["slice", 350, 5],
  ["resume", 100, 4],
  ["late", 350, 3],
  ["repeat", 300, 3],
  ["partition", 300, 1],
  ["surprise", 150, 1],
  ["change", 400, 5],
  ["toggle", 350, 5],
  ["compact", 250, 2],
  ["read", 300, 4],
  ["handover", 150, 2],
] as const;

const OF_EXTENSIONS: readonly Initiative[] = ["change", "toggle", "compact", "read", "handover"];

/**
 * The kinds of reaction that a behavior may leave out, each with the share of behaviors that do, in
 * a thousand. A kind is the variable that it changes, so it also covers a user's own reactions.
 */
const REACTIONS = [
  // A leader that appends its empty entry at once has a better log than its rivals.
  ["log", 700],
  ["commitIndex", 150],
  ["lastApplied", 300],
] as const;

/** The rates are in a thousand. */
export interface Mix {
  /** One that stands there twice is drawn twice as often. A number is the index of a new action. */
  readonly initiatives: readonly (Initiative | "react" | "backlog" | number)[];
  /** How often a message is delayed. */
  readonly delays: number;
  /** How often a server puts off what follows from its state, such as to apply an entry. */
  readonly hesitates: number;
  /** How often a server that has reacted loses its requests in flight. Majorities are then bare. */
  readonly cutsShort: number;
  /** How often the server of the last initiative gets the first try at the next one. */
  readonly persists: number;
  /** Whether each server compacts as much as it may. */
  readonly isEager: boolean;
  /** The variables that no reaction changes. */
  readonly leftOutReactions: readonly string[];
}

export function drawMix(random: Random, hasExtensions: boolean): Mix {
  const initiatives: Mix["initiatives"][number][] = INITIATIVES.filter(
    ([kind]) => hasExtensions || !OF_EXTENSIONS.includes(kind),
  ).flatMap(([kind, share, most]) => {
    // Without extensions, a leader appends nothing by itself.
    const isThere = random.happens(kind === "command" && !hasExtensions ? 950 : share);
    return isThere ? Array(random.between(Math.ceil(most / 4), most)).fill(kind) : [];
  });
  const hesitates = random.pick([0, 0, 0, 250]);
  if (hesitates > 0) initiatives.push("react", "react");
  return {
    initiatives,
    hesitates,
    delays: random.pick([0, 0, 100, 250]),
    cutsShort: random.pick([1000, 1000, 500]),
    persists: random.pick([0, 300, 600]),
    isEager: hasExtensions && random.happens(400),
    leftOutReactions: [],
  };
}

/**
 * The same mix with backlogs. A server then gets all old messages to it at once, as after a long
 * partition. One old message seldom meets the state in which it does harm.
 */
export function addBacklogs(mix: Mix): Mix {
  const initiatives = mix.initiatives.filter((kind) => kind !== "late" && kind !== "repeat");
  const backlogs = Array(Math.ceil(initiatives.length / 5)).fill("backlog");
  return { ...mix, initiatives: [...initiatives, ...backlogs] };
}

/** The same mix without some kinds of reaction. */
export function leaveOutReactions(mix: Mix, random: Random): Mix {
  const leftOut = REACTIONS.filter(([, share]) => random.happens(share));
  return { ...mix, leftOutReactions: leftOut.map(([variable]) => variable) };
}

/** The share of behaviors that have a new action, in a thousand, and its greatest weight there. */
const OF_NEW_ACTION = { share: 700, most: 6 };

/** The same mix with some of the new actions, by their indexes. Each weighs as much as a timeout. */
export function addInitiatives(mix: Mix, actions: readonly number[], random: Random): Mix {
  const { share, most } = OF_NEW_ACTION;
  const added = actions.flatMap((index) =>
    random.happens(share) ? Array(random.between(Math.ceil(most / 4), most)).fill(index) : [],
  );
  return { ...mix, initiatives: [...mix.initiatives, ...added] };
}
