//! Makes the calls that script.txt lists. scenarios.costly.test.ts describes them.
#[allow(dead_code)]
mod raft_trace;
use raft_trace::*;

fn build_message(from: &str, to: &str, words: &[&str]) -> Message {
    let (term, index) = (words[4].parse().unwrap(), words[5].parse().unwrap());
    let content = match words[3] {
        "ask" => Content::RequestVoteRequest { last_log_index: 0, last_log_term: 0 },
        "vote" => Content::RequestVoteResponse { vote_granted: true },
        "ack" => Content::AppendEntriesResponse { success: true, match_index: Some(index) },
        _ => Content::AppendEntriesRequest {
            prev_log_index: index,
            prev_log_term: if index > 0 { term } else { 0 },
            entries: vec![Entry { term, command: Some(words[6].into()) }],
            leader_commit: 0,
        },
    };
    Message { from: from.into(), to: to.into(), term, content }
}

fn log_writes(file: &str) -> std::io::Result<()> {
    use raft_trace::Stored;
    let own = WireTrace::open_with(file, TraceHeader::new(["a", "b"]).stores(&["term", "vote", "entries", "snapshots"]))?;
    let sets = &[vec!["a", "b"]];
    own.stored("a", &[Stored::Term(2), Stored::Vote(Some("a")), Stored::VoteTerm(2)])?;
    own.stored("a", &[Stored::Entries { first: 1, terms: &[1, 1] }, Stored::DeletedFrom(2)])?;
    own.stored("a", &[Stored::Voters { index: 2, term: 2, sets }])?;
    own.stored("a", &[Stored::Snapshot { index: 2, term: 2, sets }]).map(drop)
}

fn build_header(servers: &str, execution: &str, first_index: &str) -> TraceHeader {
    let header = TraceHeader::new(servers.split(','));
    let header = if execution.is_empty() { header } else { header.execution(execution) };
    first_index.parse().map_or(header.clone(), |index| header.first_index(index))
}

fn main() -> std::io::Result<()> {
    let (mut wire, mut handlers) = (None::<WireTrace>, None::<RaftTrace>);
    for line in std::fs::read_to_string("script.txt")?.lines() {
        let words: Vec<&str> = line.split('\t').collect();
        let (a, b, c, d, e) = (words[1], words[2], words[3], words[4], words[5]);
        let voters: Vec<&str> = a.split(',').collect();
        match (words[0], &wire, &mut handlers) {
            ("wire", ..) => wire = Some(WireTrace::open_with(a, build_header(b, c, d))?),
            ("handlers", ..) => {
                let mut trace = RaftTrace::open_with(a, build_header(b, c, d))?;
                ["commitIndex", "lastApplied", "snapshotIndex"].iter().for_each(|field| trace.leave_out(field));
                (wire, handlers) = (None, Some(trace));
            }
            ("sent", Some(wire), _) => drop(wire.sent(a, &build_message(a, b, &words))?),
            ("received", Some(wire), _) => drop(wire.received(a, &build_message(b, a, &words))?),
            ("applied", Some(wire), _) => drop(wire.applied(a, b.parse().unwrap(), Some(c))?),
            ("writes", _, _) => log_writes(a)?,
            ("restarted", Some(wire), _) => drop(wire.restarted(a)?),
            ("endSetUp", Some(wire), _) if a.is_empty() => wire.end_set_up()?,
            ("endSetUp", Some(wire), _) => wire.end_set_up_with_voters(&voters)?,
            ("endSetUp", None, Some(trace)) => trace.end_set_up()?,
            ("beginForced", Some(wire), _) => wire.begin_forced()?,
            ("endForced", Some(wire), _) => wire.end_forced(&voters)?,
            ("call", None, Some(trace)) => {
                let log = if e.is_empty() { vec![] } else { vec![Entry { term: 1, command: Some(e.into()) }] };
                let role = ["Follower", "Candidate", "Leader"].into_iter().find(|role| *role == c).unwrap();
                let state = State { current_term: b.parse().unwrap(), role, voted_for: Some(d.into()), log, ..State::default() };
                trace.call(a, &state, None, &[])?
            }
            // A command is text here, so it has only one form.
            ("object", ..) => {}
            _ => panic!("{line}"),
        }
    }
    Ok(())
}
