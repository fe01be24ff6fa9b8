//! These tests use only the public API of openraft. A test fails if it sees harm. A control passes.
#![cfg(test)]
mod network;
mod store;

use network::{Link, Network};
use openraft::Config;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use store::Store;

openraft::declare_raft_types!(pub Types: R = (), Node = openraft::EmptyNode);
type Raft = openraft::Raft<Types, Store>;

/// Time is virtual, so all servers come to rest first.
async fn wait() {
    tokio::time::sleep(Duration::from_millis(200)).await;
}

async fn start(id: u64, config: &Config, network: &Network, store: &Store) -> Raft {
    let link = Link { network: network.clone(), from: id, to: id };
    let raft = Raft::new(id, Arc::new(config.clone()), link, store.clone(), store.clone()).await.unwrap();
    network.add(id, raft.clone());
    raft
}

async fn resumes_without_entries(config: Config) {
    let config = Config { enable_elect: false, ..config };
    let network = Network::new();
    let [store1, store2, store3] = [Store::default(), Store::default(), Store::default()];
    let n1 = start(1, &config, &network, &store1).await;
    start(2, &config, &network, &store2).await;
    start(3, &config, &network, &store3).await;
    n1.initialize(BTreeSet::from([1, 2, 3])).await.unwrap();
    wait().await;

    // n2 gets an entry that n1 has not flushed.
    network.cut_off(Some(3));
    store1.stall();
    let client = n1.clone();
    tokio::spawn(async move { client.client_write("lost".into()).await });
    wait().await;
    network.cut_off(Some(2));
    n1.shutdown().await.unwrap();
    wait().await;
    store1.lose_power();

    let n1 = start(1, &config, &network, &store1).await;
    while n1.client_write("acknowledged".into()).await.is_err() {
        n1.trigger().elect(false).await.unwrap();
        wait().await;
    }
    network.cut_off(None);
    while store2.commands().is_empty() {
        wait().await;
    }
    let (of_n1, of_n2) = (store1.commands(), store2.commands());
    assert!(of_n1 == of_n2, "HARM: n1 has applied {of_n1:?}, and n2 has applied {of_n2:?}");
}

async fn run(config: Config) {
    tokio::time::timeout(Duration::from_secs(60), resumes_without_entries(config)).await.expect("the cluster is stuck");
}

#[tokio::test(start_paused = true)]
async fn leader_resumes_without_entries() {
    run(Config::default()).await;
}

#[tokio::test(start_paused = true)]
async fn control_no_leader_restore() {
    run(Config { enable_leader_restore: Some(false), ..Config::default() }).await;
}
