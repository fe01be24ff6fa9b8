//! An adapter for `lockstep fuzz --exec` around the unchanged crate `raft`. The seed chooses its options.
mod choices;
mod coverage;
mod flags;
mod members;
mod ready;
mod server;
mod show;
mod store;

use choices::Choices;
use serde_json::{Value, json};
use server::{ELECTION_TICKS, Server};
use show::{decode, id, ids};
use std::collections::HashMap;
use std::io::{BufRead, BufReader, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use store::Disk;

fn offers(server: &Server) -> Value {
    let mut all = json!({
        "snapshots": true, "members": "apply", "handover": true, "seed": true, "answers": true,
        "reads": if flags::uses_lease() { "lease" } else { "quorum" },
        "writesLater": true, "appliesLater": true, "ticks": true, "storageFails": true, "longSeries": true,
        "handoverAnywhere": flags::offers("handover"), "everyRead": flags::offers("reads"),
        "preVotes": true, "stickyLeader": server.is_sticky() && flags::offers("preVotes"),
        "stalledDisks": server.bears_a_stalled_disk() && flags::offers("writesLater"),
    });
    if flags::offers("ticks") {
        all["electionTicks"] = json!(ELECTION_TICKS);
    }
    all.as_object_mut().unwrap().retain(|name, _| flags::offers(name));
    all
}

/// The disks stay in this process. An answer's `disk` only counts the writes, so that it does not repeat the log.
fn start(servers: &mut HashMap<u64, Server>, request: &Value) -> Value {
    let id = id(&request["server"]);
    let disk = match request["disk"].as_u64() {
        Some(writes) => servers.remove(&id).unwrap().into_disk(writes),
        None => Disk::new(ids(request.get("voters").unwrap_or(&request["servers"]))),
    };
    if id == 1 && request["disk"].is_null() {
        members::begin_run();
    }
    let choices = Choices(request["seed"].as_u64().unwrap_or(0));
    let mut server = Server::start(id, disk, choices);
    let mut answer = server.answer(false);
    answer["settings"] = server.settings();
    answer["offers"] = offers(&server);
    servers.insert(id, server);
    answer
}

fn handle(servers: &mut HashMap<u64, Server>, request: &Value) -> Value {
    let text = |field: &str| request[field].as_str().unwrap();
    if text("do") == "start" {
        return start(servers, request);
    }
    let server = servers.get_mut(&id(&request["server"])).unwrap();
    match text("do") {
        "tick" | "heartbeat" => _ = server.tick(),
        "timeout" => _ = (0..2 * ELECTION_TICKS).any(|_| server.tick()),
        "receive" => server.receive(decode(&request["message"]["wire"])),
        "propose" => server.propose(request["id"].as_str(), text("command")),
        "read" => server.read(text("id")),
        "handover" => server.node.transfer_leader(id(&request["to"])),
        "change" => server.change(ids(&request["voters"]), ids(&request["learners"])),
        "snapshot" => server.compact(),
        "failStorage" => server.node.store().fails.set(true),
        "flush" => _ = server.finish_write(),
        "apply" => _ = server.finish_apply(),
        other => panic!("unknown request {other}"),
    }
    server.answer(text("do") == "tick")
}

fn main() {
    let mut servers = HashMap::new();
    let mut input = BufReader::with_capacity(1 << 16, std::io::stdin());
    let (mut line, mut output) = (String::new(), Vec::new());
    while input.read_line(&mut line).unwrap() > 0 {
        let request: Value = serde_json::from_str(&std::mem::take(&mut line)).unwrap();
        let answer = catch_unwind(AssertUnwindSafe(|| handle(&mut servers, &request))).unwrap_or_else(|reason| {
            coverage::take();
            let text = reason.downcast_ref::<String>().map(String::as_str).or(reason.downcast_ref::<&str>().copied());
            json!({"error": text.unwrap_or("panic")})
        });
        serde_json::to_writer(&mut output, &answer).unwrap();
        output.push(b'\n');
        // Requests that came in one write are answered in one write.
        if input.buffer().is_empty() {
            std::io::stdout().write_all(&std::mem::take(&mut output)).unwrap();
        }
    }
}
