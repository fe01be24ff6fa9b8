#[allow(dead_code)]
mod raft_trace;
#[allow(dead_code)]
#[path = "raft_chaos.rs"]
mod chaos;
#[allow(dead_code)]
#[path = "rust/check.rs"]
mod check;

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("reject") => check::check_without_assumptions("trace.ndjson"),
        _ => check::check_certified("trace.ndjson"),
    }
}
