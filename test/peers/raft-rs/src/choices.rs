//! Choices that depend only on the run's seed, so that they stay when moves are removed from a schedule.

#[derive(Clone, Copy, Default)]
pub struct Choices(pub u64);

/// Something that the program around the crate does in one of `one_in` runs.
#[derive(Clone, Copy)]
pub struct Habit {
    pub name: &'static str,
    one_in: u64,
}

pub const PRE_VOTE_IS_BEING_TURNED_ON: Habit = Habit { name: "pre-vote is being turned on", one_in: 4 };
pub const PRIORITIES: Habit = Habit { name: "priorities", one_in: 6 };
pub const CAMPAIGNS_AFTER_A_START: Habit = Habit { name: "campaigns after a start", one_in: 4 };
pub const REPORTS_SILENT_PEERS: Habit = Habit { name: "reports silent peers", one_in: 3 };
pub const CHANGES_THE_WINDOWS: Habit = Habit { name: "changes the windows", one_in: 4 };
pub const FREES_MEMORY: Habit = Habit { name: "frees memory", one_in: 4 };
pub const ASKS_FOR_A_SNAPSHOT: Habit = Habit { name: "asks for a snapshot", one_in: 3 };
pub const WRITES_AT_ONCE: Habit = Habit { name: "writes at once", one_in: 3 };
pub const APPLIES_AT_ONCE: Habit = Habit { name: "applies at once", one_in: 3 };
pub const TWO_WRITES: Habit = Habit { name: "two writes", one_in: 3 };
pub const SYNCS_ONLY_IF_IT_MUST: Habit = Habit { name: "syncs only if it must", one_in: 2 };
pub const FETCHES_LATER: Habit = Habit { name: "fetches later", one_in: 4 };
pub const OLD_STYLE_OF_CHANGE: Habit = Habit { name: "old style of change", one_in: 2 };

pub const HABITS: [Habit; 13] = [
    PRE_VOTE_IS_BEING_TURNED_ON,
    PRIORITIES,
    CAMPAIGNS_AFTER_A_START,
    REPORTS_SILENT_PEERS,
    CHANGES_THE_WINDOWS,
    FREES_MEMORY,
    ASKS_FOR_A_SNAPSHOT,
    WRITES_AT_ONCE,
    APPLIES_AT_ONCE,
    TWO_WRITES,
    SYNCS_ONLY_IF_IT_MUST,
    FETCHES_LATER,
    OLD_STYLE_OF_CHANGE,
];

impl Choices {
    pub fn has(self, habit: Habit) -> bool {
        self.one_in(habit.one_in, habit.name)
    }
    /// Other choices for each `detail`, such as a server or a term.
    pub fn by(self, detail: u64) -> Choices {
        Choices(mix(self.0).wrapping_add(detail))
    }
    pub fn below(self, n: u64, what: &str) -> u64 {
        hash(mix(self.0), what.as_bytes()) % n
    }
    pub fn one_in(self, n: u64, what: &str) -> bool {
        self.below(n, what) == 0
    }
    pub fn pick<T: Copy>(self, what: &str, values: &[T]) -> T {
        values[self.below(values.len() as u64, what) as usize]
    }
}

pub fn hash(start: u64, bytes: &[u8]) -> u64 {
    mix(bytes.iter().fold(start, |value, &byte| (value ^ u64::from(byte)).wrapping_mul(0x100000001b3)))
}

/// The last step of SplitMix64.
fn mix(mut x: u64) -> u64 {
    x = x.wrapping_add(0x9e3779b97f4a7c15);
    x = (x ^ x >> 30).wrapping_mul(0xbf58476d1ce4e5b9);
    x = (x ^ x >> 27).wrapping_mul(0x94d049bb133111eb);
    x ^ x >> 31
}
