/** Checks of what the spec's variables and messages may hold, each by its domain. */

import { withArticle } from "../support/counted.ts";
import { suggestion } from "../support/suggest.ts";
import { FormatError, WHOLE_VALUE } from "./error.ts";
import type { TraceConfiguration, TraceVariable } from "./format.ts";
import { type Domain, ROLES, VARIABLE } from "./protocol/index.ts";
import {
  asArray,
  asObject,
  boolean,
  type Check,
  checkElements,
  checkShape,
  describeValue,
  integer,
  oneOf,
  shape,
} from "./shape.ts";
import type { TraceForm } from "./trace-form.ts";

/** The check of a value of the domain; `name` says what it is. */
export function checkOf(name: string, domain: Domain): Check<TraceForm> {
  switch (domain) {
    case "natural":
      return integer(0, kindOf(name));
    case "positive":
      return integer(1, kindOf(name) === "an index" ? "the index of an entry" : kindOf(name));
    case "boolean":
    case "true":
    case "false":
      return boolean;
    case "vote":
      return checkVotedFor;
    case "servers":
      return checkVotes;
    case "role":
      return (value) => oneOf(value, ROLES, "a role");
    case "entries":
      return checkEntries;
    case "server":
      // `checkFromAndTo` checks the sender and the receiver together.
      return () => {};
  }
}

/** A number is a term or a round if its name says so, and otherwise an index. */
function kindOf(name: string): string {
  const [kind = "index"] = /term|round/i.exec(name) ?? [];
  return withArticle(kind.toLowerCase());
}

/** The check of what an event logs of a variable, which must be one that the header lists. */
export function checkVariable(variable: TraceVariable): Check<TraceForm> {
  const { domain, isByPeer } = VARIABLE[variable];
  const check = isByPeer
    ? byPeer(integer(domain === "positive" ? 1 : 0, withArticle(variable)))
    : variable === "log"
      ? checkLogChange
      : checkOf(variable, domain);
  return (value, form) => {
    if (!form.variables.has(variable)) {
      throw new FormatError(
        WHOLE_VALUE,
        `the header does not list ${variable} among its variables`,
        "List it in the header and log it wherever it changes, or leave it out of every event",
      );
    }
    check(value, form);
  };
}

const entryShape = shape<TraceForm>(
  "an entry",
  { term: integer(1, "the term of an entry"), command: checkCommand },
  ["term", "command"],
);

/** A command; null in a leader's empty entry. */
export function checkCommand(value: unknown): void {
  if (typeof value === "string" || value === null) return;
  throw new FormatError(
    WHOLE_VALUE,
    `${describeValue(value)} is not a command`,
    "Write the command as a string (its JSON, its hash), or null for a leader's empty entry",
  );
}

/** A list of entries, as in a message or a change of the log. */
function checkEntries(value: unknown, form: TraceForm): void {
  checkElements(value, "the entries", checkEntry, form);
}

const checkEntry: Check<TraceForm> = (value, form) => checkShape(value, entryShape, form);

const configurationShape = shape<TraceForm>(
  "a configuration",
  { voters: checkMembers, newVoters: checkMembers, learners: checkMembers },
  ["voters", "newVoters", "learners"],
);

/** Checks the members of a configuration. */
export function checkConfiguration(value: unknown, form: TraceForm): void {
  checkShape(value, configurationShape, form);
  const { voters, newVoters, learners } = value as TraceConfiguration;
  if (voters.length === 0) {
    throw new FormatError("voters", "the list is empty", "Name who votes");
  }
  // In a joint phase, an old voter may also be listed as a learner, which it will become.
  const lasting = newVoters.length === 0 ? voters : newVoters;
  const both = learners.find((learner) => lasting.includes(learner));
  if (both === undefined) return;
  throw new FormatError(
    "learners",
    `${describeValue(both)} is a voter as well`,
    "Name each server once",
  );
}

function checkMembers(value: unknown, form: TraceForm): void {
  checkServers(value, "the members", "that take part", form);
}

function checkVotedFor(value: unknown, form: TraceForm): void {
  if (value === null || (typeof value === "string" && form.servers.has(value))) return;
  const guess = typeof value === "string" ? suggestion(value, form.servers) : "";
  throw new FormatError(
    WHOLE_VALUE,
    `${describeValue(value)} is not in the cluster${guess}`,
    `Write null for nobody, or one of the header's servers: ${[...form.servers].join(", ")}`,
  );
}

const checkFromIndex = integer(1, "the index of an entry");

function checkLogChange(value: unknown, form: TraceForm): void {
  const change = asArray(value, "a change of the log");
  if (change.length !== 2) {
    throw new FormatError(
      WHOLE_VALUE,
      `a change of the log has 2 elements, not ${change.length}`,
      "Write [fromIndex, newEntries]: the log is cut before fromIndex, and newEntries follow",
    );
  }
  checkElements([change[0]], "fromIndex", checkFromIndex, form);
  try {
    checkEntries(change[1], form);
  } catch (error) {
    throw error instanceof FormatError ? error.inside("[1]") : error;
  }
}

function checkVotes(value: unknown, form: TraceForm): void {
  checkServers(value, "votesGranted", "that granted a vote", form);
}

/** Checks a list of servers without duplicates. `who` describes them in the message. */
function checkServers(value: unknown, name: string, who: string, form: TraceForm): void {
  const seen = new Set<unknown>();
  const checkVoter: Check<TraceForm> = (voter) => {
    if (typeof voter !== "string" || !form.servers.has(voter)) {
      throw new FormatError(
        WHOLE_VALUE,
        `${describeValue(voter)} is not in the cluster`,
        `Name the header's servers ${who}: ${[...form.servers].join(", ")}`,
      );
    }
    if (seen.has(voter))
      throw new FormatError(
        WHOLE_VALUE,
        `${describeValue(voter)} is listed twice`,
        "List each once",
      );
    seen.add(voter);
  };
  checkElements(value, name, checkVoter, form);
}

/** An object with an index for some of the acting server's peers. */
function byPeer(check: Check<TraceForm>): Check<TraceForm> {
  return (value, form) => {
    const indexes = asObject(value, "the indexes by peer");
    for (const peer in indexes) {
      // Every key must be counted, as in `checkShape`: see `KeyCount`.
      form.keys++;
      if (!form.servers.has(peer) || peer === form.server) {
        throw new FormatError(
          describeValue(peer),
          peer === form.server ? "this is the server itself" : "this is not in the cluster",
          "Write an index for the peers whose index changed, without the server itself",
        );
      }
      try {
        check(indexes[peer], form);
      } catch (error) {
        throw error instanceof FormatError ? error.inside(peer) : error;
      }
    }
  };
}
