//! The peer of `lockstep bench core`: raft-rs by RawNode, three servers in one process, storage in
//! memory, entries of 100 bytes. It prints one JSON line with the CPU time of the whole process by entry.
//!
//! Usage: raft-rs ENTRIES BATCH
use raft::eraftpb::{ConfState, Entry, EntryType, Message, MessageType};
use raft::{storage::MemStorage, Config, RawNode};

struct Server {
    node: RawNode<MemStorage>,
    applied: usize,
}

impl Server {
    fn new(id: u64) -> Server {
        let storage = MemStorage::new_with_conf_state(ConfState::from((vec![1, 2, 3], vec![])));
        let config = Config {
            id,
            election_tick: 10,
            heartbeat_tick: 1,
            max_size_per_msg: 1 << 20,
            max_inflight_msgs: 256,
            ..Default::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = RawNode::new(&config, storage, &logger).expect("a server");
        Server { node, applied: 0 }
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        let is_command = |entry: &&Entry| {
            entry.get_entry_type() == EntryType::EntryNormal && !entry.data.is_empty()
        };
        self.applied += entries.iter().filter(is_command).count();
    }

    /// Does what a host owes the server: persist, then apply, then hand over the messages.
    fn ready(&mut self) -> Vec<Message> {
        let mut ready = self.node.ready();
        let mut messages = ready.take_messages();
        self.apply(ready.take_committed_entries());
        let store = self.node.raft.raft_log.store.clone();
        store
            .wl()
            .append(ready.entries())
            .expect("entries that follow");
        if let Some(state) = ready.hs() {
            store.wl().set_hardstate(state.clone());
        }
        messages.extend(ready.take_persisted_messages());
        let mut light = self.node.advance(ready);
        if let Some(commit) = light.commit_index() {
            store.wl().mut_hard_state().set_commit(commit);
        }
        messages.extend(light.take_messages());
        self.apply(light.take_committed_entries());
        self.node.advance_apply();
        messages
    }
}

/// Delivers messages until no server has anything left to do.
fn settle(servers: &mut [Server]) {
    let mut busy = true;
    while busy {
        busy = false;
        for place in 0..servers.len() {
            while servers[place].node.has_ready() {
                busy = true;
                for message in servers[place].ready() {
                    let to = message.to as usize - 1;
                    servers[to]
                        .node
                        .step(message)
                        .expect("a message that is taken");
                }
            }
        }
    }
}

fn run(servers: &mut [Server], commands: &[Vec<u8>], entries: usize, batch: usize) {
    for done in (0..entries).step_by(batch) {
        let mut proposal = Message::default();
        proposal.set_msg_type(MessageType::MsgPropose);
        proposal.from = 1;
        let entry = |place: usize| {
            let mut entry = Entry::default();
            entry.data = commands[(done + place) % commands.len()].clone().into();
            entry
        };
        proposal.entries = (0..batch).map(entry).collect::<Vec<_>>().into();
        servers[0]
            .node
            .step(proposal)
            .expect("a proposal that is taken");
        settle(servers);
    }
}

fn cpu_seconds() -> f64 {
    let mut usage: libc::rusage = unsafe { std::mem::zeroed() };
    unsafe { libc::getrusage(libc::RUSAGE_SELF, &mut usage) };
    let seconds = |time: libc::timeval| time.tv_sec as f64 + time.tv_usec as f64 / 1e6;
    seconds(usage.ru_utime) + seconds(usage.ru_stime)
}

fn main() {
    let numbers: Vec<usize> = std::env::args()
        .skip(1)
        .map(|each| each.parse().expect("a number"))
        .collect();
    let (entries, batch) = (numbers[0], numbers[1]);
    let commands: Vec<Vec<u8>> = (0..1024)
        .map(|number| format!("{number:0100}").into_bytes())
        .collect();
    let mut servers: Vec<Server> = (1..=3).map(Server::new).collect();
    servers[0].node.campaign().expect("an election");
    settle(&mut servers);
    run(&mut servers, &commands, 20_000, batch);
    let (before, begin) = (servers[0].applied, cpu_seconds());
    run(&mut servers, &commands, entries, batch);
    let used = cpu_seconds() - begin;
    let applied = servers[0].applied - before;
    assert!(
        applied >= entries,
        "only {applied} of {entries} entries were applied"
    );
    println!("{{\"cpuMicrosPerEntry\":{}}}", used * 1e6 / applied as f64);
}
