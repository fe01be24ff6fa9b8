//! These tests use only the public API of the crate `raft`. A test fails if it sees harm.
//! A control differs in one condition, and passes. This file has the cluster that they share.
#![cfg(test)]
use MessageType::*;
use protobuf::Message as _;
use raft::{
    GetEntriesContext, ReadOnlyOption, SnapshotStatus, StateRole, StorageError, prelude::*, storage::MemStorage,
};
use std::collections::{BTreeMap, VecDeque};

mod campaign_during_snapshot;
mod early_read_dropped;
mod lease_read;
mod old_leader_ignored;
mod priorities;
mod removed_leader;
mod repeated_read;
mod requested_snapshot;
mod single_voter_campaigns_early;
mod single_voter_joint_read;
mod single_voter_sends_first;
mod snapshot_older_than_request;
mod stalled_leader;

/// MemStorage, but with an honest snapshot(): the crate's own invents the requested index.
#[derive(Clone)]
struct Store(MemStorage);
impl Storage for Store {
    fn initial_state(&self) -> raft::Result<RaftState> {
        self.0.initial_state()
    }
    fn entries(&self, l: u64, h: u64, m: impl Into<Option<u64>>, c: GetEntriesContext) -> raft::Result<Vec<Entry>> {
        self.0.entries(l, h, m, c)
    }
    fn term(&self, i: u64) -> raft::Result<u64> {
        self.0.term(i)
    }
    fn first_index(&self) -> raft::Result<u64> {
        self.0.first_index()
    }
    fn last_index(&self) -> raft::Result<u64> {
        self.0.last_index()
    }
    fn snapshot(&self, least: u64, to: u64) -> raft::Result<Snapshot> {
        let s = self.0.snapshot(0, to)?;
        if s.get_metadata().index < least { Err(StorageError::SnapshotTemporarilyUnavailable.into()) } else { Ok(s) }
    }
}

struct Node {
    rn: RawNode<Store>,
    slow_disk: bool,
    applied: BTreeMap<u64, String>,
    value: String,
    reads: Vec<ReadState>,
    answers: BTreeMap<String, String>,
}
struct Cluster {
    cfg: Config,
    n: BTreeMap<u64, Node>,
    net: VecDeque<Message>,
}

fn disk(voters: &[u64], learners: &[u64]) -> MemStorage {
    MemStorage::new_with_conf_state((voters.to_vec(), learners.to_vec()))
}
fn all(_: &Message) -> bool {
    true
}
fn without(id: u64) -> impl Fn(&Message) -> bool + Copy {
    move |m| m.to != id && m.from != id
}

impl Node {
    fn apply(&mut self, entries: Vec<Entry>) {
        for e in entries {
            if e.entry_type == EntryType::EntryConfChangeV2 {
                let cs = self.rn.apply_conf_change(&ConfChangeV2::parse_from_bytes(&e.data).unwrap()).unwrap();
                self.rn.store().0.wl().set_conf_state(cs);
            } else if !e.data.is_empty() {
                self.value = String::from_utf8_lossy(&e.data).into();
            }
            self.applied.insert(e.index, format!("term {} {:?}", e.term, String::from_utf8_lossy(&e.data)));
        }
    }
}

impl Cluster {
    fn new(cfg: Config, voters: &[u64], learners: &[u64]) -> Self {
        let mut c = Cluster { cfg, n: BTreeMap::new(), net: VecDeque::new() };
        for &id in voters.iter().chain(learners) {
            c.start(id, disk(voters, learners));
        }
        c
    }
    fn start(&mut self, id: u64, d: MemStorage) {
        let rn =
            RawNode::new(&Config { id, ..self.cfg.clone() }, Store(d), &slog::Logger::root(slog::Discard, slog::o!()))
                .unwrap();
        self.n.insert(
            id,
            Node {
                rn,
                slow_disk: false,
                applied: BTreeMap::new(),
                value: String::new(),
                reads: vec![],
                answers: BTreeMap::new(),
            },
        );
    }
    fn at(&mut self, id: u64) -> &mut Node {
        self.n.get_mut(&id).unwrap()
    }
    fn rn(&mut self, id: u64) -> &mut RawNode<Store> {
        &mut self.at(id).rn
    }
    fn ready(&mut self, id: u64) {
        let n = self.n.get_mut(&id).unwrap();
        while n.rn.has_ready() {
            let mut rd = n.rn.ready();
            let store = n.rn.store().0.clone();
            self.net.extend(rd.take_messages());
            if !rd.snapshot().is_empty() {
                let (s, mut w) = (rd.snapshot().clone(), store.wl());
                let hs = w.hard_state().clone();
                // MemStorage rejects a snapshot at its own last snapshot's index; start it anew.
                *w = Default::default();
                w.set_hardstate(hs);
                w.apply_snapshot(s).unwrap();
            }
            n.apply(rd.take_committed_entries());
            store.wl().append(rd.entries()).unwrap();
            if let Some(hs) = rd.hs() {
                store.wl().set_hardstate(hs.clone());
            }
            n.reads.extend(rd.take_read_states());
            if n.slow_disk {
                // Async ready: the writes are in a memory cache, and persisted_messages wait.
                n.rn.advance_append_async(rd);
                continue;
            }
            self.net.extend(rd.take_persisted_messages());
            let mut light = n.rn.advance(rd);
            if let Some(commit) = light.commit_index() {
                store.wl().mut_hard_state().commit = commit;
            }
            self.net.extend(light.take_messages());
            n.apply(light.take_committed_entries());
            n.rn.advance_apply();
            while n.reads.first().is_some_and(|r| r.index <= n.rn.raft.raft_log.applied) {
                n.answers.insert(String::from_utf8(n.reads.remove(0).request_ctx).unwrap(), n.value.clone());
            }
        }
    }
    /// Delivers what `pass` lets through, in order, and returns the rest.
    fn run(&mut self, pass: impl Fn(&Message) -> bool) -> Vec<Message> {
        for id in self.n.keys().copied().collect::<Vec<_>>() {
            self.ready(id);
        }
        let mut held = vec![];
        while let Some(m) = self.net.pop_front() {
            let to = m.to;
            if self.n.contains_key(&to) && pass(&m) {
                _ = self.rn(to).step(m);
                self.ready(to);
            } else {
                held.push(m);
            }
        }
        held
    }
    fn ticks(&mut self, k: usize, pass: impl Fn(&Message) -> bool + Copy) {
        for _ in 0..k {
            for n in self.n.values_mut() {
                n.rn.tick();
            }
            self.run(pass);
        }
    }
    fn propose(&mut self, id: u64, v: &str) {
        self.rn(id).propose(vec![], v.into()).unwrap();
    }
    fn change(&mut self, id: u64, kind: ConfChangeType, who: u64, transition: ConfChangeTransition) {
        let one = ConfChangeSingle { change_type: kind, node_id: who, ..Default::default() };
        self.rn(id)
            .propose_conf_change(vec![], ConfChangeV2 { transition, changes: vec![one].into(), ..Default::default() })
            .unwrap();
    }
    fn agree(&self) {
        for (a, x) in &self.n {
            for (b, y) in &self.n {
                for (i, e) in &x.applied {
                    if let Some(f) = y.applied.get(i) {
                        assert!(e == f, "HARM: at index {i}, n{a} applied {e} and n{b} applied {f}");
                    }
                }
            }
        }
    }
}
fn plain() -> Config {
    Config { election_tick: 10, heartbeat_tick: 1, max_size_per_msg: 1 << 20, ..Default::default() }
}
