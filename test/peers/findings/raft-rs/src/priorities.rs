use super::*;

#[test]
fn panics_in_term_0() {
    let mut c = Cluster::new(Config { pre_vote: true, ..plain() }, &[1, 2, 3], &[]);
    c.rn(2).set_priority(1);
    c.rn(1).campaign().unwrap();
    c.run(all);
}

#[test]
fn elects_nobody() {
    let mut c = Cluster::new(plain(), &[1, 2, 3], &[]);
    c.rn(1).campaign().unwrap();
    c.run(all);
    c.rn(1).set_priority(1);
    for v in ["a", "b"] {
        c.propose(1, v);
    }
    c.run(without(1));
    c.rn(2).campaign().unwrap();
    c.run(without(1));
    c.n.remove(&3);
    let d = c.rn(2).store().0.clone();
    c.start(2, d);
    c.ticks(5000, all);
    assert!(
        c.n.values().any(|n| n.rn.raft.state == StateRole::Leader),
        "HARM: a connected majority has no leader after 5,000 ticks"
    );
}

/// n1 hands over to n3, whose log is as long as those of the others.
fn transfer(priority_of_others: i64) {
    let mut c = Cluster::new(plain(), &[1, 2, 3], &[]);
    c.rn(1).campaign().unwrap();
    c.run(all);
    for id in [1, 2] {
        c.rn(id).set_priority(priority_of_others);
    }
    c.rn(1).transfer_leader(3);
    c.run(all);
    assert!(c.rn(3).raft.state == StateRole::Leader, "HARM: the target of a transfer has lost its election");
}

#[test]
fn rejects_the_target_of_a_transfer() {
    transfer(1)
}

#[test]
fn control_transfer_with_equal_priorities() {
    transfer(0)
}
