//! A transport in memory, which knows nothing of Lockstep.
use crate::{Raft, Types};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::*;
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use std::sync::{Arc, Mutex};
use std::{collections::BTreeMap, future::Future, time::Duration};
use tokio::time::{sleep, timeout};

#[derive(Clone, Default)]
pub struct Router(Arc<Mutex<BTreeMap<u64, Raft>>>);

pub struct Connection(Router, u64);

type Reply<T> = Result<T, RPCError<Types>>;

impl Router {
    pub fn add(&self, id: u64, raft: Raft) {
        self.0.lock().unwrap().insert(id, raft);
    }

    pub fn get(&self, id: u64) -> Raft {
        self.0.lock().unwrap()[&id].clone()
    }

    /// Tries the servers in turn.
    pub async fn commit(&self, command: String) {
        let servers = self.0.lock().unwrap().clone();
        for raft in servers.values().cycle().take(1000) {
            if let Ok(Ok(_)) = timeout(Duration::from_millis(500), raft.client_write(command.clone())).await {
                return;
            }
            sleep(Duration::from_millis(20)).await;
        }
        panic!("{command} was not committed");
    }
}

fn report_stop(error: impl std::error::Error + 'static) -> Unreachable<Types> {
    Unreachable::new(&error)
}

impl RaftNetworkFactory<Types> for Router {
    type Network = Connection;

    async fn new_client(&mut self, target: u64, _: &openraft::EmptyNode) -> Connection {
        Connection(self.clone(), target)
    }
}

impl RaftNetworkV2<Types> for Connection {
    type SnapshotData = Vec<String>;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Reply<AppendResult<Types>> {
        Ok(self.0.get(self.1).append_entries(request).await.map_err(report_stop)?)
    }

    async fn vote(&mut self, request: VoteRequest<Types>, _: RPCOption) -> Reply<VoteResponse<Types>> {
        Ok(self.0.get(self.1).vote(request).await.map_err(report_stop)?)
    }

    async fn pre_vote(&mut self, request: VoteRequest<Types>, _: RPCOption) -> Reply<VoteResponse<Types>> {
        Ok(self.0.get(self.1).pre_vote(request).await.map_err(report_stop)?)
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        _: RPCOption,
    ) -> Reply<TransferLeaderResponse<Types>> {
        Ok(self.0.get(self.1).handle_transfer_leader(request).await.map_err(report_stop)?)
    }

    async fn full_snapshot(
        &mut self,
        vote: VoteOf<Types>,
        snapshot: SnapshotOf<Types, Vec<String>>,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        Ok(self.0.get(self.1).install_full_snapshot(vote, snapshot).await.map_err(report_stop)?)
    }
}
