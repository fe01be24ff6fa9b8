//! A log in memory, for a server that neither restarts nor commits.
use crate::Types;
use openraft::storage::*;
use openraft::{EmptyNode, Entry, LogId, StorageError, StoredMembership, Vote};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex};

type Result<T> = std::result::Result<T, StorageError<u64>>;
type Data = Box<std::io::Cursor<Vec<u8>>>;

#[derive(Clone, Default)]
pub struct Store {
    log: Arc<Mutex<Vec<Entry<Types>>>>,
    vote: Option<Vote<u64>>,
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<Entry<Types>>> {
        Ok(self.log.lock().unwrap().iter().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect())
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Self;
    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        Ok(LogState { last_purged_log_id: None, last_log_id: self.log.lock().unwrap().last().map(|it| it.log_id) })
    }
    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<()> {
        self.vote = Some(*vote);
        Ok(())
    }
    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>> {
        Ok(self.vote)
    }
    async fn append<I: IntoIterator<Item = Entry<Types>>>(&mut self, all: I, done: LogFlushed<Types>) -> Result<()> {
        self.log.lock().unwrap().extend(all);
        done.log_io_completed(Ok(()));
        Ok(())
    }
    async fn truncate(&mut self, from: LogId<u64>) -> Result<()> {
        self.log.lock().unwrap().truncate(from.index as usize);
        Ok(())
    }
    async fn purge(&mut self, _: LogId<u64>) -> Result<()> {
        unreachable!("nothing is committed")
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotBuilder = Self;
    async fn applied_state(&mut self) -> Result<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        Ok(Default::default())
    }
    async fn apply<I>(&mut self, _: I) -> Result<Vec<()>> {
        unreachable!("nothing is committed")
    }
    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }
    async fn begin_receiving_snapshot(&mut self) -> Result<Data> {
        unreachable!("nothing is committed")
    }
    async fn install_snapshot(&mut self, _: &SnapshotMeta<u64, EmptyNode>, _: Data) -> Result<()> {
        unreachable!("nothing is committed")
    }
    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<Types>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    async fn build_snapshot(&mut self) -> Result<Snapshot<Types>> {
        unreachable!("nothing is committed")
    }
}
