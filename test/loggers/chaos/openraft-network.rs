//! A chaos test of openraft that takes its steps itself, with only the network of the wrapper.
use crate::{Raft, Router, Store};
use openraft::{Config, Membership};
use raft_trace::chaos::{ChaosRun, ChaosTest, Links, Step};
use std::{sync::Arc, time::Duration};

async fn play(run: ChaosRun<u64>) {
    let (router, timeout) = (Router::default(), Duration::from_millis(300));
    let (network, mut stores) = (lockstep_openraft::Network::for_chaos(&run, timeout), <[Store; 5]>::default());
    for step in run.steps() {
        match step {
            Step::Start(id) => {
                let (node, store) = (network.start(id), stores[id as usize].reopen().await);
                stores[id as usize] = store.clone();
                let (transport, machine) = (node.wrap_transport(router.clone()), node.wrap_state_machine(store.clone()));
                router.add(id, Raft::new(id, Arc::new(Config::default()), transport, store, machine).await.unwrap());
                let members = Membership::new_with_defaults(vec![run.servers.iter().copied().collect()], []);
                if id == 0 { router.get(id).initialize(members).await.ok(); } // It fails after the first start.
            }
            Step::Stop(id) => { network.stop(id); router.get(id).shutdown().await.unwrap() }
            Step::Propose(id, command) => {
                let (raft, run) = (router.get(id), run.clone());
                tokio::spawn(async move {
                    if raft.client_write(command.clone()).await.is_ok() { run.answered(&command) } else { run.unknown(&command) }
                });
            }
            _ => tokio::time::sleep(timeout / 10).await,
        }
    }
}

#[test]
fn chaos() {
    let runtime = || tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    ChaosTest::new(Links::Unordered, [0, 1, 2, 3, 4]).virtual_time().test(|run| runtime().block_on(play(run)));
}
