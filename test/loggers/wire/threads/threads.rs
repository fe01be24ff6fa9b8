//! Writes the run that wire.costly.test.ts describes, and one with a pre-vote and a change of the voters.
#[allow(dead_code)]
mod raft_trace;
use raft_trace::{Content, Entry, Message, WireTrace};

const SERVERS: [&str; 3] = ["n1", "n2", "n3"];
const VOTE: Content = Content::RequestVoteRequest { last_log_index: 0, last_log_term: 0 };
const GRANTED: Content = Content::RequestVoteResponse { vote_granted: true };

fn message(from: &str, to: &str, content: Content) -> Message {
    Message { from: from.into(), to: to.into(), term: 1, content }
}

fn entries(command: Option<&str>, leader_commit: u64) -> Content {
    let entries = vec![Entry { term: 1, command: command.map(String::from) }];
    Content::AppendEntriesRequest { prev_log_index: 0, prev_log_term: 0, entries, leader_commit }
}

fn write(path: &str, applied: &str) {
    let trace = WireTrace::open(path, &SERVERS, Some("run 1")).unwrap();
    let call = |id: u64, request, reply| {
        for each in [message("n1", "n2", request), message("n2", "n1", reply)] {
            assert!(trace.sent(&each.from, each.with_id(id)).unwrap());
            assert!(trace.received(&each.to, each.with_id(id)).unwrap());
        }
    };
    let append = |id, commit| {
        call(id, entries(Some("x"), commit), Content::AppendEntriesResponse { success: true, match_index: None })
    };
    call(1, VOTE, GRANTED);
    std::thread::scope(|scope| {
        for first in [100, 200, 300, 400] {
            scope.spawn(move || (first..first + 50).for_each(|id| append(id, 0)));
        }
        let (life, mut id) = (trace.life("n3"), 1000);
        while trace.sent(&life, message("n3", "n1", VOTE).with_id(id)).unwrap() {
            if id == 1000 {
                scope.spawn(|| trace.restarted("n3").unwrap());
            }
            id += 1;
            // On a busy machine, a loop without a pause writes a very long trace.
            std::thread::sleep(std::time::Duration::from_micros(100));
        }
    });
    append(2, 1);
    let again = WireTrace::open(path, &SERVERS, Some("run 1")).unwrap();
    again.applied("n2", 1, Some(applied)).unwrap();
    again.digest("n2", 1, "5f").unwrap();
}

/// It passes only if n1 is the one voter at first, and the two grants of n3 are pre-votes.
fn write_members() {
    WireTrace::open_with_changing_voters("changing.ndjson", &SERVERS, None, &["n1", "n2"]).unwrap();
    let trace = WireTrace::open_with_voters("members.ndjson", &SERVERS, None, &["n1"]).unwrap();
    for candidate in ["n1", "n2"] {
        for each in [message(candidate, "n3", VOTE), message("n3", candidate, GRANTED)] {
            trace.sent(&each.from, each.with_id(1).pre_vote()).unwrap();
            trace.received(&each.to, each.with_id(1).pre_vote()).unwrap();
        }
    }
    let change = message("n1", "n2", entries(None, 0));
    trace.sent("n1", change.with_id(2).with_voters(0, &["n1"], Some(&["n1", "n2"]))).unwrap();
    let trace = WireTrace::open_with_voters("sets.ndjson", &SERVERS, None, &["n1"]).unwrap();
    trace.sent("n1", change.with_id(1).with_voter_sets(0, &[["n1"], ["n2"], ["n3"]])).unwrap();
    for voter in ["n1", "n2"] {
        let trace = WireTrace::open_with_voters(&format!("snapshot-{voter}.ndjson"), &SERVERS, None, &["n1"]).unwrap();
        trace.sent("n1", change.with_id(1)).unwrap();
        let snapshot = message("n1", "n3", Content::InstallSnapshotRequest { last_included_index: 1, last_included_term: 1 });
        trace.sent("n1", snapshot.with_id(2).with_snapshot_voters(&[[voter]])).unwrap();
    }
}

fn main() {
    write("right.ndjson", "x");
    write("wrong.ndjson", "y");
    write_members();
    WireTrace::open("unended.ndjson", &SERVERS, None).unwrap().begin_forced().unwrap();
    let forced = WireTrace::open("forced.ndjson", &SERVERS, Some("run 1")).unwrap();
    forced.sent("n1", message("n1", "n2", VOTE).with_id(1)).unwrap();
    forced.begin_forced().unwrap();
    forced.applied("n1", 9, Some("restored")).unwrap();
    forced.end_forced(&["n1", "n2"]).unwrap();
    forced.sent("n1", message("n1", "n2", entries(None, 0)).with_id(2)).unwrap();
}
