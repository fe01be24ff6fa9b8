//! The storage that every program on `raft` must bring. The crate's own cannot keep a snapshot.
use raft::{prelude::*, Error, GetEntriesContext, Result, StorageError};
use serde_json::{json, Value};

/// One character for each byte.
pub fn encode(value: &impl protobuf::Message) -> Value {
    Value::String(value.write_to_bytes().unwrap().into_iter().map(|byte| char::from(byte.wrapping_add(48))).collect())
}

pub fn decode<M: protobuf::Message>(text: &Value) -> M {
    M::parse_from_bytes(&Vec::from_iter(text.as_str().unwrap().chars().map(|letter| (letter as u8).wrapping_sub(48)))).unwrap()
}

#[derive(Default)]
pub struct Store {
    hard: HardState,
    pub snapshot: Snapshot,
    pub log: Vec<Entry>,
}

impl Store {
    pub fn open(disk: &Value, voters: Vec<u64>) -> Store {
        if let Some(log) = disk[2].as_array() {
            return Store { hard: decode(&disk[0]), snapshot: decode(&disk[1]), log: log.iter().map(decode).collect() };
        }
        let mut store = Store::default();
        store.snapshot.mut_metadata().mut_conf_state().voters = voters;
        store
    }

    pub fn disk(&self) -> Value {
        json!([encode(&self.hard), encode(&self.snapshot), Value::from_iter(self.log.iter().map(encode))])
    }

    pub fn base(&self) -> u64 { self.snapshot.get_metadata().index }

    pub fn save(&mut self, ready: &Ready) {
        if !ready.snapshot().is_empty() {
            (self.snapshot, self.log) = (ready.snapshot().clone(), vec![]);
        }
        if let Some(first) = ready.entries().first() {
            self.log.truncate((first.index - self.base() - 1) as usize);
            self.log.extend_from_slice(ready.entries());
        }
        if let Some(hard) = ready.hs() {
            self.hard = hard.clone();
        }
    }

    pub fn compact(&mut self, index: u64, members: ConfState) {
        let term = self.term(index).unwrap();
        self.log.retain(|entry| entry.index > index);
        self.snapshot.set_metadata(SnapshotMetadata { index, term, conf_state: Some(members).into(), ..Default::default() });
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(self.hard.clone(), self.snapshot.get_metadata().get_conf_state().clone()))
    }

    fn entries(&self, low: u64, high: u64, max: impl Into<Option<u64>>, _: GetEntriesContext) -> Result<Vec<Entry>> {
        let skipped = low.checked_sub(self.base() + 1).ok_or(Error::Store(StorageError::Compacted))?;
        let mut entries = self.log[skipped as usize..][..(high - low) as usize].to_vec();
        raft::util::limit_size(&mut entries, max.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        match index.checked_sub(self.base()).ok_or(Error::Store(StorageError::Compacted))? {
            0 => Ok(self.snapshot.get_metadata().term),
            place => Ok(self.log.get(place as usize - 1).ok_or(Error::Store(StorageError::Unavailable))?.term),
        }
    }

    fn first_index(&self) -> Result<u64> { Ok(self.base() + 1) }
    fn last_index(&self) -> Result<u64> { Ok(self.base() + self.log.len() as u64) }
    fn snapshot(&self, _: u64, _: u64) -> Result<Snapshot> { Ok(self.snapshot.clone()) }
}
