use super::*;

/// The leader's disk stands still. Each write goes to all servers, so any leader would take it.
fn write_with_stalled_leader(max_uncommitted_size: u64) {
    let config = Config { check_quorum: true, max_size_per_msg: 100, max_uncommitted_size, ..plain() };
    let mut c = Cluster::new(config, &[1, 2, 3], &[]);
    c.rn(1).campaign().unwrap();
    c.run(all);
    c.at(1).slow_disk = true;
    for value in ["early", "late"] {
        for _ in 0..100 {
            for id in 1..=3 {
                _ = c.rn(id).propose(vec![], value.into());
            }
            c.ticks(10, all);
        }
    }
    assert!(c.at(2).value == "late", "HARM: n2 and n3 have working disks, but committed none of the last 300 writes");
}

#[test]
fn drops_all_proposals() {
    write_with_stalled_leader(100)
}

#[test]
fn control_no_limit() {
    write_with_stalled_leader(u64::MAX)
}
