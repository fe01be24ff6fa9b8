//! An adapter for `lockstep fuzz --exec` around the unchanged crate `raft`.
mod members;
mod store;

use raft::{prelude::*, SnapshotStatus};
use serde_json::{json, Value};
use std::collections::HashMap;
use store::{decode, encode, Store};

fn name(id: u64) -> Value { if id == 0 { Value::Null } else { json!(format!("s{id}")) } }
fn id(name: &Value) -> u64 { name.as_str().unwrap()[1..].parse().unwrap() }
fn ids(names: &Value) -> Vec<u64> { names.as_array().unwrap().iter().map(id).collect() }

fn entry(e: &Entry) -> Value {
    match e.entry_type {
        EntryType::EntryNormal => json!({"term": e.term, "command": (!e.data.is_empty()).then(|| String::from_utf8_lossy(&e.data))}),
        _ => json!({"term": e.term, "command": "members", "configuration": serde_json::from_slice::<Value>(&e.context).unwrap()}),
    }
}

fn message(m: &Message) -> Value {
    use MessageType::*;
    let snapshot = m.get_snapshot().get_metadata();
    let mut fields = match m.msg_type {
        MsgRequestVote | MsgRequestPreVote => json!({"type": "RequestVoteRequest", "lastLogIndex": m.index, "lastLogTerm": m.log_term}),
        MsgRequestVoteResponse | MsgRequestPreVoteResponse => json!({"type": "RequestVoteResponse", "voteGranted": !m.reject}),
        MsgAppend => json!({"type": "AppendEntriesRequest", "prevLogIndex": m.index, "prevLogTerm": m.log_term,
            "entries": Value::from_iter(m.entries.iter().map(entry)), "leaderCommit": m.commit}),
        MsgHeartbeat => json!({"type": "AppendEntriesRequest", "leaderCommit": m.commit}),
        MsgAppendResponse | MsgHeartbeatResponse => json!({"type": "AppendEntriesResponse", "success": !m.reject, "matchIndex": m.index}),
        MsgSnapshot => json!({"type": "InstallSnapshotRequest", "lastIncludedIndex": snapshot.index, "lastIncludedTerm": snapshot.term}),
        other => json!({"type": format!("{other:?}")}),
    };
    if matches!(m.msg_type, MsgRequestPreVote | MsgRequestPreVoteResponse) {
        fields["preVote"] = json!(true);
    }
    if m.commit_term > 0 {
        (fields["commit"], fields["commitTerm"]) = (json!(m.commit), json!(m.commit_term));
    }
    (fields["to"], fields["term"], fields["wire"]) = (name(m.to), json!(m.term), encode(m));
    fields
}

fn start(request: &Value) -> RawNode<Store> {
    let store = Store::open(&request["disk"], ids(&request["voters"]));
    let bit = |place: u64| request["seed"].as_u64().unwrap_or(0) >> place & 1 == 1;
    let config = Config {
        id: id(&request["server"]), applied: store.base(), heartbeat_tick: 1, election_tick: 5,
        pre_vote: bit(0), check_quorum: bit(1), max_size_per_msg: if bit(2) { 0 } else { 1000 },
        ..Config::default()
    };
    RawNode::new(&config, store, &slog::Logger::root(slog::Discard, slog::o!())).unwrap()
}

fn handle(node: &mut RawNode<Store>, request: &Value) -> Value {
    // raft may drop a proposal, or a reply of a server that it does not know.
    match request["do"].as_str().unwrap() {
        "timeout" => {
            node.raft.election_elapsed = node.raft.randomized_election_timeout();
            node.tick();
        }
        "heartbeat" => _ = node.tick(),
        "receive" => _ = node.step(decode(&request["message"]["wire"])),
        "propose" => _ = node.propose(vec![], request["command"].as_str().unwrap().into()),
        "handover" => node.transfer_leader(id(&request["to"])),
        "change" => members::change(node, ids(&request["voters"]), ids(&request["learners"])),
        "snapshot" => {
            let (index, members) = (node.raft.raft_log.applied, node.raft.prs().conf().to_conf_state());
            node.mut_store().compact(index, members);
        }
        _ => {}
    }
    let (mut sent, mut applied) = (vec![], vec![]);
    while node.has_ready() {
        let mut ready = node.ready();
        node.mut_store().save(&ready);
        sent.extend(ready.take_messages().into_iter().chain(ready.take_persisted_messages()));
        for e in ready.take_committed_entries() {
            applied.push(entry(&e));
            if e.entry_type == EntryType::EntryConfChangeV2 {
                members::apply(node, &e);
            }
        }
        let number = ready.number();
        node.advance_append_async(ready);
        node.on_persist_ready(number);
        node.advance_apply();
    }
    for m in sent.iter().filter(|m| m.msg_type == MessageType::MsgSnapshot) {
        node.report_snapshot(m.to, SnapshotStatus::Finish);
    }
    let (raft, store) = (&node.raft, node.store());
    let mut state = json!({
        "currentTerm": raft.term, "votedFor": name(raft.vote), "role": format!("{:?}", raft.state),
        "log": Value::from_iter(store.log.iter().map(entry)), "commitIndex": raft.raft_log.committed,
        "lastApplied": raft.raft_log.applied, "snapshotIndex": store.base(), "snapshotTerm": store.snapshot.get_metadata().term,
    });
    if raft.state == raft::StateRole::Leader {
        state["matchIndex"] = raft.prs().iter().map(|(peer, progress)| (format!("s{peer}"), progress.matched)).collect();
    }
    json!({"state": state, "sent": Value::from_iter(sent.iter().map(message)), "applied": applied, "disk": store.disk()})
}

fn main() {
    let mut nodes = HashMap::new();
    for line in std::io::stdin().lines() {
        let mut request: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let (server, starts) = (id(&request["server"]), request["do"] == "start");
        if starts {
            request["voters"] = request.get("voters").unwrap_or(&request["servers"]).clone();
            nodes.insert(server, start(&request));
        }
        let mut answer = handle(nodes.get_mut(&server).unwrap(), &request);
        if starts {
            answer["offers"] = json!({"snapshots": true, "members": "apply", "handover": true, "seed": true});
        }
        println!("{}", serde_json::to_string(&answer).unwrap());
    }
}
