//! One server, from its start to its next crash, and its inputs.
use crate::choices::{self, Choices};
use crate::ready::{Apply, Write};
use crate::store::{Disk, Store};
use crate::{coverage, flags, show::Shown};
use raft::{ReadOnlyOption, StateRole, prelude::*};
use serde_json::{Value, json};
use std::collections::{HashMap, HashSet, VecDeque};

/// The shortest election timeout. It is small, because each tick is a call.
pub const ELECTION_TICKS: usize = 5;

pub struct Server {
    pub node: RawNode<Store>,
    pub choices: Choices,
    pub writes: VecDeque<Write>,
    pub applies: VecDeque<Apply>,
    pub clients: Clients,
    pub output: Output,
    pub shown: Shown,
    pub ticks: u64,
    pub has_stopped: bool,
    config: Config,
    lost_pre_votes: u64,
    read_contexts: HashSet<(u64, Vec<u8>)>,
    /// The tick at which each peer was last heard.
    heard_at: [Option<u64>; 10],
}

#[derive(Default)]
pub struct Clients {
    /// The id of each command that waits at this server.
    pub commands: HashMap<Vec<u8>, String>,
    pub reads: HashSet<String>,
    /// Reads that wait until the state machine has applied their index.
    pub confirmed: Vec<ReadState>,
}

#[derive(Default)]
pub struct Output {
    pub sent: Vec<Value>,
    pub applied: Vec<Value>,
    pub answered: Vec<Value>,
}

impl Server {
    pub fn start(id: u64, disk: Disk, choices: Choices) -> Server {
        let max_size_per_msg = choices.pick("message size", &[0, 0, 30, 1000]);
        let mut config = Config {
            id,
            applied: disk.machine.index,
            heartbeat_tick: 1,
            election_tick: ELECTION_TICKS,
            pre_vote: choices.one_in(2, "pre-vote"),
            check_quorum: choices.one_in(2, "check quorum") || flags::uses_lease(),
            max_size_per_msg,
            max_inflight_msgs: choices.pick("window", &[1, 2, 4, 256]),
            max_uncommitted_size: choices.pick("uncommitted size", &[u64::MAX, 8, 60]).max(max_size_per_msg),
            max_committed_size_per_ready: choices.pick("apply size", &[0, 30, u64::MAX]),
            skip_bcast_commit: choices.one_in(3, "commits wait for a heartbeat"),
            batch_append: choices.one_in(2, "batches"),
            ..Config::default()
        };
        if choices.has(choices::PRE_VOTE_IS_BEING_TURNED_ON) {
            config.pre_vote = choices.by(id).one_in(2, "pre-vote") || disk.writes > 1;
        }
        if flags::uses_lease() {
            config.read_only_option = ReadOnlyOption::LeaseBased;
        }
        let logger = slog::Logger::root(coverage::Drain, slog::o!());
        Server {
            node: RawNode::new(&config, Store::open(disk, choices), &logger).unwrap(),
            choices,
            writes: VecDeque::new(),
            applies: VecDeque::new(),
            clients: Clients::default(),
            output: Output::default(),
            shown: Shown::default(),
            ticks: 0,
            has_stopped: false,
            config,
            lost_pre_votes: 0,
            read_contexts: HashSet::new(),
            heard_at: [None; 10],
        }
    }

    /// Whether all servers of this run ask first, and reject a pre-vote while they hear a leader.
    pub fn is_sticky(&self) -> bool {
        self.config.pre_vote && self.config.check_quorum && !self.choices.has(choices::PRE_VOTE_IS_BEING_TURNED_ON)
    }

    /// A leader with a stalled disk hands out no entries. So it reaches its limit, and drops all proposals.
    pub fn bears_a_stalled_disk(&self) -> bool {
        self.config.max_uncommitted_size == u64::MAX || !flags::avoids("stalled-leader-drops-proposals")
    }

    /// What the seed has chosen for this server.
    pub fn settings(&self) -> Value {
        let config = &self.config;
        let mut all = json!({
            "pre_vote": config.pre_vote, "check_quorum": config.check_quorum,
            "max_size_per_msg": config.max_size_per_msg, "max_inflight_msgs": config.max_inflight_msgs,
            "skip_bcast_commit": config.skip_bcast_commit, "batch_append": config.batch_append,
        });
        for (name, limit) in [
            ("max_uncommitted_size", config.max_uncommitted_size),
            ("max_committed_size_per_ready", config.max_committed_size_per_ready),
        ] {
            all[name] = if limit == u64::MAX { json!("no limit") } else { json!(limit) };
        }
        for habit in choices::HABITS {
            all[habit.name] = json!(self.choices.has(habit));
        }
        all
    }

    pub fn into_disk(mut self, writes: u64) -> Disk {
        let disk = std::mem::take(&mut self.node.mut_store().disk);
        assert_eq!(disk.writes, writes, "the adapter can only restart a server from its last disk");
        disk
    }

    /// Returns whether the election timer has elapsed.
    pub fn tick(&mut self) -> bool {
        self.ticks += 1;
        self.set_priority();
        if self.must_not_campaign() {
            return false;
        }
        let raft = &mut self.node.raft;
        // The crate draws a new timeout in a new term and after a lost pre-vote, not for each pre-vote.
        let random =
            self.choices.by(raft.id).by(raft.term).by(self.lost_pre_votes).below(ELECTION_TICKS as u64, "timeout");
        raft.set_randomized_election_timeout(ELECTION_TICKS + random as usize);
        let has_elapsed = self.node.tick() && self.node.raft.state != StateRole::Leader;
        self.use_rare_calls();
        has_elapsed
    }

    /// With priorities, the crate panics in term 0, and two servers can deny each other their votes for ever.
    /// A voter with a higher priority also rejects the target of a transfer.
    fn set_priority(&mut self) {
        let is_risky = self.node.raft.term == 0 || self.ticks > 6 * ELECTION_TICKS as u64;
        let has_priority = self.choices.has(choices::PRIORITIES) && !(is_risky && flags::avoids("priorities"));
        let priority = self.choices.by(self.node.raft.id).pick("priority", &[0, 1, 2]);
        self.node.set_priority(if has_priority { priority } else { 0 });
    }

    /// The crate panics if an election begins after a snapshot is handed out and before it is applied.
    /// It also panics if a single voter wins while entries wait for their write.
    fn must_not_campaign(&self) -> bool {
        let (store, log) = (self.node.store(), &self.node.raft.raft_log);
        let members = &store.machine.members;
        let is_alone = members.voters.iter().chain(&members.voters_outgoing).all(|&id| id == self.node.raft.id);
        let wins_early = is_alone && self.node.raft.state != StateRole::Leader && log.persisted < log.last_index();
        flags::avoids("campaign-during-snapshot") && log.applied < store.log.base
            || flags::avoids("single-voter-campaigns-early") && wins_early
    }

    /// The calls that a program makes for reasons of its own.
    fn use_rare_calls(&mut self) {
        let (choices, node) = (self.choices, &mut self.node);
        if self.ticks == 1 && choices.has(choices::CAMPAIGNS_AFTER_A_START) && node.raft.promotable() {
            _ = node.campaign();
        }
        for peer in 1..self.heard_at.len() as u64 {
            let is_silent = self.heard_at[peer as usize].is_some_and(|at| self.ticks == at + 3);
            if is_silent && choices.has(choices::REPORTS_SILENT_PEERS) {
                node.report_unreachable(peer);
            }
            if choices.has(choices::CHANGES_THE_WINDOWS) {
                node.raft.adjust_max_inflight_msgs(peer, choices.by(peer).by(self.ticks).pick("window", &[0, 1, 2, 8]));
            }
        }
        if choices.has(choices::FREES_MEMORY) {
            node.raft.maybe_free_inflight_buffers();
        }
        if choices.has(choices::ASKS_FOR_A_SNAPSHOT) && self.ticks == 2 + choices.by(node.raft.id).below(12, "when") {
            _ = node.request_snapshot();
        }
        // A follower that waits for such a snapshot takes no entries, but the leader may need it to commit first.
        if self.ticks % 16 == 0 && flags::avoids("requested-snapshot") {
            node.raft.pending_request_snapshot = raft::INVALID_INDEX;
            for (_, progress) in node.raft.mut_prs().iter_mut() {
                progress.pending_request_snapshot = raft::INVALID_INDEX;
            }
        }
    }

    pub fn receive(&mut self, message: Message) {
        self.heard_at[message.from as usize] = Some(self.ticks);
        if message.msg_type == MessageType::MsgTimeoutNow && self.must_not_campaign() {
            return;
        }
        if message.msg_type == MessageType::MsgReadIndex && self.is_repeated_read(&message.entries[0].data) {
            return;
        }
        // A follower that has asked for a snapshot takes an older one too, and loses acknowledged entries.
        let is_too_old = message.get_snapshot().get_metadata().index < self.node.raft.pending_request_snapshot;
        if message.msg_type == MessageType::MsgSnapshot && is_too_old && flags::avoids("snapshot-older-than-request") {
            return;
        }
        if self.must_answer_old_candidate(&message) {
            let mut rejection = Message { to: message.from, from: message.to, reject: true, ..Default::default() };
            (rejection.msg_type, rejection.term) = (MessageType::MsgRequestVoteResponse, self.node.raft.term);
            return self.node.raft.msgs.push(rejection);
        }
        // raft drops a proposal that it cannot take, and a reply of a server that it does not know.
        let was_pre_candidate = self.node.raft.state == StateRole::PreCandidate;
        let check_quorum = self.node.raft.check_quorum;
        self.node.raft.check_quorum |= self.must_answer_old_leader(&message);
        _ = self.node.step(message);
        self.node.raft.check_quorum = check_quorum;
        self.lost_pre_votes += u64::from(was_pre_candidate && self.node.raft.state == StateRole::Follower);
    }

    /// Without check_quorum and pre-vote, the crate ignores a leader of an earlier term, and relies on its own
    /// request for a vote to tell that leader. A server that would never ask that leader stays behind for ever.
    fn must_answer_old_leader(&self, message: &Message) -> bool {
        let raft = &self.node.raft;
        let is_old_leader = message.msg_type == MessageType::MsgHeartbeat && message.term < raft.term;
        let would_ask = raft.promotable() && raft.prs().conf().voters().contains(message.from);
        is_old_leader && !would_ask && flags::avoids("old-leader-ignored")
    }

    /// The crate ignores a candidate of an earlier term too. If this server campaigns and never asks that
    /// candidate, both raise their terms at the same pace, and the candidate may stay behind for a long time.
    fn must_answer_old_candidate(&self, message: &Message) -> bool {
        let raft = &self.node.raft;
        let is_old_candidate = message.msg_type == MessageType::MsgRequestVote && message.term < raft.term;
        let asks_others = raft.promotable() && !raft.pre_vote && !raft.prs().conf().voters().contains(message.from);
        is_old_candidate && asks_others && flags::avoids("old-leader-ignored")
    }

    pub fn propose(&mut self, id: Option<&str>, command: &str) {
        let is_taken = self.node.propose(vec![], command.into()).is_ok();
        match id {
            Some(id) if is_taken => _ = self.clients.commands.insert(command.into(), id.into()),
            Some(id) => self.output.answered.push(json!({"id": id, "refused": true})),
            None => {}
        }
    }

    pub fn read(&mut self, id: &str) {
        // The crate drops such a read without a word, so the program must reject it.
        let is_early = self.node.raft.state == StateRole::Leader && !self.node.raft.commit_to_current_term();
        if is_early && flags::avoids("early-read-dropped") {
            return self.output.answered.push(json!({"id": id, "refused": true}));
        }
        self.clients.reads.insert(id.into());
        if !self.is_repeated_read(id.as_bytes()) {
            self.node.read_index(id.into());
        }
    }

    /// If a leader takes a context twice, old heartbeat replies confirm it, and later reads with it.
    fn is_repeated_read(&mut self, context: &[u8]) -> bool {
        let raft = &self.node.raft;
        let takes_reads = raft.state == StateRole::Leader && raft.commit_to_current_term();
        takes_reads && flags::avoids("repeated-read") && !self.read_contexts.insert((raft.term, context.into()))
    }

    pub fn compact(&mut self) {
        let (applied, kept) = (self.node.raft.raft_log.applied, self.choices.pick("entries kept", &[0, 0, 2]));
        // A snapshot shows that its entries are committed. So the term that committed them must be stored first.
        let is_term_stored = self.node.raft.term <= self.node.store().disk.hard.term;
        if is_term_stored && applied == self.node.store().machine.index {
            self.node.mut_store().compact(kept);
        }
    }
}
