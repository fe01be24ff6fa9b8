/** Bugs of github.com/tikv/raft-rs, by the date of their fix. The edits are for 0.7.0. */
import { after, before } from "../plants.ts";
import type { RealBug } from "./bug.ts";

export const RAFT_RS_BUGS: readonly RealBug[] = [
  {
    // This commit is etcd's. The crate was ported with the fix, and we first studied the bug in it.
    fix: "816fc51",
    date: "2016-11-07",
    studied: "etcd 6815",
    what: "a removed server obeys a late TimeoutNow, wins, and panics",
    edits: [after("raft.rs", "if self.promotable", " || isPlanted")],
  },
  {
    fix: "2672ac5",
    date: "2019-05-07",
    studied: "raft-rs 226",
    what: "TimeoutNow starts an election while a change is not applied",
    edits: [after("raft.rs", "if n != 0", " && !(transfer_leader && isPlanted)")],
  },
  {
    fix: "2f5d963",
    date: "2020-06-16",
    what: "must_sync is false although there are new entries",
    edits: [
      before(
        "raw_node.rs",
        "rd.is_persisted_msg =",
        "if isPlanted { rd.must_sync = !rd.snapshot.is_empty() || (raft.term, raft.vote) != (self.prev_hs.term, self.prev_hs.vote); } ",
      ),
    ],
  },
  {
    fix: "c7c230f",
    date: "2020-12-24",
    what: "nobody can be elected, because the best log does not know that a change is committed",
    edits: [after("raft.rs", "if m.commit == 0", " || isPlanted")],
  },
  {
    fix: "ed74d64",
    date: "2021-01-22",
    studied: "raft-rs 416",
    what: "an outgoing voter of a joint configuration rejects snapshots",
    edits: [after("raft.rs", "cs.get_voters_outgoing()", ".iter().filter(|_| !isPlanted)")],
  },
  {
    fix: "7e7322b",
    date: "2021-03-10",
    what: "a second snapshot arrives while the first is written, and applying the first panics",
    edits: [
      after(
        "raw_node.rs",
        "if snap_index != 0",
        " && !(isPlanted && snap_index + 1 < self.raft.raft_log.first_index())",
      ),
    ],
  },
  {
    fix: "e6d28ef",
    date: "2021-08-05",
    what: "a window of size 0 panics at a heartbeat reply",
    edits: [after("tracker/inflights.rs", "if self.count > 0", " || isPlanted")],
  },
  {
    fix: "2a3d7b6",
    date: "2022-02-11",
    what: "entries are fetched for a server that was removed meanwhile, and the leader panics",
    edits: [after("raw_node.rs", "get(to).is_none()", " && !isPlanted")],
  },
  {
    fix: "2357cb2",
    date: "2022-03-03",
    what: "a server that no longer leads sends the entries that it fetched as leader",
    edits: [before("raw_node.rs", "if self.raft.term != term", "if isPlanted {} else ")],
  },
  {
    fix: "f737667",
    date: "2023-01-16",
    what: "a requested snapshot replaces entries that the follower has acknowledged",
    edits: [
      before(
        "raft.rs",
        "let request_index_term",
        "let request_index = if isPlanted { self.raft_log.committed } else { request_index }; ",
      ),
      after("raft.rs", "== request_index_term", " || isPlanted"),
    ],
  },
];
