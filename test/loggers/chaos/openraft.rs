use crate::{Raft, Router, Store};
use lockstep_openraft::{Driver, OFFERS, all_writes};
use openraft::{Config, EmptyNode, Membership};
use raft_trace::chaos::{ChaosRun, ChaosTest, Links, Step};
use std::{sync::Arc, time::Duration};

async fn play(run: ChaosRun<u64>) {
    let (router, mut stores) = (Router::default(), <[Store; 5]>::default());
    let mut driver = Driver::new(&run, Duration::from_millis(300), |text| text, Store::list_commands);
    for step in run.steps() {
        let Step::Start(id) = step else { driver.take(step).await; continue };
        let (node, store) = (driver.start(id), stores[id as usize].reopen().await);
        stores[id as usize] = store.clone();
        let (transport, log) = (node.wrap_transport(router.clone()), node.wrap_log(store.clone()));
        let raft = Raft::new(id, Arc::new(Config::default()), transport, log, node.wrap_state_machine(store)).await.unwrap();
        router.add(id, raft.clone());
        let members = Membership::new_with_defaults(vec![run.voters.iter().copied().collect()], []);
        if id == 0 { raft.initialize(members).await.ok(); } // It fails after the first start.
        driver.add(raft, EmptyNode {});
    }
}

#[test]
fn chaos() {
    let runtime = || tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    let chaos = ChaosTest::new(Links::Unordered, [0, 1, 2, 3, 4]).virtual_time().offers(&[OFFERS, &["alone"]].concat());
    chaos.header(all_writes).check(&["--allow", "VoteWasAsked"]).test(|run| runtime().block_on(play(run)));
}
