//! A small Raft without threads or a clock. It uses the logger's types, and knows nothing else of Lockstep.
use crate::raft_trace::{Content, Content::*, Entry, Message};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Result;

#[derive(Clone, Default)]
pub struct Disk {
    pub term: u64,
    pub voted_for: Option<String>,
    pub log: Vec<Entry>,
}

pub struct Server {
    pub disk: Disk,
    pub commit: u64,
    pub outbox: Vec<Message>,
    me: String,
    peers: Vec<String>,
    before_write: Box<dyn Fn() -> Result<()>>,
    role: Role,
    timer: u64,
    random: u64,
}

enum Role {
    Follower,
    Candidate(BTreeSet<String>),
    /// By peer: its next index, and the index up to which it matches.
    Leader(BTreeMap<String, (u64, u64)>),
}

impl Server {
    pub fn new(me: &str, all: &[&str], disk: Disk, random: u64, before_write: Box<dyn Fn() -> Result<()>>) -> Server {
        let peers = all.iter().filter(|peer| **peer != me).map(ToString::to_string).collect();
        let (me, role) = (me.to_string(), Role::Follower);
        let mut server = Server { disk, commit: 0, outbox: vec![], me, peers, before_write, role, timer: 0, random };
        server.reset_timer();
        server
    }

    /// Ten ticks are an election timeout.
    pub fn tick(&mut self) -> Result<()> {
        self.timer = self.timer.saturating_sub(1);
        match self.role {
            _ if self.timer > 0 => {}
            Role::Leader(_) => self.replicate(),
            _ => self.campaign()?,
        }
        Ok(())
    }

    /// Says whether this server leads, and so has taken the command.
    pub fn propose(&mut self, command: Option<String>) -> Result<bool> {
        let Role::Leader(_) = self.role else { return Ok(false) };
        self.write(|disk| disk.log.push(Entry { term: disk.term, command }))?;
        self.replicate();
        Ok(true)
    }

    pub fn handle(&mut self, Message { from, term, content, .. }: Message) -> Result<()> {
        if term > self.disk.term {
            self.role = Role::Follower;
            self.write(|disk| (disk.term, disk.voted_for) = (term, None))?;
        }
        let is_current = term == self.disk.term;
        match content {
            RequestVoteRequest { last_log_index, last_log_term } => {
                let is_free = self.disk.voted_for.as_ref().map_or(true, |other| *other == from);
                let is_complete = (last_log_term, last_log_index) >= (self.term_at(self.end()), self.end());
                let vote_granted = is_current && is_free && is_complete;
                if vote_granted {
                    self.write(|disk| disk.voted_for = Some(from.clone()))?;
                    self.reset_timer();
                }
                self.send(&from, RequestVoteResponse { vote_granted });
            }
            AppendEntriesRequest { prev_log_index, prev_log_term, entries, leader_commit } => {
                if is_current {
                    self.role = Role::Follower;
                    self.reset_timer();
                }
                let success =
                    is_current && prev_log_index <= self.end() && self.term_at(prev_log_index) == prev_log_term;
                let match_index = success.then(|| self.append(prev_log_index, entries, leader_commit)).transpose()?;
                self.send(&from, AppendEntriesResponse { success, match_index });
            }
            RequestVoteResponse { vote_granted: true } if is_current => self.count_vote(from)?,
            AppendEntriesResponse { match_index, .. } if is_current => self.count_reply(&from, match_index),
            _ => {}
        }
        Ok(())
    }

    fn campaign(&mut self) -> Result<()> {
        let me = self.me.clone();
        self.write(|disk| (disk.term, disk.voted_for) = (disk.term + 1, Some(me)))?;
        self.role = Role::Candidate(BTreeSet::new());
        self.reset_timer();
        for peer in self.peers.clone() {
            self.send(
                &peer,
                RequestVoteRequest { last_log_index: self.end(), last_log_term: self.term_at(self.end()) },
            );
        }
        Ok(())
    }

    fn count_vote(&mut self, voter: String) -> Result<()> {
        let Role::Candidate(votes) = &mut self.role else { return Ok(()) };
        votes.insert(voter);
        if 2 * votes.len() >= self.peers.len() {
            self.role = Role::Leader(self.peers.iter().map(|peer| (peer.clone(), (self.end() + 1, 0))).collect());
            self.propose(None)?;
        }
        Ok(())
    }

    /// Gives the index of the last of the entries.
    fn append(&mut self, mut index: u64, entries: Vec<Entry>, commit: u64) -> Result<u64> {
        for entry in entries {
            if self.disk.log.get(index as usize).map(|own| own.term) != Some(entry.term) {
                self.write(|disk| drop(disk.log.splice(index as usize.., [entry])))?;
            }
            index += 1;
        }
        self.commit = self.commit.max(commit.min(index));
        Ok(index)
    }

    fn count_reply(&mut self, peer: &str, reached: Option<u64>) {
        let Role::Leader(progress) = &mut self.role else { return };
        let (next, matched) = progress.get_mut(peer).unwrap();
        *matched = reached.unwrap_or(0).max(*matched);
        let wanted = if reached.is_some() { *matched + 1 } else { (*next - 1).max(*matched + 1) };
        let has_moved = std::mem::replace(next, wanted) != wanted;
        let mut all: Vec<u64> = progress.values().map(|(_, matched)| *matched).collect();
        all.sort();
        let index = all[all.len() / 2];
        if self.term_at(index) == self.disk.term {
            self.commit = self.commit.max(index);
        }
        if has_moved && wanted <= self.end() {
            self.send_entries(peer);
        }
    }

    fn replicate(&mut self) {
        self.timer = 3;
        self.peers.clone().iter().for_each(|peer| self.send_entries(peer));
    }

    fn send_entries(&mut self, peer: &str) {
        let Role::Leader(progress) = &self.role else { return };
        let (prev_log_index, leader_commit) = (progress[peer].0 - 1, self.commit);
        let entries = self.disk.log.iter().skip(prev_log_index as usize).take(2).cloned().collect();
        let prev_log_term = self.term_at(prev_log_index);
        self.send(peer, AppendEntriesRequest { prev_log_index, prev_log_term, entries, leader_commit });
    }

    fn send(&mut self, to: &str, content: Content) {
        self.outbox.push(Message { from: self.me.clone(), to: to.to_string(), term: self.disk.term, content });
    }

    fn write(&mut self, change: impl FnOnce(&mut Disk)) -> Result<()> {
        (self.before_write)().map(|()| change(&mut self.disk))
    }

    fn reset_timer(&mut self) {
        self.random = self.random.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        self.timer = 7 + (self.random >> 61);
    }

    fn end(&self) -> u64 {
        self.disk.log.len() as u64
    }

    fn term_at(&self, index: u64) -> u64 {
        index.checked_sub(1).map_or(0, |position| self.disk.log[position as usize].term)
    }
}
