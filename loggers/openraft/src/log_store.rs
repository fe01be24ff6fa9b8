//! Lets the writes of the user's log fail or be slow, as a chaos test plans it, and logs them.
//!
//! openraft goes on while an append is being flushed. So each append waits here, where readers see it, and reaches
//! the user's store only when it is due. A loss of power then needs no help from that store.

use crate::messages::Supported;
use crate::network::Node;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::type_config::{TypeConfigExt, alias::LogIdOf};
use raft_trace::Stored;
use std::fmt::Debug;
use std::future::Future;
use std::io::{Error, Result};
use std::ops::RangeBounds;
use std::sync::Arc;
use tokio::sync::Mutex;
use tokio::time::sleep;

/// A log whose writes follow the plan of a chaos test.
pub struct LogStore<C: Supported, L> {
    node: Node<C>,
    disk: Arc<Mutex<Disk<C, L>>>,
}

/// The reader of a [`LogStore`].
pub struct LogReader<C: Supported, L: RaftLogStorage<C>> {
    inner: L::LogReader,
    disk: Arc<Mutex<Disk<C, L>>>,
}

struct Disk<C: Supported, L> {
    store: L,
    /// The end of the log, which the store does not have yet.
    unflushed: Vec<C::Entry>,
}

impl<C: Supported> Node<C> {
    /// Wraps the log that this server gives to `Raft::new`. It changes nothing outside a chaos test.
    pub fn wrap_log<L: RaftLogStorage<C>>(&self, store: L) -> LogStore<C, L> {
        LogStore { node: self.clone(), disk: Arc::new(Mutex::new(Disk { store, unflushed: vec![] })) }
    }

    /// Returns when a write may begin. openraft demands that all writes keep their order.
    async fn wait_in_turn(&self) -> Result<()> {
        let waits = self.announce_write()?;
        self.finish_flushes().await;
        self.wait_for_disk(waits).await
    }

    /// The number of waits that the write takes. openraft stops after a failed write, so none fails alone.
    pub(crate) fn announce_write(&self) -> Result<u32> {
        match &self.shared.chaos {
            Some((run, _)) if self.is_running() => run.before_slow_write(&self.shared.names[self.server], false),
            _ => Ok(0),
        }
    }

    /// It fails if the server has lost its power meanwhile.
    pub(crate) async fn wait_for_disk(&self, waits: u32) -> Result<()> {
        let Some((_, wait)) = &self.shared.chaos else { return Ok(()) };
        for _ in (0..waits).take_while(|_| self.is_running()) {
            sleep(*wait).await;
        }
        self.has_power().then_some(()).ok_or_else(|| Error::other("the server has lost its power"))
    }

    pub(crate) async fn finish_flushes(&self) {
        let last = self.shared.lock().last_flushes[self.server].take();
        if let Some(last) = last {
            // The chaos test has seen a panic of that task.
            let _ = last.await;
        }
    }

    fn is_flushing(&self) -> bool {
        self.shared.lock().last_flushes[self.server].as_ref().is_some_and(|last| !last.is_finished())
    }

    /// Writes in the background, after all earlier writes.
    fn flush_later(&self, waits: u32, write: impl Future<Output = Result<()>> + Send + 'static) {
        let (node, mut state) = (self.clone(), self.shared.lock());
        let previous = state.last_flushes[self.server].take();
        state.last_flushes[self.server] = Some(tokio::spawn(async move {
            if let Some(previous) = previous {
                let _ = previous.await;
            }
            if node.wait_for_disk(waits).await.is_err() {
                return;
            }
            if let (Err(error), Some((run, _))) = (write.await, &node.shared.chaos) {
                run.report(error);
            }
        }));
    }
}

impl<C: Supported, L: RaftLogStorage<C>> RaftLogStorage<C> for LogStore<C, L> {
    type LogReader = LogReader<C, L>;

    async fn append<I>(&mut self, entries: I, done: IOFlushed<C>) -> Result<()>
    where
        I: IntoIterator<Item = C::Entry, IntoIter: Send> + Send,
    {
        if self.node.shared.chaos.is_none() {
            return self.disk.lock().await.store.append(entries, done).await;
        }
        let waits = self.node.announce_write()?;
        let entries: Vec<C::Entry> = entries.into_iter().collect();
        let (node, disk) = (self.node.clone(), self.disk.clone());
        disk.lock().await.unflushed.extend(entries.iter().cloned());
        self.node.flush_later(waits, async move {
            let (signal, flushed) = C::oneshot();
            let mut disk = disk.lock().await;
            disk.unflushed.drain(..entries.len());
            disk.store.append(entries.clone(), IOFlushed::signal(signal)).await?;
            drop(disk);
            let result = flushed.await.unwrap_or_else(|_| Err(Error::other("the log has dropped a flush's callback")));
            done.io_completed(result.inspect(|()| node.log_entries(&entries)));
            Ok(())
        });
        Ok(())
    }

    async fn save_vote(&mut self, vote: &C::Vote) -> Result<()> {
        self.node.wait_in_turn().await?;
        self.disk.lock().await.store.save_vote(vote).await.inspect(|()| self.node.log_vote(vote))
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<C>>) -> Result<()> {
        self.node.wait_in_turn().await?;
        let deleted = [Stored::DeletedFrom(last.as_ref().map_or(1, |id| id.index + 1))];
        self.disk.lock().await.store.truncate_after(last).await.inspect(|()| self.node.log_write(&deleted))
    }

    async fn purge(&mut self, last: LogIdOf<C>) -> Result<()> {
        self.node.wait_in_turn().await?;
        let deleted = [Stored::DeletedTo(last.index)];
        self.disk.lock().await.store.purge(last).await.inspect(|()| self.node.log_write(&deleted))
    }

    /// A leader may commit before its own flush. The store must not get that index before the entries.
    async fn save_committed(&mut self, committed: Option<LogIdOf<C>>) -> Result<()> {
        let disk = self.disk.clone();
        let save = async move { disk.lock().await.store.save_committed(committed).await };
        if !self.node.is_flushing() {
            self.node.wait_for_disk(0).await?;
            return save.await;
        }
        self.node.flush_later(0, save);
        Ok(())
    }

    async fn read_committed(&mut self) -> Result<Option<LogIdOf<C>>> {
        self.disk.lock().await.store.read_committed().await
    }

    async fn get_log_state(&mut self) -> Result<LogState<C>> {
        self.node.finish_flushes().await;
        self.disk.lock().await.store.get_log_state().await
    }

    async fn get_log_reader(&mut self) -> LogReader<C, L> {
        LogReader { inner: self.disk.lock().await.store.get_log_reader().await, disk: self.disk.clone() }
    }
}

impl<C: Supported, L: RaftLogStorage<C>> RaftLogReader<C> for LogReader<C, L> {
    async fn try_get_log_entries<R>(&mut self, range: R) -> Result<Vec<C::Entry>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        let disk = self.disk.lock().await;
        let mut entries = self.inner.try_get_log_entries(range.clone()).await?;
        entries.extend(disk.unflushed.iter().filter(|entry| range.contains(&entry.log_id.index)).cloned());
        Ok(entries)
    }

    /// The user's limit decides how many entries a request has.
    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> Result<Vec<C::Entry>> {
        let disk = self.disk.lock().await;
        let flushed_end = disk.unflushed.first().map_or(end, |entry| end.min(entry.log_id.index));
        if start < flushed_end {
            return self.inner.limited_get_log_entries(start, flushed_end).await;
        }
        Ok(disk.unflushed.iter().filter(|entry| (start..end).contains(&entry.log_id.index)).cloned().collect())
    }

    async fn read_vote(&mut self) -> Result<Option<C::Vote>> {
        self.inner.read_vote().await
    }
}
