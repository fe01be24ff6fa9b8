/**
 * The lines that etcd-io/raft writes when it is built with the tag `with_tla` (its state_trace.go).
 */

import { withCommas } from "../../../src/support/counted.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { asObject } from "../../../src/trace/shape.ts";
import { ETCD_MAPPING } from "../../kernel/etcd-mapping.ts";
import { fieldsOf } from "../files/fields.ts";
import { MAX_UNLOGGED_ENTRIES } from "../handlers/call.ts";
import { inField, integer, listOf, readOptional, readRole, serverName } from "../lenient/values.ts";

/** One line, with the state of its server at that moment: before a step, or in the middle of it. */
export type EtcdEvent = NonNullable<ReturnType<typeof readEtcdEvent>>;
export type EtcdMessage = ReturnType<typeof readMessage>;

/** Returns null for a line that raft did not write. @throws FormatError */
export function readEtcdEvent(value: unknown, line: number) {
  const object = asObject(value, "a line");
  const event = "event" in object ? object.event : object;
  if (typeof event !== "object" || event === null || !("nid" in event)) return null;
  const { name, nid, state, role, log, msg, cc, prop, conf } = asObject(event, "an event");
  const { term, vote, commit } = inField("state", () => asObject(state, "the state"));
  // The field that holds the changes depends on the version of raft.
  const change = fieldsOf(cc ?? fieldsOf(prop).cc);
  const voters = (set: unknown) => listOf(set, "the voters", serverName);
  const [incoming = [], outgoing = []] = inField("conf", () => listOf(conf, "the voters", voters));
  return {
    name: String(name),
    line,
    /** The voters that the server has applied. In a joint phase, the new voters. */
    incoming,
    isJoint: outgoing.length > 0,
    server: serverName(nid),
    term: integer(term, "state.term"),
    // In etcd's raft, the id 0 stands for no server.
    vote: vote === "0" || vote === 0 ? null : serverName(vote),
    commit: integer(commit, "state.commit"),
    role: inField("role", () => readRole(ETCD_MAPPING.findRole(String(role)) ?? role)),
    lastIndex: integer(log, "log"),
    message: readOptional(msg, "msg", readMessage) ?? null,
    changes: listOf(change.changes, "the changes", (each) => {
      const { nid: server, action } = asObject(each, "a change");
      return { server: serverName(server), action: String(action) };
    }),
    /** For an ApplyConfChange: the voters from now on. */
    voters: voters(change.newconf),
  };
}

/**
 * Reads a message of etcd's raft. The field `entries` is a count. In a MsgSnap, it is the last
 * index of the snapshot.
 */
function readMessage(value: unknown) {
  const message = asObject(value, "a message");
  const { type, from, to, reject } = message;
  const number = (name: string) => integer(message[name], name);
  if (type === "MsgApp" && number("entries") > MAX_UNLOGGED_ENTRIES) {
    const problem = `a message may have at most ${withCommas(MAX_UNLOGGED_ENTRIES)} entries`;
    throw new FormatError("entries", problem, "Lower MaxSizePerMsg");
  }
  return {
    type: String(type),
    from: serverName(from),
    to: serverName(to),
    reject: reject === true,
    term: number("term"),
    entries: number("entries"),
    logTerm: number("logTerm"),
    index: number("index"),
    commit: number("commit"),
  };
}
