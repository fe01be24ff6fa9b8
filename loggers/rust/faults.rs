//! The faults of a network alone. They come from the plan of the chaos test, and fit any transport and any clock.

use crate::chaos::{list_texts, ChaosRun, Links, Plan};
use crate::{Content, Message};
use std::time::Duration;

/// Loses, repeats and delays messages, and splits the network. Servers are numbered from 0.
pub struct Faults {
    plan: Plan,
    run: ChaosRun<usize>,
    /// A tenth of the election timeout.
    wait: Duration,
    /// The time up to which the plan has gone.
    planned: Duration,
    leader_term: Option<u64>,
    has_second_copy: bool,
    is_last_late: bool,
}

/// What happens to one copy of a message. A loss takes time too.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Trip {
    pub delay: Duration,
    pub is_lost: bool,
}

impl Faults {
    /// The same seed and the same calls give the same faults. The election timeout scales the delays.
    /// It starts `lockstep.mjs`, which ends when this is dropped.
    #[track_caller]
    pub fn new(seed: u64, servers: usize, election_timeout: Duration) -> Faults {
        assert!(election_timeout.as_millis() > 0, "the election timeout is less than 1 ms: give that of your Raft");
        let names: Vec<usize> = (0..servers).collect();
        let options = format!("{{\"ordered\":false,\"onlyNetwork\":{seed},\"names\":{}}}", list_texts(&names));
        let mut plan = Plan::start(&options);
        let Some(run) = plan.begin_round(&names, Links::Unordered, false).pop() else {
            panic!("{}", plan.finish().unwrap_or_else(|report| report))
        };
        let (wait, planned) = (election_timeout / 10, Duration::ZERO);
        Faults { plan, run, wait, planned, leader_term: None, has_second_copy: false, is_last_late: false }
    }

    /// Call it when a server sends entries, so that the plan can aim at the newest leader.
    pub fn note_leader(&mut self, server: usize, term: u64) {
        if Some(term) <= self.leader_term {
            return;
        }
        self.leader_term = Some(term);
        let content =
            Content::AppendEntriesRequest { prev_log_index: 0, prev_log_term: 0, entries: vec![], leader_commit: 0 };
        let [from, to] = [server, (server + 1) % self.run.servers.len()].map(|server| server.to_string());
        let _ = self.run.trace.sent(&from.clone(), &Message { from, to, term, content });
    }

    /// Whether a request is sent twice. Ask it after `choose_trip`.
    pub fn should_repeat(&mut self) -> bool {
        std::mem::take(&mut self.has_second_copy)
    }

    /// When the caller gives up on a call, which may still arrive. With `None`, it waits.
    pub fn choose_timeout(&mut self) -> Option<Duration> {
        std::mem::take(&mut self.is_last_late).then_some(self.wait * 5)
    }

    /// Decides on one message. `now` is the time since the faults began, by the test's clock.
    pub fn choose_trip(&mut self, from: usize, to: usize, now: Duration) -> Trip {
        while self.planned <= now {
            if self.run.steps().next().is_none() {
                panic!("{}", self.plan.finish().unwrap_or_else(|report| report));
            }
            self.planned += self.wait;
        }
        let delays = self.run.choose_delays(from, to);
        self.has_second_copy |= delays.len() > 1;
        self.is_last_late = delays.first().is_some_and(|waits| *waits > 0);
        Trip { delay: self.wait * delays.first().copied().unwrap_or(1), is_lost: delays.is_empty() }
    }
}
