//! A log and a state machine in memory. The log can lose what it has not flushed.
use crate::Types;
use futures_util::{Stream, StreamExt};
use openraft::EntryPayload;
use openraft::storage::*;
use openraft::type_config::alias::*;
use std::io::Result;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

#[derive(Clone, Default)]
pub struct Store(Arc<Mutex<Contents>>);

#[derive(Default)]
struct Contents {
    vote: Option<VoteOf<Types>>,
    log: Vec<EntryOf<Types>>,
    /// How many entries were flushed when the disk stalled.
    stalled_at: Option<usize>,
    waiting: Vec<IOFlushed<Types>>,
    applied: Option<LogIdOf<Types>>,
    members: StoredMembershipOf<Types>,
    commands: Vec<String>,
}

impl Store {
    fn lock(&self) -> MutexGuard<'_, Contents> {
        self.0.lock().unwrap()
    }
    pub fn stall(&self) {
        let mut store = self.lock();
        store.stalled_at = Some(store.log.len());
    }
    pub fn lose_power(&self) {
        let mut store = self.lock();
        let flushed = store.stalled_at.take().unwrap();
        store.log.truncate(flushed);
        store.waiting.clear();
    }
    pub fn commands(&self) -> Vec<String> {
        self.lock().commands.clone()
    }
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<EntryOf<Types>>> {
        Ok(self.lock().log.iter().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect())
    }
    async fn read_vote(&mut self) -> Result<Option<VoteOf<Types>>> {
        Ok(self.lock().vote)
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Self;
    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        Ok(LogState { last_purged_log_id: None, last_log_id: self.lock().log.last().map(|entry| entry.log_id) })
    }
    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> Result<()> {
        self.lock().vote = Some(*vote);
        Ok(())
    }
    async fn append<I: IntoIterator<Item = EntryOf<Types>>>(
        &mut self,
        entries: I,
        done: IOFlushed<Types>,
    ) -> Result<()> {
        let mut store = self.lock();
        store.log.extend(entries);
        match store.stalled_at {
            Some(_) => store.waiting.push(done),
            None => done.io_completed(Ok(())),
        }
        Ok(())
    }
    async fn truncate_after(&mut self, last: Option<LogIdOf<Types>>) -> Result<()> {
        self.lock().log.truncate(last.map_or(0, |id| id.index as usize + 1));
        Ok(())
    }
    async fn purge(&mut self, _: LogIdOf<Types>) -> Result<()> {
        unreachable!("the log is too short for a snapshot")
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotData = ();
    type SnapshotBuilder = Self;
    async fn applied_state(&mut self) -> Result<(Option<LogIdOf<Types>>, StoredMembershipOf<Types>)> {
        let store = self.lock();
        Ok((store.applied, store.members.clone()))
    }
    async fn apply<S: Stream<Item = Result<EntryResponder<Types>>> + Unpin>(&mut self, mut entries: S) -> Result<()> {
        while let Some((entry, client)) = entries.next().await.transpose()? {
            let mut store = self.lock();
            store.applied = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(command) => store.commands.push(command),
                EntryPayload::Membership(members) => {
                    store.members = StoredMembershipOf::<Types>::new(store.applied, members)
                }
            }
            if let Some(client) = client {
                client.send(());
            }
        }
        Ok(())
    }
    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }
    async fn install_snapshot(&mut self, _: &SnapshotMetaOf<Types>, _: ()) -> Result<()> {
        unreachable!("the log is too short for a snapshot")
    }
    async fn get_current_snapshot(&mut self) -> Result<Option<SnapshotOf<Types, ()>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    type SnapshotData = ();
    async fn build_snapshot(&mut self) -> Result<SnapshotOf<Types, ()>> {
        unreachable!("the log is too short for a snapshot")
    }
}
