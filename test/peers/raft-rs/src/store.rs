//! The storage that every program on `raft` must bring. The crate's own cannot keep a snapshot.
use crate::choices::{self, Choices};
use raft::{Error, GetEntriesContext, Result, StorageError, prelude::*};
use std::cell::{Cell, RefCell};

/// The state machine: a hash of all commands up to an entry.
#[derive(Clone, Default)]
pub struct Machine {
    pub index: u64,
    pub term: u64,
    pub hash: u32,
    pub members: ConfState,
}

impl From<&Snapshot> for Machine {
    fn from(snapshot: &Snapshot) -> Machine {
        let (last, hash) = (snapshot.get_metadata(), u32::from_le_bytes(snapshot.data[..].try_into().unwrap()));
        Machine { index: last.index, term: last.term, hash, members: last.get_conf_state().clone() }
    }
}

/// What one Ready asks to write.
#[derive(Default)]
pub struct Update {
    pub snapshot: Option<Snapshot>,
    pub entries: Vec<Entry>,
    pub hard: Option<HardState>,
    pub must_sync: bool,
}

impl Update {
    pub fn is_empty(&self) -> bool {
        self.snapshot.is_none() && self.entries.is_empty() && self.hard.is_none()
    }
}

#[derive(Clone, Default)]
pub struct Log {
    /// The index before the first entry.
    pub base: u64,
    pub base_term: u64,
    pub entries: Vec<Entry>,
}

impl Log {
    pub fn take(&mut self, update: &Update) {
        if let Some(last) = update.snapshot.as_ref().map(Snapshot::get_metadata) {
            *self = Log { base: last.index, base_term: last.term, entries: vec![] };
        }
        for entry in update.entries.iter().filter(|entry| entry.index > self.base) {
            self.entries.truncate((entry.index - self.base - 1) as usize);
            self.entries.push(entry.clone());
        }
    }

    fn term(&self, index: u64) -> Result<u64> {
        match index.checked_sub(self.base).ok_or(Error::Store(StorageError::Compacted))? {
            0 => Ok(self.base_term),
            place => Ok(self.entries.get(place as usize - 1).ok_or(Error::Store(StorageError::Unavailable))?.term),
        }
    }

    fn compact(&mut self, index: u64) {
        if index > self.base {
            (self.base, self.base_term) = (index, self.term(index).unwrap());
            self.entries.retain(|entry| entry.index > index);
        }
    }
}

/// What survives a crash.
#[derive(Default)]
pub struct Disk {
    pub hard: HardState,
    log: Log,
    pub machine: Machine,
    pub writes: u64,
}

impl Disk {
    pub fn new(voters: Vec<u64>) -> Disk {
        let machine = Machine { members: ConfState { voters, ..Default::default() }, ..Default::default() };
        Disk { machine, writes: 1, ..Default::default() }
    }
}

#[derive(Default)]
pub struct Store {
    pub disk: Disk,
    /// The log as raft reads it, with the entries whose write has not ended.
    pub log: Log,
    pub machine: Machine,
    /// Reads of entries that were put off, and whether one of them is being answered.
    pub fetches: RefCell<Vec<GetEntriesContext>>,
    pub has_fetched: bool,
    /// Whether the next write, or the next load of a snapshot, fails.
    pub fails: Cell<bool>,
    /// Writes that raft did not ask to sync. A crash loses them.
    unsynced: Vec<Update>,
    choices: Choices,
    requests: Cell<u64>,
}

impl Store {
    pub fn open(disk: Disk, choices: Choices) -> Store {
        Store { log: disk.log.clone(), machine: disk.machine.clone(), disk, choices, ..Default::default() }
    }

    pub fn write(&mut self, update: Update) {
        let syncs = update.must_sync || !self.choices.has(choices::SYNCS_ONLY_IF_IT_MUST);
        self.unsynced.push(update);
        if !syncs {
            return;
        }
        for update in self.unsynced.drain(..) {
            self.disk.log.take(&update);
            if let Some(snapshot) = &update.snapshot {
                self.disk.machine = Machine::from(snapshot);
            }
            if let Some(hard) = update.hard {
                self.disk.hard = hard;
            }
        }
        self.disk.writes += 1;
    }

    /// Saves the state machine, and removes the entries that it has applied but for the last `kept`.
    pub fn compact(&mut self, kept: u64) {
        let Machine { index, term, .. } = self.machine;
        if self.disk.log.term(index) == Ok(term) {
            self.disk.machine = self.machine.clone();
            self.disk.log.compact(index.saturating_sub(kept));
            self.log.compact(index.saturating_sub(kept));
            self.disk.writes += 1;
        }
    }

    /// Other choices for each request of raft.
    fn next_choices(&self) -> Choices {
        self.choices.by(self.requests.replace(self.requests.get() + 1))
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        let Disk { hard, machine, .. } = &self.disk;
        Ok(RaftState::new(
            HardState { commit: hard.commit.max(machine.index), ..hard.clone() },
            machine.members.clone(),
        ))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        let skipped = low.checked_sub(self.log.base + 1).ok_or(Error::Store(StorageError::Compacted))?;
        let may_wait = context.can_async() && !self.has_fetched && self.choices.has(choices::FETCHES_LATER);
        if may_wait && self.next_choices().one_in(2, "not in the cache") {
            self.fetches.borrow_mut().push(context);
            return Err(Error::Store(StorageError::LogTemporarilyUnavailable));
        }
        let mut entries = self.log.entries[skipped as usize..][..(high - low) as usize].to_vec();
        raft::util::limit_size(&mut entries, max.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        self.log.term(index)
    }
    fn first_index(&self) -> Result<u64> {
        Ok(self.log.base + 1)
    }
    fn last_index(&self) -> Result<u64> {
        Ok(self.log.base + self.log.entries.len() as u64)
    }

    /// Gives the current state machine, as TiKV does. A new member rejects an older one.
    fn snapshot(&self, least_index: u64, _: u64) -> Result<Snapshot> {
        let Machine { index, term, hash, members } = self.machine.clone();
        if index < least_index || self.next_choices().one_in(5, "snapshot is not ready") || self.fails.take() {
            return Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable));
        }
        let last = SnapshotMetadata { index, term, conf_state: Some(members).into(), ..Default::default() };
        Ok(Snapshot { data: hash.to_le_bytes().to_vec().into(), metadata: Some(last).into(), ..Default::default() })
    }
}
