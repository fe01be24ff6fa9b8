/** Edits that keep the last commit's own failures from hiding the old bugs. */
import type { Edit } from "../real-bugs/bug.ts";
import { insert, instead, never, skip } from "./edit.ts";

const IS_VOTER = "configurationIndexOfVoter(&r->configuration, r->id) < r->configuration.n";
const MAY_BE_NEEDED = "r->configuration_uncommitted_index != 0";

export const REPAIRS: Readonly<Record<string, readonly Edit[]>> = {
  // A single voter begins no new term when it elects itself.
  "self-election": [
    insert(
      "convert.c",
      'tracef("self elect and convert to leader");',
      "r->candidate_state.in_pre_vote = false; if ((rv = electionStart(r)) != 0) return rv;",
    ),
  ],
  // A single voter commits entries of earlier terms at once. Here it appends an empty entry, as others do.
  "single-voter-commit": [
    never("convert.c", "n_voters == 1 && (r->last_stored"),
    instead("convert.c", "n_voters > 1", 'n_voters > 1 || !planted("cd6ff16")'),
  ],
  // A leader changes the members before it has committed an entry of its term.
  "early-change": [
    insert(
      "membership.c",
      "if (r->configuration_uncommitted_index != 0) {",
      "if (logTermOf(r->log, r->commit_index) != r->current_term) return RAFT_CANTCHANGE;",
    ),
  ],
  // A leader removes a change whose write failed, but keeps its configuration.
  "failed-change": [
    {
      file: "replication.c",
      text: "            convertToFollower(r);\n        }\n    }\n}",
      replacement: `convertToFollower(r); }
        if (isPlanted && r->state == RAFT_FOLLOWER && r->configuration_uncommitted_index >= index)
            membershipRollback(r);
      }}`,
    },
  ],
  // A server that has missed its promotion does not vote, and never forgets its last leader.
  "missed-promotion": [
    instead("election.c", "local_server == NULL || local_server->role != RAFT_VOTER", "false"),
    insert(
      "tick.c",
      "if (server == NULL) {",
      `if (!(${IS_VOTER}) && electionTimerExpired(r)) r->follower_state.current_leader.id = 0;`,
    ),
  ],
  // A server does not campaign once its log removes or demotes it, although that is not committed.
  "uncommitted-removal": [
    instead("tick.c", "server == NULL", `server == NULL && !(${MAY_BE_NEEDED})`),
    instead(
      "tick.c",
      "server->role == RAFT_VOTER",
      `${IS_VOTER} || ${MAY_BE_NEEDED}`,
      "Expired(r) && ",
    ),
    skip("convert.c", "assert(server != NULL);"),
    skip("convert.c", "assert(server->role == RAFT_VOTER);"),
    insert("convert.c", "if (n_voters == 1) {", `if (!(${IS_VOTER})) n_voters++;`),
    skip("election.c", "assert(voting_index < r->configuration.n);"),
    skip("election.c", "assert(voting_index < n_voters);"),
  ],
  // A candidate that cannot store its term reads its state as a follower's, and frees a wrong pointer.
  "failed-campaign": [insert("convert.c", "r->state = RAFT_FOLLOWER;", "return rv;")],
  // A follower that cannot store a snapshot goes on as if its log had it. Here it stops.
  "failed-snapshot": [
    insert(
      "replication.c",
      'tracef("save snapshot %llu: %s"',
      "should_respond = false; convertToUnavailable(r);",
    ),
  ],
  // A leader keeps the transfer of its earlier term, rejects its own empty entry, and shuts down.
  "old-transfer": [
    insert(
      "convert.c",
      'tracef("become leader for term',
      "if (r->transfer != NULL) membershipLeadershipTransferClose(r);",
    ),
  ],
  // A follower rejects entries that begin inside its snapshot, and the leader sends them for ever.
  "inside-snapshot": [
    insert(
      "recv_append_entries.c",
      "\nreply:",
      `raft_index snapshot = logSnapshotIndex(r->log);
       if (result->rejected > 0 && result->rejected < snapshot && snapshot <= r->last_stored) {
         result->rejected = 0;
         result->last_log_index = snapshot;
       }`,
    ),
  ],
  // A follower acknowledges a snapshot whose entries it has only in memory.
  "unstored-acknowledged": [
    instead(
      "recv_install_snapshot.c",
      "args->last_index",
      "args->last_index < r->last_stored ? args->last_index : r->last_stored",
      "result->last_log_index = ",
    ),
  ],
  // A leader removes a committed entry whose write failed, and keeps its commit index. Here it stops.
  "committed-unstored": [
    insert(
      "replication.c",
      "if (index <= logLastIndex(r->log)) {",
      "if (r->state == RAFT_UNAVAILABLE) return; if (index <= r->commit_index) return convertToUnavailable(r);",
    ),
  ],
};
