//! Writes pairs of commands, and runs in which an old entry changes. See whole-commands.costly.test.ts.
#![allow(dead_code)]
mod raft_trace;
use raft_trace::*;
use std::io::Result;

const PIECES: [&str; 16] =
    ["k", "K", " ", "\"", "\\", "\n", "\0", "\u{1}", "\u{7f}", "é", "e\u{301}", "\u{2028}", "😀", "null", "u0001", "1"];
const BYTES: [u8; 8] = [0x00, 0x01, 0x0f, 0x10, 0x11, 0xf0, 0xfe, 0xff];

/// All lists of up to three numbers below the bound.
fn recipes(bound: usize) -> Vec<Vec<usize>> {
    let digits = |number: usize, length: u32| (0..length).map(|place| number / bound.pow(place) % bound).collect();
    (0..=3).flat_map(|length| (0..bound.pow(length)).map(move |number| digits(number, length))).collect()
}

/// Logs each command in all four places. The id of its request is its recipe.
fn commands() -> Result<()> {
    let mut trace = RaftTrace::open("commands.txt", &["a"], None)?;
    let texts = recipes(PIECES.len()).into_iter().step_by(3).map(|recipe| {
        let command = format!("set {}", recipe.iter().map(|&piece| PIECES[piece]).collect::<String>());
        (format!("text {recipe:?}"), Entry { term: 1, command: Some(command) })
    });
    let encoded = recipes(BYTES.len()).into_iter().map(|recipe| {
        let bytes: Vec<u8> = recipe.iter().map(|&byte| BYTES[byte]).collect();
        (format!("bytes {recipe:?}"), Entry::of_bytes(1, &bytes))
    });
    for (id, entry) in texts.chain(encoded) {
        let state = State { log: vec![entry.clone()], applied: Some(vec![entry.command.clone()]), ..State::default() };
        let asked = Client::Asked { id, command: entry.command.clone().unwrap() };
        let content = Content::AppendEntriesRequest { prev_log_index: 0, prev_log_term: 0, entries: vec![entry], leader_commit: 0 };
        trace.restarted("a");
        trace.call_with_clients("a", &state, None, &[Message { from: "a".into(), to: "a".into(), term: 1, content }], &[asked])?;
    }
    Ok(())
}

fn leader() -> State {
    State { current_term: 1, voted_for: Some("a".into()), role: "Leader", ..State::default() }
}

/// A sole voter commits 300 entries, changes its state, and compacts its log.
fn compact(name: &str, change: fn(&mut State)) -> Result<()> {
    let mut trace = RaftTrace::open(&format!("{name}.ndjson"), &["a"], None)?;
    let log = (0..300).map(|number| Entry { term: 1, command: Some(format!("x={number}")) }).collect();
    let mut state = State { log, commit_index: 300, last_applied: 300, ..leader() };
    trace.call("a", &state, None, &[])?;
    change(&mut state);
    assert_eq!(trace.before_compaction("a", &state).is_err(), name.contains("rejected"));
    state.log.drain(..100);
    (state.snapshot_index, state.snapshot_term) = (100, 1);
    trace.call("a", &state, None, &[])?;
    trace.finish("a", &state)
}

/// A sole voter gives only the end of its log.
fn ends(file: &str, indexes: [u64; 2]) -> Result<()> {
    let mut trace = RaftTrace::open(file, &["a"], None)?;
    for index in indexes {
        trace.end_of_log("a", index, 1);
        trace.call("a", &State { commit_index: 1, ..leader() }, None, &[])?;
    }
    trace.finish("a", &leader())
}

fn main() -> Result<()> {
    commands()?;
    compact("appends-and-compacts", |state| state.log.push(Entry { term: 1, command: None }))?;
    compact("corrupt-command", |state| state.log[4].command = Some("evil".into()))?;
    compact("corrupt-last-of-snapshot", |state| state.log[99].command = None)?;
    compact("rejected-too-late", |state| state.snapshot_index = 100)?;
    ends("end-grows.ndjson", [1, 2])?;
    ends("corrupt-end-shrinks.ndjson", [2, 1])?;
    let mut trace = RaftTrace::open("end-of-log.txt", &["a"], None)?;
    trace.end_of_log("a", 1, 0);
    trace.call("a", &leader(), None, &[])
}
