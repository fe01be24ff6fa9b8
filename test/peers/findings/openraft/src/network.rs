//! Calls between the servers. If the variable TRACE names a file, the messages are written there.
use crate::{Raft, Types};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::*;
use openraft::type_config::alias::*;
use openraft::{EmptyNode, EntryPayload};
use std::collections::BTreeMap;
use std::fs::File;
use std::future::Future;
use std::io::Write;
use std::sync::{Arc, Mutex};

#[derive(Clone)]
pub struct Network(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    servers: BTreeMap<u64, Raft>,
    cut_off: Option<u64>,
    trace: Option<File>,
    requests: u64,
}

impl State {
    fn log(&mut self, line: &str) {
        if let Some(file) = &mut self.trace {
            writeln!(file, "{line}").unwrap();
        }
    }
    fn log_message(&mut self, from: u64, to: u64, id: u64, fields: &str) {
        self.log(&format!(r#"{{"server":"n{from}","sent":{{"to":"n{to}","id":{id},{fields}}}}}"#));
        self.log(&format!(r#"{{"server":"n{to}","received":{{"from":"n{from}","id":{id},{fields}}}}}"#));
    }
}

impl Network {
    pub fn new() -> Network {
        let trace = std::env::var("TRACE").ok().map(|path| File::create(path).unwrap());
        let mut state = State { trace, ..State::default() };
        state.log(r#"{"format":"lockstep-raft-wire","version":1,"servers":["n1","n2","n3"]}"#);
        Network(Arc::new(Mutex::new(state)))
    }
    pub fn add(&self, id: u64, raft: Raft) {
        let mut state = self.0.lock().unwrap();
        if state.servers.insert(id, raft).is_some() {
            state.log(&format!(r#"{{"server":"n{id}","restarted":true}}"#));
        }
    }
    pub fn cut_off(&self, id: Option<u64>) {
        self.0.lock().unwrap().cut_off = id;
    }
}

pub struct Link {
    pub network: Network,
    pub from: u64,
    pub to: u64,
}

impl Link {
    /// Returns the receiver, and the id of the request.
    fn send(&self, fields: &str) -> Result<(Raft, u64), RPCError<Types>> {
        let mut state = self.network.0.lock().unwrap();
        if state.cut_off == Some(self.to) {
            return Err(RPCError::Unreachable(Unreachable::new(&std::io::Error::other("cut off"))));
        }
        state.requests += 1;
        let id = state.requests;
        state.log_message(self.from, self.to, id, fields);
        Ok((state.servers[&self.to].clone(), id))
    }
    fn reply(&self, id: u64, fields: &str) {
        self.network.0.lock().unwrap().log_message(self.to, self.from, id, fields);
    }
}

fn index_and_term(id: Option<LogIdOf<Types>>) -> (i64, u64) {
    id.map_or((-1, 0), |id| (id.index as i64, id.leader_id.term))
}

fn show(entry: &EntryOf<Types>) -> String {
    let term = entry.log_id.leader_id.term;
    match &entry.payload {
        EntryPayload::Normal(command) => format!(r#"{{"term":{term},"command":"{command}"}}"#),
        _ => format!(r#"{{"term":{term}}}"#),
    }
}

impl RaftNetworkFactory<Types> for Link {
    type Network = Link;
    async fn new_client(&mut self, to: u64, _: &EmptyNode) -> Link {
        Link { network: self.network.clone(), from: self.from, to }
    }
}

impl RaftNetworkV2<Types> for Link {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendEntriesResponse<Types>, RPCError<Types>> {
        let term = request.vote.leader_id.term;
        let (index, previous_term) = index_and_term(request.prev_log_id);
        let (commit, _) = index_and_term(request.leader_commit);
        let entries = request.entries.iter().map(show).collect::<Vec<_>>().join(",");
        let (receiver, id) = self.send(&format!(
            r#""type":"AppendEntriesRequest","term":{term},"prevLogIndex":{index},"prevLogTerm":{previous_term},"leaderCommit":{commit},"entries":[{entries}]"#
        ))?;
        let response = receiver.append_entries(request).await.unwrap();
        let success = matches!(response, AppendEntriesResponse::Success);
        self.reply(id, &format!(r#""type":"AppendEntriesResponse","term":{term},"success":{success}"#));
        Ok(response)
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let term = request.vote.leader_id.term;
        let (index, last_term) = index_and_term(request.last_log_id);
        let (receiver, id) = self.send(&format!(
            r#""type":"RequestVoteRequest","term":{term},"lastLogIndex":{index},"lastLogTerm":{last_term}"#
        ))?;
        let response = receiver.vote(request).await.unwrap();
        let (term, granted) = (response.vote.leader_id.term, response.vote_granted);
        self.reply(id, &format!(r#""type":"RequestVoteResponse","term":{term},"voteGranted":{granted}"#));
        Ok(response)
    }

    async fn full_snapshot(
        &mut self,
        _: VoteOf<Types>,
        _: SnapshotOf<Types, ()>,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        unreachable!("the log is too short for a snapshot")
    }
}
