// A small Raft as somebody writes it who has read the paper, in a simulated network.
//   raft TRACE SEED
#[path = "raft_trace.rs"]
mod raft_trace;

use raft_trace::{Content, Entry, Message, RaftTrace, State};
use std::collections::{HashMap, HashSet, VecDeque};

const NAMES: [&str; 3] = ["r1", "r2", "r3"];

#[derive(Default)]
struct Node {
    name: String,
    term: u64,
    voted_for: Option<String>,
    role: &'static str,
    log: Vec<Entry>,
    commit: u64,
    votes: HashSet<String>,
    next: HashMap<String, u64>,
    matches: HashMap<String, u64>,
}

impl Node {
    fn new(name: &str) -> Node {
        let log = vec![Entry { term: 1, command: Some("members".into()) }];
        Node { name: name.into(), role: "Follower", term: 1, log, commit: 1, ..Node::default() }
    }

    fn traced(&self) -> State {
        let leads = self.role == "Leader";
        State {
            current_term: self.term,
            voted_for: self.voted_for.clone(),
            role: self.role,
            log: self.log.clone(),
            commit_index: self.commit,
            last_applied: self.commit,
            next_index: leads.then(|| self.next.clone()),
            match_index: leads.then(|| self.matches.clone()),
            ..State::default()
        }
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        if index == 0 { Some(0) } else { self.log.get(index as usize - 1).map(|entry| entry.term) }
    }

    fn last(&self) -> u64 {
        self.log.len() as u64
    }

    fn to(&self, to: &str, content: Content) -> Message {
        Message { from: self.name.clone(), to: to.into(), term: self.term, content }
    }

    fn peers(&self) -> impl Iterator<Item = &'static str> + '_ {
        NAMES.into_iter().filter(|name| *name != self.name)
    }

    fn entries_for(&self, peer: &str) -> Message {
        let before = self.next[peer] - 1;
        self.to(peer, Content::AppendEntriesRequest {
            prev_log_index: before,
            prev_log_term: self.term_at(before).unwrap(),
            entries: self.log[before as usize..].to_vec(),
            leader_commit: self.commit,
        })
    }

    fn tick(&mut self) -> Vec<Message> {
        if self.role == "Leader" {
            return self.peers().map(|peer| self.entries_for(peer)).collect();
        }
        self.term += 1;
        self.voted_for = Some(self.name.clone());
        self.role = "Candidate";
        self.votes = HashSet::from([self.name.clone()]);
        let (last, term) = (self.last(), self.term_at(self.last()).unwrap());
        let request = Content::RequestVoteRequest { last_log_index: last, last_log_term: term };
        self.peers().map(|peer| self.to(peer, request.clone())).collect()
    }

    fn propose(&mut self, command: String) -> Vec<Message> {
        if self.role != "Leader" {
            return vec![];
        }
        self.log.push(Entry { term: self.term, command: Some(command) });
        self.tick()
    }

    fn receive(&mut self, message: &Message) -> Vec<Message> {
        if message.term > self.term {
            (self.term, self.voted_for, self.role) = (message.term, None, "Follower");
        }
        let is_current = message.term == self.term;
        let from = &message.from;
        match &message.content {
            Content::RequestVoteRequest { last_log_index, last_log_term } => {
                let mine = (self.term_at(self.last()).unwrap(), self.last());
                let is_free = self.voted_for.as_ref().map_or(true, |vote| vote == from);
                let vote_granted = is_current && is_free && (*last_log_term, *last_log_index) >= mine;
                if vote_granted {
                    self.voted_for = Some(from.clone());
                }
                vec![self.to(from, Content::RequestVoteResponse { vote_granted })]
            }
            Content::RequestVoteResponse { vote_granted: true } if is_current && self.role == "Candidate" => {
                self.votes.insert(from.clone());
                if self.votes.len() * 2 <= NAMES.len() {
                    return vec![];
                }
                self.role = "Leader";
                self.next = self.peers().map(|peer| (peer.into(), self.last() + 1)).collect();
                self.matches = self.peers().map(|peer| (peer.into(), 0)).collect();
                self.tick()
            }
            Content::AppendEntriesRequest { prev_log_index, prev_log_term, entries, leader_commit } => {
                if is_current {
                    self.role = "Follower";
                }
                let success = is_current && self.term_at(*prev_log_index) == Some(*prev_log_term);
                if !success {
                    return vec![self.to(from, Content::AppendEntriesResponse { success, match_index: None })];
                }
                for (place, entry) in entries.iter().enumerate() {
                    let index = prev_log_index + place as u64 + 1;
                    if self.term_at(index) != Some(entry.term) {
                        self.log.truncate(index as usize - 1);
                        self.log.push(entry.clone());
                    }
                }
                let last = prev_log_index + entries.len() as u64;
                self.commit = self.commit.max(last.min(*leader_commit));
                vec![self.to(from, Content::AppendEntriesResponse { success, match_index: Some(last) })]
            }
            Content::AppendEntriesResponse { success, match_index } if is_current && self.role == "Leader" => {
                let known = self.matches[from];
                if !success {
                    self.next.insert(from.clone(), (self.next[from] - 1).max(known + 1));
                    return vec![self.entries_for(from)];
                }
                let known = known.max(match_index.unwrap());
                self.matches.insert(from.clone(), known);
                self.next.insert(from.clone(), known + 1);
                for index in self.commit + 1..=self.last() {
                    let holders = 1 + self.matches.values().filter(|each| **each >= index).count();
                    if holders * 2 > NAMES.len() && self.term_at(index) == Some(self.term) {
                        self.commit = index;
                    }
                }
                vec![]
            }
            _ => vec![],
        }
    }
}

fn main() -> std::io::Result<()> {
    let args: Vec<String> = std::env::args().collect();
    let mut state: u32 = args[2].parse().unwrap();
    let mut random = |below: usize| {
        state = state.wrapping_mul(1664525).wrapping_add(1013904223);
        (state >> 8) as usize % below
    };
    let mut trace = RaftTrace::open(&args[1], &NAMES, std::env::var("EXECUTION").ok().as_deref())?;
    let mut nodes = NAMES.map(Node::new);
    let mut applied = [1; 3];
    for node in &nodes {
        trace.initial(&node.name, &node.traced())?;
    }
    let mut network: VecDeque<Message> = VecDeque::new();
    for step in 0..1500 {
        let mut at = random(3);
        let mut received = None;
        let chance = random(100);
        let sent = if chance < 5 {
            nodes[at].tick()
        } else if chance < 15 {
            nodes[at].propose(format!("set \"x\" {step}"))
        } else {
            let Some(message) = network.remove(random(4)) else { continue };
            if random(20) == 0 {
                continue;
            }
            at = NAMES.iter().position(|name| *name == message.to).unwrap();
            let sent = nodes[at].receive(&message);
            received = Some(message);
            sent
        };
        let mut state = nodes[at].traced();
        let new = &nodes[at].log[applied[at]..nodes[at].commit as usize];
        state.applied = Some(new.iter().map(|entry| entry.command.clone()).collect());
        applied[at] = nodes[at].commit as usize;
        trace.state_digest(NAMES[at], &applied[at].to_string());
        trace.call(NAMES[at], &state, received.as_ref(), &sent)?;
        network.extend(sent);
    }
    Ok(())
}
