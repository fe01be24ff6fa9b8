/** The lines `chaos` of a wire trace: what the clients of a chaos test have asked and seen, and why its plan is red. */
import { FormatError } from "../../../src/trace/error.ts";
import { isObject } from "../../kernel/read/json.ts";

const REQUESTS = ["propose", "read", "inspect"] as const;
const CHANGES = ["add", "remove"] as const;

/** The ways in which a Raft can fail to make progress. */
export const STALLS = [
  "MajorityElects",
  "MajorityCommits",
  "FollowerGetsEntries",
  "FollowerAnswers",
  "FollowerAcceptsEntries",
  "SnapshotIsInstalled",
  "FollowerApplies",
  "StateShowsCommands",
  "LeaderLasts",
] as const;

/** What a test has not shown. */
export const LACKS = [
  "CallsAreRight",
  "TimeIsVirtual",
  "ServerStarts",
  "ServerStops",
  "StepEnds",
  "TakesAllSteps",
  "UsesNetwork",
  "LogsMessages",
  "LogsApplied",
  "LinksAreRight",
  "WaitsFitPace",
  "ClientsAreAnswered",
  "RequestsEnd",
  "CommandsAreShown",
  "CommandRunsOnce",
  "ReadWorks",
  "InspectWorks",
  "CompactWorks",
  "AddWorks",
  "RemoveWorks",
  "TransferWorks",
  "UnplugWorks",
  "RetryWorks",
  "SeedIsDecided",
  "RunsFinish",
] as const;

export const OBLIGATIONS = [...STALLS, ...LACKS, "NoError", "AnswerIsApplied"] as const;

export type StallName = (typeof STALLS)[number];
export type LackName = (typeof LACKS)[number];
/** Each cause that the plan of a chaos test writes. */
export type ObligationName = (typeof OBLIGATIONS)[number];
export type RequestKind = (typeof REQUESTS)[number];
export type ChangeKind = (typeof CHANGES)[number];

/** The id of a proposal is its command. */
export type Observation =
  | { readonly is: "request"; readonly id: string; readonly kind: RequestKind }
  | { readonly is: "answer"; readonly id: string; readonly state: readonly string[] | undefined }
  | { readonly is: "rejection"; readonly id: string }
  /** It has ended with an error. A command may still run. */
  | { readonly is: "unknown"; readonly id: string }
  | {
      readonly is: "change";
      readonly id: string;
      readonly kind: ChangeKind;
      readonly member: string;
    }
  /** A client gives an earlier command to a server again. */
  | { readonly is: "retry"; readonly id: string }
  | {
      readonly is: "failure";
      readonly name: ObligationName;
      readonly text: string;
      /** A narrower name, such as that of one error. */
      readonly cause: string | undefined;
      /** Who has failed, if that is not the line's server. */
      readonly subject: string | undefined;
    };

/** @throws FormatError */
export function readObservation(value: unknown): Observation {
  const fields = isObject(value) ? value : {};
  const { id, answered, state, refused, unknown, retry, stalled, failed = stalled, text } = fields;
  const kind = REQUESTS.find((it) => typeof fields[it] === "string");
  if (kind !== undefined) return { is: "request", id: fields[kind] as string, kind };
  if (typeof refused === "string") return { is: "rejection", id: refused };
  if (typeof unknown === "string") return { is: "unknown", id: unknown };
  if (typeof retry === "string") return { is: "retry", id: retry };
  const change = CHANGES.find((it) => typeof fields[it] === "string");
  if (change !== undefined && typeof id === "string")
    return { is: "change", id, kind: change, member: fields[change] as string };

  const isState = Array.isArray(state) && state.every((it) => typeof it === "string");
  if (typeof answered === "string" && (isState || state === undefined))
    return { is: "answer", id: answered, state };
  const name = OBLIGATIONS.find((it) => it === failed);
  const [cause, subject] = [fields.cause, fields.subject].map((it) =>
    typeof it === "string" ? it : undefined,
  );
  if (name !== undefined && typeof text === "string")
    return { is: "failure", name, text, cause, subject };
  throw new FormatError(
    "chaos",
    "it is no request, answer, rejection or failure of a chaos test",
    "Write it as docs/traces.md shows. If the field is your own, add --read line.ignore=chaos",
  );
}
