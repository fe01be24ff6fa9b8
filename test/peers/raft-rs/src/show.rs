//! States and messages as the trace has them.
use crate::{coverage, server::Server};
use raft::{StateRole, prelude::*};
use serde_json::{Value, json};

pub fn name(id: u64) -> Value {
    if id == 0 { Value::Null } else { json!(format!("s{id}")) }
}
pub fn id(name: &Value) -> u64 {
    name.as_str().unwrap()[1..].parse().unwrap()
}
pub fn ids(names: &Value) -> Vec<u64> {
    names.as_array().unwrap().iter().map(id).collect()
}

/// One character for each byte.
fn encode(message: &Message) -> Value {
    let bytes = protobuf::Message::write_to_bytes(message).unwrap();
    Value::String(bytes.into_iter().map(|byte| char::from(byte.wrapping_add(48))).collect())
}

pub fn decode(text: &Value) -> Message {
    let bytes = Vec::from_iter(text.as_str().unwrap().chars().map(|letter| (letter as u8).wrapping_sub(48)));
    protobuf::Message::parse_from_bytes(&bytes).unwrap()
}

/// What the simulator already knows of a server.
#[derive(Default)]
pub struct Shown {
    summary: [u64; 7],
    base: u64,
    /// The terms of the entries after `base`.
    terms: Vec<u64>,
    applied: u64,
    writes: u64,
}

impl Server {
    /// Finishes a call. The answer has only the part of the log that has changed.
    pub fn answer(&mut self, is_tick: bool) -> Value {
        self.settle();
        let (output, reached) = (std::mem::take(&mut self.output), coverage::take());
        let (raft, store) = (&self.node.raft, self.node.store());
        let (log, writes, applies) = (&store.log, self.writes.len() as u64, self.applies.len() as u64);
        let summary = [
            raft.term,
            raft.state as u64,
            raft.raft_log.committed,
            store.machine.index,
            store.disk.writes,
            writes,
            applies,
        ];
        let is_quiet = summary == self.shown.summary && output.sent.is_empty() && output.answered.is_empty();
        if is_tick && is_quiet && !self.has_stopped {
            return json!({});
        }
        // The check takes a logged election as final. So it is shown once it is stored, unless the
        // server sends before that.
        let sends_first = !crate::flags::avoids("single-voter-sends-first") && raft.prs().iter().len() > 1;
        let is_early = self.leads_before_write() && !sends_first;
        let role = if is_early { StateRole::Candidate } else { raft.state };
        let entries = &log.entries[..log.entries.partition_point(|entry| !is_early || entry.term < raft.term)];
        let known = if log.base == self.shown.base { &self.shown.terms[..] } else { &[] };
        let same = known.iter().zip(entries).take_while(|&(&term, entry)| term == entry.term).count();
        let mut answer = json!({"state": {
            "currentTerm": raft.term, "votedFor": name(raft.vote), "role": format!("{role:?}"),
            "log": [log.base + same as u64 + 1, Value::from_iter(entries[same..].iter().map(|entry| self.show_entry(entry)))],
            "commitIndex": raft.raft_log.committed, "lastApplied": store.machine.index,
            "snapshotIndex": log.base, "snapshotTerm": log.base_term,
        }});
        if self.has_stopped {
            answer["stopped"] = json!(true);
        }
        if role == StateRole::Leader {
            let peers = raft.prs().iter().filter(|&(&peer, _)| peer != raft.id);
            answer["state"]["matchIndex"] =
                peers.map(|(peer, progress)| (format!("s{peer}"), progress.matched)).collect();
        }
        let reached = reached.into_iter().map(Value::from).collect();
        for (field, list) in
            [("sent", output.sent), ("applied", output.applied), ("answered", output.answered), ("coverage", reached)]
        {
            if !list.is_empty() {
                answer[field] = Value::Array(list);
            }
        }
        for (field, number, is_news) in [
            ("pendingWrites", writes, writes > 0),
            ("pendingApplies", applies, applies > 0),
            ("disk", store.disk.writes, store.disk.writes != self.shown.writes),
            ("machine", store.machine.hash.into(), store.machine.index != self.shown.applied),
        ] {
            if is_news {
                answer[field] = json!(number);
            }
        }
        let terms = entries.iter().map(|entry| entry.term).collect();
        self.shown = Shown { summary, base: log.base, terms, applied: store.machine.index, writes: store.disk.writes };
        answer
    }

    pub fn show_entry(&self, e: &Entry) -> Value {
        match e.entry_type {
            EntryType::EntryNormal => {
                json!({"term": e.term, "command": (!e.data.is_empty()).then(|| String::from_utf8_lossy(&e.data))})
            }
            _ => json!({"term": e.term, "command": "members", "configuration": self.members_after(e)}),
        }
    }

    pub fn show_message(&self, m: &Message) -> Value {
        use MessageType::*;
        let snapshot = m.get_snapshot().get_metadata();
        let mut fields = match m.msg_type {
            MsgRequestVote | MsgRequestPreVote => {
                json!({"type": "RequestVoteRequest", "lastLogIndex": m.index, "lastLogTerm": m.log_term})
            }
            MsgRequestVoteResponse | MsgRequestPreVoteResponse => {
                json!({"type": "RequestVoteResponse", "voteGranted": !m.reject})
            }
            MsgAppend => json!({
                "type": "AppendEntriesRequest", "prevLogIndex": m.index, "prevLogTerm": m.log_term,
                "entries": Value::from_iter(m.entries.iter().map(|entry| self.show_entry(entry))), "leaderCommit": m.commit,
            }),
            MsgHeartbeat => json!({"type": "AppendEntriesRequest", "leaderCommit": m.commit}),
            // A follower commits up to the index of a read, if it has that entry. So does an empty AppendEntries.
            MsgReadIndexResp => {
                json!({"type": "AppendEntriesRequest", "prevLogIndex": m.index, "prevLogTerm": m.term, "leaderCommit": m.index})
            }
            MsgAppendResponse | MsgHeartbeatResponse => {
                json!({"type": "AppendEntriesResponse", "success": !m.reject, "matchIndex": m.index})
            }
            MsgSnapshot => {
                json!({"type": "InstallSnapshotRequest", "lastIncludedIndex": snapshot.index, "lastIncludedTerm": snapshot.term})
            }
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
}
