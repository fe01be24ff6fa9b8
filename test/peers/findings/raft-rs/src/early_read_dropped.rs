use super::*;

/// n1 has won its election, and gets one read.
fn read_at_new_leader(has_committed: bool) {
    let mut c = Cluster::new(plain(), &[1, 2, 3], &[]);
    c.rn(1).campaign().unwrap();
    c.run(|m| has_committed || m.msg_type != MsgAppend);
    c.rn(1).read_index("r".into());
    c.ticks(1000, all);
    assert!(c.rn(1).raft.state == StateRole::Leader, "n1 does not lead");
    assert!(c.at(1).answers.contains_key("r"), "HARM: a stable leader has not answered a read in 1,000 ticks");
}

#[test]
fn is_never_answered() {
    read_at_new_leader(false)
}

#[test]
fn control_after_its_first_commit() {
    read_at_new_leader(true)
}
