//! Takes the steps of a chaos test on openraft, and reports what its clients see.

use crate::messages::Supported;
use crate::network::{Network, Node};
use crate::state_machine::StateMachine;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::storage::RaftStateMachine;
use openraft::{ChangeMembers, ReadPolicy};
use raft_trace::chaos::{ChaosRun, Step};
use std::collections::{BTreeMap, BTreeSet};
use std::future::{Future, ready};
use std::time::Duration;
use tokio::time::sleep;

type Raft<C, M> = openraft::Raft<C, StateMachine<C, M>>;

/// The offers of a chaos test that [`Driver::take`] can take. Add "alone" if you initialize with `run.voters`.
pub const OFFERS: &[&str] = &["compact", "read", "inspect", "members", "transfer", "unplug"];

/// The servers of one run. It takes each step but `Start`, because only the test can make a server.
pub struct Driver<C: Supported, M: RaftStateMachine<C>> {
    run: ChaosRun<C::NodeId>,
    network: Network<C>,
    wait: Duration,
    make_command: fn(String) -> C::D,
    list_commands: fn(&M) -> Vec<String>,
    servers: BTreeMap<C::NodeId, (Raft<C, M>, C::Node)>,
}

impl<C: Supported<MembershipEdit: From<ChangeMembers<C::NodeId, C::Node>>>, M: RaftStateMachine<C>> Driver<C, M> {
    /// `make_command` puts a proposal's text into your command. `list_commands` gives the texts that a state machine
    /// has applied, in order.
    pub fn new(
        run: &ChaosRun<C::NodeId>,
        election_timeout: Duration,
        make_command: fn(String) -> C::D,
        list_commands: fn(&M) -> Vec<String>,
    ) -> Self {
        let (network, wait) = (Network::for_chaos(run, election_timeout), election_timeout / 10);
        Driver { run: run.clone(), network, wait, make_command, list_commands, servers: BTreeMap::new() }
    }

    /// The same as [`Network::describe_commands`].
    pub fn describe_commands(self, describe: fn(&C::D) -> String) -> Self {
        Driver { network: self.network.describe_commands(describe), ..self }
    }

    /// Begins an incarnation, as [`Network::start`] does. Wrap all three parts with it, and then call `add`.
    pub fn start(&self, id: C::NodeId) -> Node<C> {
        self.network.start(id)
    }

    /// Hands over a started server. `address` is its node in a membership.
    pub fn add(&mut self, raft: Raft<C, M>, address: C::Node) {
        self.servers.insert(raft.node_id().clone(), (raft, address));
    }

    /// Takes a step. A request runs in a task of its own, and the server may reject it.
    pub async fn take(&self, step: Step<C::NodeId>) {
        let (run, list_commands, wait) = (self.run.clone(), self.list_commands, self.wait);
        match step {
            Step::Start(id) => panic!("the test must start server {id} itself"),
            Step::Wait => sleep(wait).await,
            Step::Stop(id) => {
                let node = self.network.stop_with_power(&id);
                self.shut_down(&id, node).await
            }
            Step::Unplug(id) => self.shut_down(&id, self.network.unplug(&id)).await,
            Step::Propose(id, text) => {
                let command = (self.make_command)(text.clone());
                self.spawn(&id, |raft| async move {
                    match raft.client_write(command).await {
                        Ok(_) => run.answered(&text),
                        Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => run.refused(&text),
                        Err(_) => run.unknown(&text),
                    }
                })
            }
            Step::Read(id, read) => self.spawn(&id, |raft| async move {
                match raft.ensure_linearizable(ReadPolicy::ReadIndex).await {
                    Ok(_) => answer_with_state(&run, &read, &raft, list_commands).await,
                    Err(_) => run.unknown(&read),
                }
            }),
            Step::Inspect(id, inspection) => {
                self.spawn(&id, |raft| async move { answer_with_state(&run, &inspection, &raft, list_commands).await })
            }
            Step::Compact(id) => self.spawn(&id, |raft| async move {
                let _ = raft.trigger().snapshot().await;
                // By default, openraft keeps the last 1,000 entries of a snapshot, and so would never send one.
                sleep(wait).await;
                let snapshot = raft.metrics().borrow_watched().snapshot.clone();
                if let Some(last) = snapshot {
                    let _ = raft.trigger().purge_log(last.index).await;
                }
            }),
            Step::Add(id, member) => {
                let address = self.servers[&member].1.clone();
                self.change_members(&id, ChangeMembers::AddVoters(BTreeMap::from([(member, address)])))
            }
            Step::Remove(id, member) => self.change_members(&id, ChangeMembers::RemoveVoters(BTreeSet::from([member]))),
            Step::Transfer(id, target) => {
                self.spawn(&id, |raft| async move { drop(raft.trigger().transfer_leader(target).await) })
            }
        }
    }

    async fn shut_down(&self, id: &C::NodeId, node: Node<C>) {
        let raft = &self.servers[id].0;
        // After a fatal error, openraft stops without a panic. Only its metrics show that.
        let state = raft.metrics().borrow_watched().running_state.clone();
        if let Err(fatal) = state {
            self.run.report(format!("server {id} has stopped with a fatal error: {fatal}"));
        }
        if let Err(error) = raft.try_shutdown().await {
            self.run.report(error);
        }
        node.finish_flushes().await
    }

    /// Each error leaves the result unknown, because it may come between the two entries of a change.
    fn change_members(&self, id: &C::NodeId, change: ChangeMembers<C::NodeId, C::Node>) {
        let (run, request) = (self.run.clone(), self.run.command());
        self.spawn(id, |raft| async move {
            match raft.change_membership(change, false).await {
                Ok(_) => run.answered(&request),
                Err(_) => run.unknown(&request),
            }
        })
    }

    fn spawn<Task: Future<Output = ()> + Send + 'static>(&self, id: &C::NodeId, task: impl FnOnce(Raft<C, M>) -> Task) {
        tokio::spawn(task(self.servers[id].0.clone()));
    }
}

async fn answer_with_state<C: Supported, M: RaftStateMachine<C>>(
    run: &ChaosRun<C::NodeId>,
    id: &str,
    raft: &Raft<C, M>,
    list_commands: fn(&M) -> Vec<String>,
) {
    match raft.with_state_machine(move |machine| Box::pin(ready(list_commands(&machine.inner)))).await {
        Ok(state) => run.answered_with(id, state),
        Err(_) => run.unknown(id),
    }
}
