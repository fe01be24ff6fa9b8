/** What a host may give to the core: the types of rule 8, and the `@requires` of rule 2. */
import {
  type Command,
  type Configuration,
  isOfMembers,
  type Members,
  type Message,
} from "../../../core/index.ts";
import type { calls } from "../../host/core-calls.ts";

export type CallName = keyof typeof calls;

type Test = (value: unknown) => boolean;

const whole: Test = (value) => Number.isInteger(value) && Math.abs(value as number) <= 2 ** 50;
const text: Test = (value) => typeof value === "string";
const boolean: Test = (value) => typeof value === "boolean";
const callback: Test = (value) => typeof value === "function";
const object: Test = (value) => typeof value === "object" && value !== null;

function optional(test: Test): Test {
  return (value) => value === undefined || test(value);
}

function orNull(test: Test): Test {
  return (value) => value === null || test(value);
}

function arrayOf(test: Test): Test {
  return (value) => Array.isArray(value) && value.every(test);
}

/** A plain object without other fields. */
function plain(fields: Readonly<Record<string, Test>>): Test {
  const tests = Object.entries(fields);
  return (value) => {
    if (!object(value) || Object.getPrototypeOf(value) !== Object.prototype) return false;
    const given = value as Record<string, unknown>;
    for (const name in given) if (!Object.hasOwn(fields, name)) return false;
    return tests.every(([name, test]) => test(given[name]));
  };
}

const servers: Test = (value) =>
  arrayOf(text)(value) && new Set(value as string[]).size === (value as string[]).length;
const entries = arrayOf(plain({ term: whole, command: orNull(text) }));
const ofHost = { addresses: optional(object), left: optional(servers) };
const configuration = plain({ voters: servers, newVoters: servers, learners: servers, ...ofHost });
const snapshot = {
  lastIncludedIndex: whole,
  lastIncludedTerm: whole,
  data: text,
  configuration: optional(configuration),
};

const BODIES: Readonly<Record<Message["type"], Readonly<Record<string, Test>>>> = {
  RequestVoteRequest: { lastLogIndex: whole, lastLogTerm: whole },
  RequestVoteResponse: { voteGranted: boolean },
  AppendEntriesRequest: { prevLogIndex: whole, prevLogTerm: whole, entries, leaderCommit: whole },
  AppendEntriesResponse: {
    success: boolean,
    matchIndex: optional(whole),
    prevLogIndex: optional(whole),
    lastLogIndex: optional(whole),
  },
  InstallSnapshotRequest: snapshot,
  ConfirmLeadershipRequest: { round: whole },
  ConfirmLeadershipResponse: { round: whole },
  TimeoutNow: {},
};

const HEADER = { id: text, type: text, from: text, to: text, term: whole };
const MESSAGES = new Map(
  Object.entries(BODIES).map(([type, body]) => [type, plain({ ...HEADER, ...body })]),
);
const message: Test = (value) => MESSAGES.get((value as Message).type)?.(value) === true;

const options = plain({
  id: text,
  servers,
  joins: optional(boolean),
  observer: optional(orNull(callback)),
  appendsNoOp: optional(boolean),
  maxEntriesPerRequest: optional(whole),
  maxCharactersPerRequest: optional(whole),
  maxRequestsInFlight: optional(whole),
  maxEntriesPerApply: optional(whole),
  makeEntries: optional(callback),
});

const stored = plain({
  currentTerm: whole,
  votedFor: orNull(text),
  snapshot: optional(orNull(plain(snapshot))),
  log: entries,
});

const PARAMETERS: Readonly<Record<CallName, readonly Test[]>> = {
  changeMembers: [object, plain({ voters: servers, learners: optional(servers), ...ofHost })],
  compactLog: [object, whole, text],
  createServer: [options],
  electionTimeout: [object],
  heartbeat: [object],
  leaderTimeout: [object],
  propose: [object, arrayOf(text)],
  receive: [object, message],
  requestRead: [object],
  restart: [options, stored],
  stepDown: [object],
  takeOutput: [object],
  transferLeadership: [object, text],
};

/** Whether the arguments of a call have their types. */
export function haveTheirTypes(name: CallName, args: readonly unknown[]): boolean {
  const tests = PARAMETERS[name];
  return args.length === tests.length && tests.every((test, index) => test(args[index]));
}

/**
 * The `@requires` of the calls on a running server, by their texts in HOST_CALLS. Those of
 * `createServer` and `restart` are rules 1 and 5.
 */
export const REQUIRES: Readonly<Record<string, (args: readonly unknown[]) => boolean>> = {
  "@requires AreMembers(members)": ([, members]) => {
    const { voters, learners = [] } = members as Members;
    return voters.length > 0 && voters.every((voter) => !learners.includes(voter));
  },
  "@requires commands.every((command) => !HasMembers(command))": ([, commands]) =>
    !(commands as readonly Command[]).some(isOfMembers),
};

/** All that Raft reads of a configuration. */
export function textOfMembers(members: Configuration | null | undefined): string {
  return members ? `${members.voters};${members.newVoters};${members.learners}` : "";
}

/** All of a message but its `id` and the `data` of a snapshot, which the host may change. */
export function textOf(message: Message): string {
  let text = `${message.type} from ${message.from} to ${message.to} in term ${message.term}`;
  // The monitor compares these texts. So the order of the fields comes from BODIES, and not from
  // the message, which may have been decoded.
  for (const name in BODIES[message.type]) {
    const value: unknown = Reflect.get(message, name);
    if (name === "data" || value === undefined) continue;
    if (name === "configuration") text += `, members ${textOfMembers(value as Configuration)}`;
    else text += `, ${name} ${name === "entries" ? JSON.stringify(value) : value}`;
  }
  return text;
}
