//! Five servers with restarts, snapshots, pre-votes, transfers and changes of members. Then what must fail.
use crate::{Raft, Router, Store, Types};
use openraft::{ChangeMembers, Config, Membership, SnapshotPolicy};
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use tokio::time::sleep;

type Network = lockstep_openraft::Network<Types>;

struct Cluster {
    network: Network,
    router: Router,
    config: Arc<Config>,
    stores: [Store; 5],
}

impl Cluster {
    async fn new(network: Network, voters: u64, seed: u64) -> Cluster {
        let config = Arc::new(Config {
            snapshot_policy: SnapshotPolicy::LogsSinceLast(4),
            max_in_snapshot_log_to_keep: 0,
            enable_pre_vote: Some(seed % 2 == 1),
            ..Config::default()
        });
        let cluster = Cluster { network, router: Router::default(), config, stores: Default::default() };
        cluster.start_all(voters).await;
        cluster
    }

    async fn start_all(&self, voters: u64) {
        for id in 0..5 {
            self.start(id).await;
        }
        self.router.get(0).initialize(Membership::new_with_defaults(vec![(0..voters).collect()], 0..5)).await.unwrap();
    }

    async fn start(&self, id: u64) {
        let (node, store) = (self.network.start(id), self.stores[id as usize].clone());
        let (transport, machine) = (node.wrap_transport(self.router.clone()), node.wrap_state_machine(store.clone()));
        self.router.add(id, Raft::new(id, self.config.clone(), transport, store, machine).await.unwrap());
    }

    async fn crash(&mut self, id: u64) {
        self.network.stop(id);
        self.stores[id as usize] = self.stores[id as usize].reopen().await;
        self.router.get(id).shutdown().await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn is_certified_under_all_faults() {
    let seed: u64 = std::env::var("SEED").map_or(0, |seed| seed.parse().unwrap());
    let voters = [3, 1, 5][seed as usize % 3];
    let mut cluster = Cluster::new(Network::with_changing_voters("stress", 0..5, 0..voters), voters, seed).await;
    cluster.network.start_faults(seed, Duration::from_millis(300));
    for round in seed..seed + 24 {
        let voters: BTreeSet<u64> = (round..round + 2 + round % 4).map(|id| id % 5).collect();
        for id in 0..5 {
            let (raft, voters) = (cluster.router.get(id), voters.clone());
            tokio::spawn(async move {
                let _ = raft.client_write(format!("c{round}")).await;
                match round % 6 {
                    0 | 3 => drop(raft.change_membership(voters, true).await),
                    5 => drop(raft.trigger().transfer_leader(round % 5).await),
                    _ => {}
                }
            });
        }
        sleep(Duration::from_millis(30)).await;
        if round % 4 == 0 {
            cluster.crash(round % 5).await;
            cluster.start(round % 5).await;
        }
        sleep(Duration::from_millis(250)).await;
    }
    cluster.network.end_faults();
    cluster.router.commit("last".into()).await;
    cluster.network.check();
}

/// It calls no check: dropping the network must be enough.
#[tokio::test(start_paused = true)]
#[should_panic(expected = "FAILED")]
async fn rejects_stores_that_forget() {
    let mut cluster = Cluster::new(Network::new("forgets", 0..5), 5, 0).await;
    cluster.router.commit("first".into()).await;
    for id in 0..5 {
        cluster.crash(id).await;
    }
    cluster.stores = Default::default();
    cluster.start_all(5).await;
    cluster.router.commit("second".into()).await;
}

#[tokio::test(start_paused = true)]
#[should_panic(expected = "use Network::with_changing_voters")]
async fn rejects_wrong_first_voters() {
    let cluster =
        Cluster::new(Network::new("voters", 0..5).describe_commands(|command| command.to_uppercase()), 3, 0).await;
    cluster.router.commit("first".into()).await;
    cluster.network.check();
}

#[test]
#[should_panic(expected = "the server 7 is unknown")]
fn rejects_an_unknown_server() {
    Network::new("unknown", 0..5).start(7);
}

#[test]
#[should_panic(expected = "NO VERDICT")]
fn rejects_a_test_that_wraps_nothing() {
    Network::new("empty", 0..5).check();
}

/// Nobody gets the empty entry of a leader that is alone. So only its state machine can show it.
#[tokio::test(start_paused = true)]
async fn needs_no_assumption_for_a_sole_voter() {
    let mut cluster = Cluster::new(Network::with_changing_voters("sole", 0..5, 0..1), 1, 0).await;
    cluster.router.commit("first".into()).await;
    let learners = ChangeMembers::RemoveNodes((1..5).collect());
    cluster.router.get(0).change_membership(learners, false).await.unwrap();
    cluster.crash(0).await;
    cluster.start(0).await;
    cluster.router.get(0).trigger().elect(false).await.unwrap();
    cluster.router.commit("second".into()).await;
    cluster.network.check();
}
