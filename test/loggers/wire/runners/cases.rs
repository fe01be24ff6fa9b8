//! Tests of Rust. runners.costly.test.ts describes them.
#[allow(dead_code)]
mod raft_trace;
use raft_trace::{RaftTrace, State, TraceHeader, WireTrace};

#[test]
fn two_clusters() {
    WireTrace::record(["a"]).unwrap().restarted("a").unwrap();
    let trace = WireTrace::record(TraceHeader::new(&vec!["b".to_string()])).unwrap();
    trace.restarted("b").unwrap();
    trace.restarted("b").unwrap();
}

#[test]
fn names_its_traces() {
    assert!(WireTrace::record_as("/", ["a"]).is_err());
    WireTrace::record_as("/own/a name", ["a"]).unwrap().restarted("a").unwrap();
    RaftTrace::record_as("calls", ["a"]).unwrap();
}

#[test]
fn takes_json() {
    let vote = "{\n  \"type\": \"RequestVote\", \"from\": \"a\", \"to\": \"b\",\r\n  \"term\": 1, \"last_log_index\": 0, \"last_log_term\": 0\n}\n";
    let folder = std::path::Path::new(&std::env::var("CARGO_MANIFEST_DIR").unwrap()).join("json");
    std::fs::create_dir_all(&folder).unwrap();

    let wire = WireTrace::open_with(folder.join("wire.ndjson"), TraceHeader::new(["a", "b"])).unwrap();
    assert!(wire.sent_json("a", "RequestVote { term: 1 }").is_err());
    assert!(wire.sent_json("a", vote).unwrap() && wire.received_json("b", vote).unwrap());

    let mut calls = RaftTrace::open_with(folder.join("calls.ndjson"), TraceHeader::new(["a", "b"])).unwrap();
    let state = |role| State { current_term: 1, voted_for: Some("a".into()), role, ..State::default() };
    calls.call_json("a", &state("Candidate"), None, &[vote], &[]).unwrap();
    calls.call_json("b", &state("Follower"), Some(vote), &[], &[]).unwrap();
}

#[test]
fn fails() {
    std::env::set_current_dir("rafttrace").unwrap();
    let trace = WireTrace::record(&["a"]).unwrap();
    trace.restarted("a").unwrap();
    panic!("as planned");
}
