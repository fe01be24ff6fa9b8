//! openraft's network traits, around the user's own.

use crate::calls::report_loss;
use crate::messages::{Body, Supported};
use crate::network::Node;
use futures_util::{StreamExt, stream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError};
use openraft::network::{Backoff, NetBackoff, NetSnapshot, NetStreamAppend, NetTransferLeader, NetVote};
use openraft::network::{RPCOption, RaftNetworkFactory};
use openraft::raft::*;
use openraft::type_config::alias::SnapshotOf;
use std::future::{Future, pending};
use std::sync::Arc;
use tokio::sync::Mutex;

/// A `RaftNetworkFactory` whose calls are logged and disturbed.
pub struct Transport<C: Supported, F> {
    node: Node<C>,
    inner: Arc<Mutex<F>>,
}

/// The connection of a [`Transport`] to one peer.
pub struct Client<C: Supported, F: RaftNetworkFactory<C>> {
    link: Arc<Link<C, F>>,
    /// It is only asked for its backoff. Calls may overtake each other, so each gets a client of its own.
    inner: F::Network,
}

struct Link<C: Supported, F> {
    node: Node<C>,
    factory: Arc<Mutex<F>>,
    peer: usize,
    address: C::Node,
    purpose: Purpose,
}

enum Purpose {
    General,
    Heartbeats,
    Snapshots,
}

impl<C: Supported> Node<C> {
    /// Wraps the network that this server gives to `Raft::new`.
    pub fn wrap_transport<F: RaftNetworkFactory<C>>(&self, inner: F) -> Transport<C, F> {
        Transport { node: self.clone(), inner: Arc::new(Mutex::new(inner)) }
    }
}

impl<C: Supported, F: RaftNetworkFactory<C>> Transport<C, F> {
    async fn make_client(&self, target: C::NodeId, address: &C::Node, purpose: Purpose) -> Client<C, F> {
        let peer = self.node.shared.cluster.find_server(&target);
        let link =
            Link { node: self.node.clone(), factory: self.inner.clone(), peer, address: address.clone(), purpose };
        Client { inner: link.connect().await, link: Arc::new(link) }
    }
}

impl<C: Supported, F: RaftNetworkFactory<C>> RaftNetworkFactory<C> for Transport<C, F> {
    type Network = Client<C, F>;

    async fn new_client(&mut self, target: C::NodeId, address: &C::Node) -> Client<C, F> {
        self.make_client(target, address, Purpose::General).await
    }

    async fn new_heartbeat_client(&mut self, target: C::NodeId, address: &C::Node) -> Client<C, F> {
        self.make_client(target, address, Purpose::Heartbeats).await
    }

    async fn new_snapshot_client(&mut self, target: C::NodeId, address: &C::Node) -> Client<C, F> {
        self.make_client(target, address, Purpose::Snapshots).await
    }
}

impl<C: Supported, F: RaftNetworkFactory<C>> Link<C, F> {
    async fn connect(&self) -> F::Network {
        let target = self.node.shared.cluster.servers[self.peer].clone();
        let mut factory = self.factory.lock().await;
        match self.purpose {
            Purpose::General => factory.new_client(target, &self.address).await,
            Purpose::Heartbeats => factory.new_heartbeat_client(target, &self.address).await,
            Purpose::Snapshots => factory.new_snapshot_client(target, &self.address).await,
        }
    }
}

enum Round {
    PreVote,
    Vote,
}

impl<C: Supported, F: RaftNetworkFactory<C>> Client<C, F> {
    async fn ask_for_vote(
        &self,
        round: Round,
        request: VoteRequest<C>,
        option: RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        let is_pre_vote = matches!(round, Round::PreVote);
        let body = Body { is_pre_vote, ..self.link.node.shared.cluster.translate_vote(&request) };
        let deliver = || {
            let (link, request, option) = (self.link.clone(), request.clone(), option.clone());
            async move {
                let mut client = link.connect().await;
                let reply = if is_pre_vote {
                    client.pre_vote(request, option).await?
                } else {
                    client.vote(request, option).await?
                };
                let body = Body { is_pre_vote, ..link.node.shared.cluster.translate_vote_reply(&reply) };
                Ok((reply, Some(body)))
            }
        };
        self.link.node.call(self.link.peer, Some(body), vec![deliver(), deliver()]).await
    }
}

impl<C: Supported, F: RaftNetworkFactory<C>> openraft::network::RaftNetworkV2<C> for Client<C, F> {
    type SnapshotData = <F::Network as NetSnapshot<C>>::SnapshotData;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Result<AppendResult<C>, RPCError<C>> {
        let body = self.link.node.shared.cluster.translate_append(&request);
        let deliver = || {
            let (link, request, option) = (self.link.clone(), request.clone(), option.clone());
            async move {
                let (vote, mut client) = (request.vote.clone(), link.connect().await);
                let mut replies = client.stream_append(stream::iter([request]), option).await?;
                let reply = replies.next().await.ok_or_else(report_loss)??;
                let body = link.node.shared.cluster.translate_append_reply(&vote, &reply);
                Ok((reply, Some(body)))
            }
        };
        self.link.node.call(self.link.peer, Some(body), vec![deliver(), deliver()]).await
    }

    async fn vote(&mut self, request: VoteRequest<C>, option: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        self.ask_for_vote(Round::Vote, request, option).await
    }

    async fn pre_vote(&mut self, request: VoteRequest<C>, option: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        self.ask_for_vote(Round::PreVote, request, option).await
    }

    /// A snapshot's data cannot be cloned, so it may be late or lost, but never arrives twice.
    async fn full_snapshot(
        &mut self,
        vote: C::Vote,
        snapshot: SnapshotOf<C, Self::SnapshotData>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let (link, last) = (self.link.clone(), snapshot.meta.last_log_id.clone());
        let members = snapshot.meta.last_membership.membership();
        let body = link.node.shared.cluster.translate_snapshot(&vote, last.as_ref(), members);
        let delivery = async move {
            let reply = link.connect().await.full_snapshot(vote.clone(), snapshot, pending(), option).await?;
            let body = link.node.shared.cluster.translate_snapshot_reply(&vote, last.as_ref(), &reply.vote);
            Ok((reply, Some(body)))
        };
        tokio::select! {
            reply = self.link.node.call(self.link.peer, Some(body), vec![delivery]) => reply,
            closed = cancel => Err(closed.into()),
        }
    }

    /// It is not logged: it only starts an election, which a server may do at any time.
    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<C>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<C>, RPCError<C>> {
        let deliver = || {
            let (link, request, option) = (self.link.clone(), request.clone(), option.clone());
            async move { Ok((link.connect().await.transfer_leader(request, option).await?, None)) }
        };
        self.link.node.call(self.link.peer, None, vec![deliver(), deliver()]).await
    }

    fn backoff(&self) -> Option<Backoff> {
        self.inner.backoff()
    }
}
