//! The decisions of a faulty network. They need no clock and no runtime, so they fit any transport.

use std::time::Duration;

const PERCENT_LOST: u32 = 4;
const PERCENT_REPEATED: u32 = 4;
const PERCENT_LATE: u32 = 4;
const PERCENT_IMPATIENT: u32 = 70;
const PERCENT_HEALED: u32 = 70;
/// In election timeouts.
const LONGEST_DELAY: f64 = 4.0;
/// A split, or the time between two, lasts up to so many election timeouts.
const LONGEST_PHASE: f64 = 8.0;

/// Loses, repeats and delays messages, and splits the network. Servers are numbered from 0.
pub struct Faults {
    random: u64,
    election_timeout: Duration,
    /// The highest term with a leader, and that leader.
    leader: (u64, usize),
    is_cut_off: Vec<bool>,
    phase_end: Duration,
}

/// What happens to one copy of a message. A loss takes time too.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Trip {
    pub delay: Duration,
    pub is_lost: bool,
}

impl Faults {
    /// The same seed and the same calls give the same faults. The election timeout scales the delays.
    pub fn new(seed: u64, servers: usize, election_timeout: Duration) -> Faults {
        assert!(election_timeout.as_millis() > 0, "the election timeout is less than 1 ms: give that of your Raft");
        let is_cut_off = vec![false; servers];
        let mut faults =
            Faults { random: seed, election_timeout, leader: (0, 0), is_cut_off, phase_end: Duration::ZERO };
        faults.phase_end = faults.choose_time(LONGEST_PHASE);
        faults
    }

    /// Call it when a server sends entries. Every second split cuts off the newest leader.
    pub fn note_leader(&mut self, server: usize, term: u64) {
        self.leader = self.leader.max((term, server));
    }

    /// Whether a request is sent twice.
    pub fn should_repeat(&mut self) -> bool {
        self.happens(PERCENT_REPEATED)
    }

    /// When the caller gives up on a call, which may still arrive. With `None`, it waits.
    pub fn choose_timeout(&mut self) -> Option<Duration> {
        self.happens(PERCENT_IMPATIENT).then_some(self.election_timeout / 2)
    }

    /// Decides on one message. `now` is the time since the faults began, by the test's clock.
    pub fn choose_trip(&mut self, from: usize, to: usize, now: Duration) -> Trip {
        if now >= self.phase_end {
            self.phase_end = now + self.choose_time(LONGEST_PHASE);
            self.change_split();
        }
        if self.happens(PERCENT_LOST) || self.is_cut_off[from] != self.is_cut_off[to] {
            return Trip { delay: self.choose_time(0.5), is_lost: true };
        }
        let longest = if self.happens(PERCENT_LATE) { LONGEST_DELAY } else { 0.05 };
        Trip { delay: self.choose_time(longest), is_lost: false }
    }

    fn change_split(&mut self) {
        if self.is_cut_off.contains(&true) && self.happens(PERCENT_HEALED) {
            return self.is_cut_off.fill(false);
        }
        let (leader, percent) = if self.happens(50) { (Some(self.leader.1), 15) } else { (None, 50) };
        for server in 0..self.is_cut_off.len() {
            self.is_cut_off[server] = leader == Some(server) || self.happens(percent);
        }
    }

    fn happens(&mut self, percent: u32) -> bool {
        self.choose_fraction() * 100.0 < percent.into()
    }

    fn choose_time(&mut self, most_timeouts: f64) -> Duration {
        self.election_timeout.mul_f64(most_timeouts * self.choose_fraction())
    }

    /// A linear congruential generator with Knuth's constants. Only its high bits are good.
    fn choose_fraction(&mut self) -> f64 {
        self.random = self.random.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        (self.random >> 32) as f64 / (1u64 << 32) as f64
    }
}
