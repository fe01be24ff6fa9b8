use super::*;

/// n1 leads n1 and n2, and removes itself. Then n2 is cut off, and commits a write.
fn read_at_removed_leader(steps_down: bool) {
    let mut c = Cluster::new(plain(), &[1, 2], &[]);
    c.rn(1).campaign().unwrap();
    c.run(all);
    c.propose(1, "old");
    c.run(all);
    c.change(1, ConfChangeType::RemoveNode, 1, ConfChangeTransition::Auto);
    c.run(all);
    if steps_down {
        let raft = &mut c.rn(1).raft;
        raft.become_follower(raft.term, raft::INVALID_ID);
    }

    c.ticks(30, without(1));
    c.propose(2, "new");
    c.run(without(1));
    assert!(c.at(2).value == "new", "n2 has not committed the write");
    c.rn(1).read_index("r".into());
    c.run(without(1));
    if let Some(value) = c.at(1).answers.get("r") {
        panic!("HARM: after \"new\" was acknowledged, a read at the removed leader gave {value:?}");
    }
}

#[test]
fn is_stale() {
    read_at_removed_leader(false)
}

#[test]
fn control_the_program_makes_it_a_follower() {
    read_at_removed_leader(true)
}
