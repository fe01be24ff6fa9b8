/** The lines that etcd-io/raft writes when it is built with the tag `with_tla` (its state_trace.go). */
import type { Role } from "../../src/protocol/index.ts";
import { withCommas } from "../../src/trace/counted.ts";
import { FormFault } from "../../src/trace/error.ts";
import { asArray, asObject } from "../../src/trace/shape.ts";
import { integer, isPreCandidate, roleNamed, serverName, within } from "../as-saved/values.ts";
import { MAX_UNSHOWN_ENTRIES } from "../handlers/call.ts";

/** A message as etcd's raft has it. */
export interface EtcdMessage {
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly term: number;
  /** How many entries it has; of a MsgSnap, up to which index the snapshot reaches. */
  readonly entries: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly reject: boolean;
}

/** A change of one member. */
export interface EtcdChange {
  readonly server: string;
  readonly action: string;
}

/** One line, with the state of its server at that moment: before a step, or in the middle of it. */
export interface EtcdEvent {
  readonly name: string;
  readonly line: number;
  readonly server: string;
  readonly term: number;
  /** Null for nobody. */
  readonly vote: string | null;
  readonly commit: number;
  readonly role: Role;
  /** The voters that it has applied; in a joint phase the new ones. */
  readonly incoming: readonly string[];
  readonly isJoint: boolean;
  /** The last index of its log. */
  readonly lastIndex: number;
  readonly message: EtcdMessage | null;
  readonly changes: readonly EtcdChange[];
  /** The voters from now on, of an ApplyConfChange. */
  readonly voters: readonly string[];
}

/** Null for a line that is of no raft. Throws a FormFault. */
export function readEtcdEvent(value: unknown, line: number): EtcdEvent | null {
  const object = asObject(value, "a line");
  const event = "event" in object ? object.event : object;
  if (typeof event !== "object" || event === null || !("nid" in event)) return null;
  const { name, nid, state, role, log, msg, cc, prop, conf } = asObject(event, "an event");
  const { term, vote, commit } = within("state", () => asObject(state, "the state"));
  // Where the changes are depends on the version of raft.
  const change = Object(cc ?? Reflect.get(Object(prop), "cc"));
  const [incoming = [], outgoing = []] = within("conf", () =>
    asArray(conf ?? [], "the voters").map((set) =>
      asArray(set ?? [], "the voters").map(serverName),
    ),
  );
  return {
    name: String(name),
    line,
    incoming,
    isJoint: outgoing.length > 0,
    server: serverName(nid),
    term: within("state.term", () => integer(term, 0)),
    vote: vote === "0" || vote === 0 ? null : serverName(vote),
    commit: within("state.commit", () => integer(commit, 0)),
    role: isPreCandidate(role) ? "Follower" : within("role", () => roleNamed(role)),
    lastIndex: within("log", () => integer(log, 0)),
    message: msg === undefined || msg === null ? null : within("msg", () => readMessage(msg)),
    changes: asArray(change.changes ?? [], "the changes").map((each) => {
      const { nid: server, action } = asObject(each, "a change");
      return { server: serverName(server), action: String(action) };
    }),
    voters: asArray(change.newconf ?? [], "the voters").map(serverName),
  };
}

function readMessage(value: unknown): EtcdMessage {
  const message = asObject(value, "a message");
  const { type, from, to, reject } = message;
  const number = (name: string) => within(name, () => integer(message[name], 0));
  if (type === "MsgApp" && number("entries") > MAX_UNSHOWN_ENTRIES)
    throw new FormFault(
      "entries",
      `a message may have at most ${withCommas(MAX_UNSHOWN_ENTRIES)} entries`,
      "Lower MaxSizePerMsg",
    );
  return {
    ...{ type: String(type), from: serverName(from), to: serverName(to), reject: reject === true },
    ...{ term: number("term"), entries: number("entries"), logTerm: number("logTerm") },
    ...{ index: number("index"), commit: number("commit") },
  };
}
