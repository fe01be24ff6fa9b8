//! A log and a state machine in memory.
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

#[derive(Clone, Default)]
struct Contents {
    vote: Option<VoteOf<Types>>,
    log: Vec<EntryOf<Types>>,
    applied: Option<LogIdOf<Types>>,
    members: StoredMembershipOf<Types>,
    commands: Vec<String>,
    purged: Option<LogIdOf<Types>>,
    snapshot: Option<(SnapshotMetaOf<Types>, Vec<String>)>,
}

impl Store {
    fn lock(&self) -> MutexGuard<'_, Contents> {
        self.0.lock().unwrap()
    }
    #[allow(dead_code)] // Only the chaos test reads the state.
    pub fn list_commands(&self) -> Vec<String> {
        self.lock().commands.clone()
    }
    /// A new store with what is on disk. The state machine goes back to its snapshot.
    pub async fn reopen(&self) -> Store {
        let Contents { vote, log, purged, snapshot, .. } = self.lock().clone();
        let mut store = Store(Arc::new(Mutex::new(Contents { vote, log, purged, ..Contents::default() })));
        if let Some((meta, commands)) = snapshot {
            store.install_snapshot(&meta, commands).await.unwrap();
        }
        store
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
        let store = self.lock();
        Ok(LogState {
            last_purged_log_id: store.purged,
            last_log_id: store.log.last().map(|entry| entry.log_id).or(store.purged),
        })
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
        self.lock().log.extend(entries);
        done.io_completed(Ok(()));
        Ok(())
    }
    async fn truncate_after(&mut self, last: Option<LogIdOf<Types>>) -> Result<()> {
        self.lock().log.retain(|entry| Some(entry.log_id.index) <= last.map(|id| id.index));
        Ok(())
    }
    async fn purge(&mut self, id: LogIdOf<Types>) -> Result<()> {
        let mut store = self.lock();
        store.purged = Some(id);
        store.log.retain(|entry| entry.log_id.index > id.index);
        Ok(())
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotData = Vec<String>;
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
    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, commands: Vec<String>) -> Result<()> {
        let mut store = self.lock();
        store.applied = meta.last_log_id;
        store.members = meta.last_membership.clone();
        store.commands = commands.clone();
        store.snapshot = Some((meta.clone(), commands));
        Ok(())
    }
    async fn get_current_snapshot(&mut self) -> Result<Option<SnapshotOf<Types, Vec<String>>>> {
        Ok(self.lock().snapshot.clone().map(|(meta, snapshot)| Snapshot { meta, snapshot }))
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    type SnapshotData = Vec<String>;
    async fn build_snapshot(&mut self) -> Result<SnapshotOf<Types, Vec<String>>> {
        let mut store = self.lock();
        let meta = SnapshotMeta { last_log_id: store.applied, last_membership: store.members.clone() };
        store.snapshot = Some((meta.clone(), store.commands.clone()));
        Ok(Snapshot { meta, snapshot: store.commands.clone() })
    }
}
