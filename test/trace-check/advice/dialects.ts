/** Random ways to log the same run: other names, envelopes, tagged enums, objects as senders. */
import type { Line, Random } from "../damage/correct-runs.ts";

const words = (text: string) => text.split(" ");

/** For a vote request, its reply, an append, its reply, a snapshot, and its reply. */
const TYPE_NAMES = [
  "VoteRequestImpl VoteResponseImpl AppendEntriesRequestImpl AppendEntriesResponseImpl InstallSnapshotRequestImpl InstallSnapshotResponseImpl",
  "io.acme.raft.rpc.RequestVoteMessage io.acme.raft.rpc.RequestVoteResultMessage io.acme.raft.rpc.ReplicateLogMessage io.acme.raft.rpc.ReplicateLogResultMessage io.acme.raft.rpc.SnapshotChunkMessage io.acme.raft.rpc.SnapshotChunkResultMessage",
  "Campaign CampaignResponse Append AppendResponse Snapshot SnapshotResponse",
  "request_vote response_vote append_entries next_node_idx serialized snapshot_done",
  "ElectMe Ballot Replicate ReplicateAck Restore RestoreAck",
  "MSG_VOTE_REQ MSG_VOTE_RSP MSG_SYNC_REQ MSG_SYNC_RSP MSG_SNAP_REQ MSG_SNAP_RSP",
  "Solicit Pledge Push Receipt Image ImageTaken",
].map(words);
const KINDS = words(
  "RequestVoteRequest RequestVoteResponse AppendEntriesRequest AppendEntriesResponse InstallSnapshotRequest InstallSnapshotResponse",
);

/** `!` negates a flag, and `+` adds 1 to an index. The last name of each suggests nothing. */
const FIELD_NAMES: Readonly<Record<string, string>> = {
  term: "term term term currentTerm epoch era",
  lastLogIndex: "lastLogIndex last_index lastIdx logLength tip",
  lastLogTerm: "lastLogTerm last_term lastEpoch logTerm tipAge",
  voteGranted: "voteGranted granted vote accepted !rejected verdict",
  prevLogIndex: "prevLogIndex previousLogIndex base_index prev_idx +nextIndex anchor",
  prevLogTerm: "prevLogTerm previousLogTerm base_term prev_term anchorAge",
  entries: "entries logEntries items batch cargo",
  leaderCommit: "leaderCommit commitIndex commit_index committed decided safe",
  success: "success ok accepted !reject !failed fine",
  matchIndex: "matchIndex match_index lastLogIndex ackIndex +nextIndex reach",
  lastIncludedIndex: "lastIncludedIndex snapshotIndex snap_idx cut",
  lastIncludedTerm: "lastIncludedTerm snapshotTerm snap_term cutAge",
  currentTerm: "currentTerm term epoch era",
  votedFor: "votedFor voted_for vote choice",
  role: "role state status hat",
  log: "log entries journal book",
  commitIndex: "commitIndex commit committed_index safe",
  lastApplied: "lastApplied applied_index lastExecuted done",
};

type Change = (it: Line) => Line;

/** Each gets the type, the fields that route a message, and its other fields. */
const SHAPES: Readonly<Record<string, (type: string, route: Line, body: Line) => Line>> = {
  flat: (type, route, body) => ({ type, ...route, ...body }),
  class: (type, route, body) => ({ class: type, ...route, ...body }),
  envelope: (type, route, body) => ({ type, ...route, body }),
  header: (type, route, payload) => ({ header: { kind: type, ...route }, payload }),
  "external tag": (type, route, body) => ({ ...route, message: { [type]: body } }),
  "internal tag": (type, route, body) => ({ ...route, msg: { kind: type, ...body } }),
  "adjacent tag": (t, route, c) => ({ ...route, t, c }),
};

const ROUTES: Readonly<Record<string, (from: unknown, to: unknown, peer: Line) => Line>> = {
  peer: (_from, _to, peer) => peer,
  "both ends": (src, dst) => ({ src, dst }),
  "peer and object": (id, _to, peer) => ({ ...peer, sender: { id } }),
  objects: (from, to) => ({ sender: { id: from, port: 7000 }, target: { id: to, port: 7000 } }),
};

const ENTRIES: Readonly<Record<string, Change>> = {
  usual: (it) => it,
  data: ({ command, ...it }) => ({ ...it, data: command }),
  epoch: ({ term, command, ...it }) => ({ ...it, epoch: term, operation: command }),
  tuple: (it) => (Object.keys(it).length === 2 && "command" in it ? [it.term, it.command] : it),
};

const ROLES = ["Follower Candidate Leader", "FOLLOWER CANDIDATE LEADER", "0 1 2"].map(words);

/** One program's way to log. `name` says what was drawn. */
export function drawDialect(random: Random) {
  const pick = <Item>(items: readonly Item[]) => items[random(items.length)] as Item;
  const types = pick(TYPE_NAMES);
  const [shapeName, shape] = pick(Object.entries(SHAPES));
  const [routeName, route] = pick(Object.entries(ROUTES));
  const [entryName, entry] = pick(Object.entries(ENTRIES));
  const roles = pick(ROLES);
  // One program in four has some names that suggest nothing.
  const isOpaque = random(4) === 0;
  const names = new Map(
    Object.entries(FIELD_NAMES).map(([field, all]) => [
      field,
      pick(isOpaque ? words(all) : words(all).slice(0, -1)),
    ]),
  );
  const [hasCounter, hasGossip, splitsReplies, omitsZero] = [3, 3, 5, 5].map((it) => !random(it));

  const rename: Change = (fields) =>
    Object.fromEntries(
      Object.entries(fields).flatMap(([field, value]) => {
        const name = names.get(field) ?? field;
        if (name.startsWith("!")) return [[name.slice(1), !value]];
        if (name.startsWith("+") && typeof value === "number") return [[name.slice(1), value + 1]];
        return name.startsWith("+") ? [[field, value]] : [[name, value]];
      }),
    );
  const entries = (all: unknown): unknown =>
    Array.isArray(all)
      ? all.map((it) => (Array.isArray(it) ? entries(it) : it?.term === undefined ? it : entry(it)))
      : all;

  const message = (it: Line, server: unknown, end: "to" | "from"): Line => {
    const { type, id, from = server, to = server, ...fields } = it;
    let name = types[KINDS.indexOf(type)] ?? type;
    if (splitsReplies && type === "AppendEntriesResponse") {
      name += fields.success ? "Success" : "Failure";
      delete fields.success;
    }
    if (fields.entries) fields.entries = entries(fields.entries);
    const body = Object.entries(rename(fields)).filter(([, value]) => !omitsZero || value);
    if (hasCounter) body.push(["flowSequence", (7 * (fields.term ?? 0)) % 5]);
    const ends = route(from, to, { [end]: end === "to" ? to : from });
    return shape(name, { ...ends, id }, Object.fromEntries(body));
  };

  const state = ({ role, log, ...others }: Line): Line =>
    rename({ ...others, role: roles[ROLES[0]?.indexOf(role) ?? -1] ?? role, log: entries(log) });

  const rewrite = ([header = {}, ...lines]: readonly Line[]): readonly Line[] => {
    const [server, to] = header.servers;
    const sent = { type: "Gossip", to, load: 3 };
    const gossip = { server, sent: header.format.endsWith("wire") ? sent : [sent] };
    const isNumbered = lines.some((it) => "seq" in it);
    const each = (it: Line, part: string, end: "to" | "from") =>
      Array.isArray(it[part])
        ? it[part].map((one: Line) => message(one, it.server, end))
        : it[part] && message(it[part], it.server, end);

    return [
      header,
      ...[...lines, ...(hasGossip && !isNumbered ? [gossip] : [])].map((it: Line) => ({
        ...it,
        sent: each(it, "sent", "to"),
        received: each(it, "received", "from"),
        state: it.state && state(it.state),
      })),
    ];
  };
  return { name: [types[2], shapeName, routeName, entryName].join(", "), rewrite };
}
