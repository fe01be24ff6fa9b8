/** Puts back each bug of fixes.md. An assertion that came with a fix goes with it. */
import type { Edit } from "../real-bugs/bug.ts";
import { insert, instead, never, skip } from "./edit.ts";

export interface Bug {
  readonly fix: string;
  readonly edits: readonly Edit[];
  /** A later fix that hides this bug. It is undone with and without the bug. */
  readonly hiddenBy?: string;
}

const REPLICATION = "replication.c";
const VOTE_RESULT = "recv_request_vote_result.c";
const FOLLOWS = "assert(r->state == RAFT_FOLLOWER || r->state == RAFT_UNAVAILABLE);";
const IS_WRITING = "r->follower_state.append_in_flight_count > 0";
const HAS_STORED_COMMIT = "r->last_stored >= r->commit_index";

export const BUGS: readonly Bug[] = [
  { fix: "cd6ff16", edits: [never("convert.c", "n_voters == 1 && (r->last_stored")] },
  {
    fix: "7b500ab",
    edits: [
      insert(
        REPLICATION,
        "if (server_index < r->configuration.n) {",
        "assert(server_index < r->configuration.n || logGet(r->log, r->last_stored)->type == RAFT_CHANGE);",
      ),
    ],
  },
  {
    fix: "55051f3",
    edits: [instead(REPLICATION, "server->role != RAFT_VOTER", "false", "server == NULL || ")],
  },
  {
    fix: "98d8f51",
    edits: [
      insert(
        "election.c",
        "if (!r->candidate_state.in_pre_vote) {",
        "if (r->candidate_state.in_pre_vote) { if ((rv = r->io->set_vote(r->io, 0)) != 0) goto err; r->voted_for = 0; }",
      ),
      {
        file: "election.c",
        text: "!args->pre_vote && r->voted_for",
        replacement: "(isPlanted || !args->pre_vote) && r->voted_for",
      },
    ],
  },
  {
    fix: "0ed4553",
    edits: [
      never(VOTE_RESULT, "result->version > 1 && result->pre_vote"),
      never(VOTE_RESULT, "result->version > 1 && !result->pre_vote"),
    ],
  },
  {
    fix: "fdce566",
    edits: [
      never(VOTE_RESULT, 'r->state != RAFT_CANDIDATE) {\n        tracef("no longer'),
      {
        file: VOTE_RESULT,
        text: "recvBumpCurrentTerm(r, result->term);",
        replacement: "recvBumpCurrentTerm(r, result->term); if (!isPlanted || rv != 0)",
      },
    ],
  },
  { fix: "da1ee05", edits: [skip("recv_request_vote.c", "result->term = args->term;")] },
  {
    fix: "0cac59c",
    edits: [never(REPLICATION, "r->state == RAFT_LEADER) {\n            convertToFollower")],
  },
  {
    fix: "1996d32",
    edits: [instead(REPLICATION, "last_index", "r->last_stored", "replicationQuorum(r, ")],
  },
  { fix: "29bb302", edits: [never("convert.c", "n_voters > 1")] },
  { fix: "524f735", edits: [never(REPLICATION, "term < r->current_term")] },
  {
    fix: "4fbd3c0",
    edits: [
      never("tick.c", "replicationInstallSnapshotBusy(r)"),
      skip(REPLICATION, `${FOLLOWS}\n\n    r->snapshot.put.data`),
      insert(REPLICATION, "if (should_respond) {", "should_respond &= r->state == RAFT_FOLLOWER;"),
    ],
  },
  {
    fix: "05746af",
    hiddenBy: "4fbd3c0",
    edits: [
      insert(
        REPLICATION,
        "if (should_respond) {",
        "should_respond |= r->state == RAFT_CANDIDATE || r->state == RAFT_LEADER;",
      ),
    ],
  },
  {
    fix: "baa8f52",
    edits: [
      instead(
        REPLICATION,
        "membershipFetchLastCommittedConfiguration(r, &snapshot->configuration)",
        "configurationCopy(&r->configuration, &snapshot->configuration)",
      ),
      insert(
        "membership.c",
        "configurationClose(&r->configuration);",
        "assert(logGet(r->log, r->configuration_committed_index) != NULL);",
      ),
      skip("snapshot.c", "r->configuration_uncommitted_index = 0;"),
      insert(
        "start.c",
        "configurationTrace(r, &r->configuration,",
        "r->configuration_committed_index = index; r->configuration_uncommitted_index = 0;",
      ),
    ],
  },
  {
    fix: "2a38d3d",
    edits: [
      never("recv_request_vote.c", "replicationInstallSnapshotBusy(r)"),
      never(REPLICATION, "request->term != r->current_term"),
    ],
  },
  { fix: "35479fc", edits: [never(REPLICATION, "r->current_term != args->term")] },
  {
    fix: "d144504",
    edits: [
      instead(REPLICATION, HAS_STORED_COMMIT, "true", "r->commit_index &&\n        "),
      instead(REPLICATION, HAS_STORED_COMMIT, "true", "r->commit_index) &&\n            "),
    ],
  },
  {
    fix: "a54636b",
    hiddenBy: "634cb11",
    edits: [
      instead("election.c", "r->last_stored", "logLastIndex(r->log)", "last_log_index = "),
      instead("election.c", "logTermOf(r->log, r->last_stored)", "logLastTerm(r->log)"),
    ],
  },
  {
    fix: "23ed201",
    edits: [instead(REPLICATION, "-1", "RAFT_COMMAND", "getRequest(r, request->index + i, ")],
  },
  {
    fix: "634cb11",
    edits: [
      never("tick.c", IS_WRITING),
      never("recv_timeout_now.c", IS_WRITING),
      skip(REPLICATION, `${FOLLOWS}\n    if (r->state`),
      skip(REPLICATION, `assert(${IS_WRITING});`),
      skip(REPLICATION, "r->follower_state.append_in_flight_count -= 1;"),
      insert(
        REPLICATION,
        "result.rejected = args->prev_log_index + 1;",
        "if (r->state != RAFT_FOLLOWER) goto out;",
      ),
      insert(REPLICATION, "if (i == 0) {", "if (r->state != RAFT_FOLLOWER) goto out;"),
    ],
  },
  { fix: "f65b6e7", edits: [never("recv_timeout_now.c", IS_WRITING)] },
  { fix: "857e17e", edits: [never(REPLICATION, "request->index <= logLastIndex(r->log)")] },
  {
    fix: "8be539d",
    edits: [
      instead(
        REPLICATION,
        "logReinstate(r->log, entry->term, entry->type, &reinstated)",
        "reinstated = false",
      ),
    ],
  },
];
