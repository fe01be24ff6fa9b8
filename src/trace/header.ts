import { suggestion } from "../support/suggest.ts";
import { FormatError, WHOLE_VALUE } from "./error.ts";
import {
  SERVER_NAME,
  TRACE_FORMAT,
  TRACE_VERSION,
  TRACE_VERSION_OF_CHANGES,
  type TraceHeader,
  VARIABLES,
} from "./format.ts";
import { checkInitial } from "./initial.ts";
import {
  asObject,
  type Check,
  checkElements,
  checkShape,
  describeValue,
  type KeyCount,
  oneOf,
  type Shape,
  shape,
  text,
} from "./shape.ts";

const implementationShape: Shape<KeyCount> = shape<KeyCount>(
  "the implementation",
  { name: text("a name"), version: text("a version") },
  ["name", "version"],
);

/** The value as the name of a server. Throws a FormatError. */
export const serverName = (value: unknown): string => {
  if (typeof value === "string" && SERVER_NAME.test(value)) return value;
  throw new FormatError(
    WHOLE_VALUE,
    `${describeValue(value)} is not the name of a server`,
    "Write 1 to 64 letters, digits and . _ : @ / -, beginning with a letter or digit",
  );
};

const variableName: Check<unknown> = (value) => oneOf(value, VARIABLES, "a variable");

const headerShape: Shape<KeyCount> = shape<KeyCount>(
  "the header",
  {
    // `checkFormat` has checked these two.
    format: () => {},
    version: () => {},
    servers: (value, form) => checkNames(value, "servers", serverName, form, { minimum: 1 }),
    variables: (value, form) => checkNames(value, "variables", variableName, form, { minimum: 0 }),
    voters: (value, form) => checkNames(value, "voters", serverName, form, { minimum: 1 }),
    implementation: (value, form) => checkShape(value, implementationShape, form),
    // Checked below, after the servers that it names.
    initial: () => {},
    goesByApplied: (value) => {
      if (value === true) return;
      throw new FormatError(
        WHOLE_VALUE,
        `${describeValue(value)} is not true`,
        "Write true, or leave the field out",
      );
    },
    server: serverName,
    execution: nonEmptyText,
    seed: (value) => {
      if (Number.isSafeInteger(value)) return;
      throw new FormatError(
        WHOLE_VALUE,
        `${describeValue(value)} is not an integer`,
        "Write the seed as an integer",
      );
    },
    replay: text("a command"),
    note: text("a note"),
  },
  ["format", "version", "servers", "variables", "implementation"],
);

/**
 * Checks the first line of a trace, parsed. Throws a FormatError.
 *
 * @returns the same value, known to be a header of this version
 */
export function checkHeader(value: unknown, form: KeyCount): TraceHeader {
  checkFormat(asObject(value, "the header"));
  checkShape(value, headerShape, form);
  const header = value as TraceHeader;
  if ((header.server === undefined) !== (header.execution === undefined)) {
    throw new FormatError(
      header.server === undefined ? "server" : "execution",
      "server and execution come together or not at all",
      "Where each server writes a file of its own, name both; where one file has all servers, neither",
    );
  }
  if (header.server !== undefined && !header.servers.includes(header.server)) {
    throw new FormatError(
      "server",
      `${describeValue(header.server)} is not in the cluster${suggestion(header.server, header.servers)}`,
      `Name one of the header's servers: ${header.servers.join(", ")}`,
    );
  }
  checkVoters(header);
  if (header.initial !== undefined) {
    try {
      // The keys inside `initial` must be counted too, or the line would seem to have a duplicate
      // key.
      form.keys += checkInitial(header.initial, header);
    } catch (error) {
      throw error instanceof FormatError ? error.inside("initial") : error;
    }
  }
  return header;
}

/**
 * The first voters must come first in `servers`, so that many traces share one model in the
 * checker.
 */
function checkVoters({ version, servers, voters }: TraceHeader): void {
  if ((voters !== undefined) !== (version === TRACE_VERSION_OF_CHANGES)) {
    throw new FormatError(
      "voters",
      voters === undefined
        ? "the field is missing from the header"
        : `version ${version} has no such field`,
      `Write "version":${TRACE_VERSION_OF_CHANGES} and voters where the members may change, and neither where they may not`,
    );
  }
  if (voters === undefined) return;
  const first = servers.slice(0, voters.length);
  if (first.length === voters.length && first.every((server) => voters.includes(server))) return;
  throw new FormatError(
    "voters",
    "these are not the first of servers",
    "List those that vote at first in both, and behind them in servers all that join later",
  );
}

const JOIN_PARTS =
  "If the log was rotated, give all its parts to `cat OLD NEW | lockstep check -` instead";

/** A log that was rotated or truncated begins like this. */
function messagesWithoutHeader(): FormatError {
  return new FormatError(
    "format",
    "the trace begins without a header",
    `Begin the file with {"format":"lockstep-raft-wire","version":1,"servers":[...]}, or with "lockstep-raft-handlers" if each line is a whole call. If its first lines were cut off, add "lateStart":true, and the "voters" at the cut. ${JOIN_PARTS}`,
  );
}

/** The error for a handler trace whose first line is a call. */
export function callsWithoutHeader(): FormatError {
  return new FormatError(
    "format",
    "the trace begins without a header",
    `Begin the file with {"format":"lockstep-raft-handlers","version":1,"servers":[...]}, and list all servers. ${JOIN_PARTS}`,
  );
}

/** The error for a handler trace or a wire trace whose first line is no header. */
export function describeMissingHeader(first: Readonly<Record<string, unknown>>): FormatError {
  return first.state === undefined ? messagesWithoutHeader() : callsWithoutHeader();
}

function checkFormat(header: Readonly<Record<string, unknown>>): void {
  if (header.format === undefined) {
    // The first line may be an event. One with `action` is a step, and one with only `state` is a
    // call.
    if (header.state !== undefined && header.action === undefined) throw callsWithoutHeader();
    const hasMessage = (header.sent ?? header.received ?? header.restarted) !== undefined;
    if (hasMessage && header.action === undefined) throw messagesWithoutHeader();
    throw new FormatError(
      "format",
      header.action === undefined ? "the field is missing" : "the trace begins without a header",
      `Begin the file with a line that has "format":"${TRACE_FORMAT}","version":${TRACE_VERSION}; see spec/TRACE.md. ${JOIN_PARTS}`,
    );
  }
  if (header.format === "lockstep-raft-handlers") {
    throw new FormatError(
      "format",
      "this is a handler trace, which only lockstep check reads",
      "Run lockstep check on it; with --open it shows the divergence in the explorer, with --minimise it writes the steps that lead there",
    );
  }
  if (header.format === "lockstep-raft-wire") {
    throw new FormatError(
      "format",
      "this is a wire trace, which has only messages and no steps",
      "Run lockstep check on it; with --open it shows a failure as a picture",
    );
  }
  if (header.format !== TRACE_FORMAT) {
    throw new FormatError(
      "format",
      `${describeValue(header.format)} is not a trace of Raft`,
      `Give a file whose header has "format":"${TRACE_FORMAT}"`,
    );
  }
  if (header.version !== TRACE_VERSION && header.version !== TRACE_VERSION_OF_CHANGES) {
    throw new FormatError(
      "version",
      `version ${describeValue(header.version)} is not known, this reads versions ${TRACE_VERSION} and ${TRACE_VERSION_OF_CHANGES}`,
      `Write version ${TRACE_VERSION}, or use the release of Lockstep that introduced the other`,
    );
  }
}

function nonEmptyText(value: unknown): void {
  if (typeof value === "string" && value !== "") return;
  throw new FormatError(
    WHOLE_VALUE,
    `${describeValue(value)} is not a name`,
    "Write a string that is not empty",
  );
}

/** A list of names, each once. */
function checkNames(
  value: unknown,
  what: string,
  check: Check<unknown>,
  form: KeyCount,
  { minimum }: { readonly minimum: number },
): void {
  const names = checkElements(value, what, check, form);
  if (names.length < minimum) {
    throw new FormatError(WHOLE_VALUE, "the list is empty", `List all ${what} of the cluster`);
  }
  const seen = new Set<unknown>();
  for (let index = 0; index < names.length; index++) {
    if (seen.has(names[index])) {
      throw new FormatError(
        `[${index}]`,
        `${describeValue(names[index])} is listed twice`,
        "List each once",
      );
    }
    seen.add(names[index]);
  }
}
