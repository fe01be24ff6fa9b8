#[allow(dead_code)]
mod raft_trace;
#[allow(dead_code)]
#[path = "raft_chaos.rs"]
mod chaos;
#[allow(dead_code)]
#[path = "rust/check.rs"]
mod check;

fn main() {
    check::check("trace.ndjson");
}
