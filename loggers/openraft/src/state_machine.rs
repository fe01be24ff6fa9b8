//! Logs the commands that reach the user's state machine, and its snapshots.

use crate::messages::Supported;
use crate::network::Node;
use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::type_config::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use std::io::Result;

/// A state machine that logs each entry before it applies it.
pub struct StateMachine<C: Supported, M> {
    node: Node<C>,
    pub(crate) inner: M,
}

/// The snapshot builder of a [`StateMachine`].
pub struct SnapshotBuilder<C: Supported, B> {
    node: Node<C>,
    inner: B,
}

impl<C: Supported> Node<C> {
    /// Wraps the state machine that this server gives to `Raft::new`.
    pub fn wrap_state_machine<M: RaftStateMachine<C>>(&self, inner: M) -> StateMachine<C, M> {
        StateMachine { node: self.clone(), inner }
    }
}

impl<C: Supported, M: RaftStateMachine<C>> RaftStateMachine<C> for StateMachine<C, M> {
    type SnapshotData = M::SnapshotData;
    type SnapshotBuilder = SnapshotBuilder<C, M::SnapshotBuilder>;

    async fn apply<S: Stream<Item = Result<EntryResponder<C>>> + Unpin + Send>(&mut self, entries: S) -> Result<()> {
        let node = &self.node;
        let log = |(entry, _): &EntryResponder<C>| {
            // An entry without a command counts too: if its leader is alone, no message shows that it is empty.
            let (index, command) = (entry.log_id.index, node.shared.cluster.translate_command(entry));
            // The header of the trace stands for the entry of `initialize`.
            if index > 0 {
                node.log(|trace, name| trace.applied(name, index, command.as_deref()));
            }
        };
        self.inner.apply(entries.inspect_ok(log)).await
    }

    async fn applied_state(&mut self) -> Result<(Option<LogIdOf<C>>, StoredMembershipOf<C>)> {
        self.inner.applied_state().await
    }

    async fn try_create_snapshot_builder(&mut self, force: bool) -> Option<Self::SnapshotBuilder> {
        let inner = self.inner.try_create_snapshot_builder(force).await?;
        Some(SnapshotBuilder { node: self.node.clone(), inner })
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        SnapshotBuilder { node: self.node.clone(), inner: self.inner.get_snapshot_builder().await }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<C>, data: M::SnapshotData) -> Result<()> {
        self.node.wait_for_disk(self.node.announce_write()?).await?;
        self.inner.install_snapshot(meta, data).await.inspect(|()| self.node.log_snapshot(meta))
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<SnapshotOf<C, M::SnapshotData>>> {
        self.inner.get_current_snapshot().await
    }
}

impl<C: Supported, B: RaftSnapshotBuilder<C>> RaftSnapshotBuilder<C> for SnapshotBuilder<C, B> {
    type SnapshotData = B::SnapshotData;

    async fn build_snapshot(&mut self) -> Result<SnapshotOf<C, B::SnapshotData>> {
        self.inner.build_snapshot().await.inspect(|snapshot| self.node.log_snapshot(&snapshot.meta))
    }
}
