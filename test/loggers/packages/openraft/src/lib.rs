//! An ordinary test of a cluster of openraft. loggers/rust.md shows the lines to add.
#![cfg(test)]
mod router;
mod store;
mod stress;

use openraft::{Config, EmptyNode, Membership};
use router::Router;
use std::{sync::Arc, time::Duration};
use store::Store;

#[cfg(not(feature = "one-leader-per-term"))]
openraft::declare_raft_types!(pub Types: R = (), Node = EmptyNode);
#[cfg(feature = "one-leader-per-term")]
openraft::declare_raft_types!(pub Types: R = (), Node = EmptyNode, LeaderId = openraft::vote::leader_id_std::LeaderId<u64, u64>);

type Raft = openraft::Raft<Types, Store>;

#[tokio::test(start_paused = true)]
async fn commits_commands() {
    let (router, config) = (Router::default(), Arc::new(Config::default()));
    for id in 1..=3 {
        let (transport, log, machine) = (router.clone(), Store::default(), Store::default());
        let raft = Raft::new(id, config.clone(), transport, log, machine).await.unwrap();
        router.add(id, raft);
    }
    router.get(1).initialize(Membership::new_with_defaults(vec![(1..=3).collect()], [])).await.unwrap();
    for command in 0..50 {
        router.commit(format!("c{command}")).await;
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(router.get(1).is_initialized().await.unwrap());
}
