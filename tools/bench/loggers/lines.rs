//! Times a line of raft_trace.rs beside a plain line of serde_json. See ../loggers.ts.
#[allow(dead_code)]
#[path = "../../../loggers/raft_trace.rs"]
mod raft_trace;

use cpu_time::ProcessTime;
use raft_trace::{Content, Message, WireTrace};
use serde::Serialize;
use std::fs::File;
use std::io::{Result, Write};

const TURNS: u128 = 10;

#[derive(Serialize)]
struct Entry {
    term: u64,
    command: Option<String>,
}

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "camelCase")]
struct AppendEntriesRequest {
    from: String,
    to: String,
    term: u64,
    prev_log_index: u64,
    prev_log_term: u64,
    entries: Vec<Entry>,
    leader_commit: u64,
}

#[derive(Serialize)]
struct Line<Sent> {
    server: &'static str,
    seq: u64,
    sent: Sent,
}

fn write_plain(mut file: &File, sent: impl Serialize) -> Result<()> {
    let mut line = serde_json::to_vec(&Line { server: "n1", seq: 1, sent })?;
    line.push(b'\n');
    file.write_all(&line)
}

fn compare(form: &str, count: u128, ways: [&dyn Fn() -> Result<()>; 2]) -> Result<()> {
    let calls = 10_000 / (count + 8);
    let mut sums = [0, 0];
    for _ in 0..TURNS {
        for (way, sum) in ways.iter().zip(&mut sums) {
            let begin = ProcessTime::now();
            (0..calls).try_for_each(|_| way())?;
            *sum += begin.elapsed().as_nanos();
        }
    }
    println!("{form} {count} {} {}", sums[0] / TURNS / calls, sums[1] / TURNS / calls);
    Ok(())
}

fn main() -> Result<()> {
    let trace = WireTrace::open("trace.ndjson", &["n1", "n2", "n3"], None)?;
    let file = File::options().append(true).create(true).open("plain.ndjson")?;
    for count in [0, 1, 64] {
        let commands = || (0..count).map(|at| Some(format!("put k{at} {at}")));
        let (from, to) = ("n1".to_string(), "n2".to_string());
        let entries = commands().map(|command| raft_trace::Entry { term: 3, command }).collect();
        let content = Content::AppendEntriesRequest { prev_log_index: 4, prev_log_term: 3, entries, leader_commit: 4 };
        let message = Message { from: from.clone(), to: to.clone(), term: 3, content };
        let entries = commands().map(|command| Entry { term: 3, command }).collect();
        let request = AppendEntriesRequest { from, to, term: 3, prev_log_index: 4, prev_log_term: 3, entries, leader_commit: 4 };
        let map = serde_json::to_value(&request)?;
        let log_map = || trace.sent_json("n1", &serde_json::to_string(&map)?).map(drop);
        compare("map", count, [&log_map, &|| write_plain(&file, &map)])?;
        compare("class", count, [&|| trace.sent("n1", &message).map(drop), &|| write_plain(&file, &request)])?;
    }
    Ok(())
}
