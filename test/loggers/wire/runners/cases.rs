//! Tests of Rust. runners.costly.test.ts describes them.
#[allow(dead_code)]
mod raft_trace;
use raft_trace::{TraceHeader, WireTrace};

#[test]
fn two_clusters() {
    WireTrace::record(["a"]).unwrap().restarted("a").unwrap();
    let trace = WireTrace::record(TraceHeader::new(&vec!["b".to_string()])).unwrap();
    trace.restarted("b").unwrap();
    trace.restarted("b").unwrap();
}

#[test]
fn fails() {
    std::env::set_current_dir("rafttrace").unwrap();
    let trace = WireTrace::record(&["a"]).unwrap();
    trace.restarted("a").unwrap();
    panic!("as planned");
}
