//! The network of one test: its trace, its servers and its verdict.

use crate::messages::{Cluster, Supported};
use raft_trace::{Faults, Stored, WireTrace, chaos::ChaosRun};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Duration;
use std::{env, fs, io, thread};
use tokio::{task::JoinHandle, time::Instant};

/// Logs the calls between the servers of a test, and disturbs them.
/// End the test with [`Network::check`]. A network that is only dropped makes the same check.
pub struct Network<C: Supported> {
    shared: Arc<Shared<C>>,
    path: PathBuf,
    allowed: Vec<&'static str>,
}

/// One incarnation of a server. It wraps that server's transport and state machine.
#[derive(Clone)]
pub struct Node<C: Supported> {
    pub(crate) shared: Arc<Shared<C>>,
    pub(crate) server: usize,
    incarnation: u64,
}

pub(crate) struct Shared<C: Supported> {
    pub cluster: Cluster<C>,
    pub names: Vec<String>,
    /// The run that chooses the faults, and how long its waits are.
    pub chaos: Option<(ChaosRun<C::NodeId>, Duration)>,
    trace: Arc<WireTrace>,
    state: Mutex<State>,
}

pub(crate) struct State {
    /// The faults, and when they began.
    pub faults: Option<(Faults, Instant)>,
    pub calls: u64,
    incarnations: Vec<u64>,
    is_running: Vec<bool>,
    /// Whether the writes that a server has begun still reach its store.
    has_power: Vec<bool>,
    /// Each server's newest write in the background. It waits for those before it.
    pub last_flushes: Vec<Option<JoinHandle<()>>>,
}

impl<C: Supported> Network<C> {
    /// Makes a network without faults, in which all servers vote. The trace is a new file `NAME-1.ndjson`,
    /// `NAME-2.ndjson` and so on, in the folder that `LOCKSTEP_TRACES` names, or else in `traces`.
    pub fn new(name: &str, servers: impl IntoIterator<Item = C::NodeId>) -> Self {
        Self::open(name, servers.into_iter().collect(), None)
    }

    /// The same for a test with learners or changes of members. `first_voters` are those of `initialize`.
    pub fn with_changing_voters(
        name: &str,
        servers: impl IntoIterator<Item = C::NodeId>,
        first_voters: impl IntoIterator<Item = C::NodeId>,
    ) -> Self {
        Self::open(name, servers.into_iter().collect(), Some(first_voters.into_iter().collect()))
    }

    /// The network of one run of a chaos test. The run chooses the faults, and the test makes the check.
    pub fn for_chaos(run: &ChaosRun<C::NodeId>, election_timeout: Duration) -> Self {
        let servers: BTreeSet<C::NodeId> = run.servers.iter().cloned().collect();
        let cluster = describe_cluster(servers, run.changes_voters.then(|| run.voters.iter().cloned().collect()));
        let shared = share(cluster, run.trace.clone(), Some((run.clone(), election_timeout / 10)));
        Network { shared, path: PathBuf::new(), allowed: Vec::new() }
    }

    fn open(name: &str, servers: BTreeSet<C::NodeId>, first_voters: Option<BTreeSet<C::NodeId>>) -> Self {
        let cluster = describe_cluster::<C>(servers, first_voters);
        let names: Vec<String> = cluster.servers.iter().map(ToString::to_string).collect();
        let all: Vec<&str> = names.iter().map(String::as_str).collect();
        let voters: Vec<&str> = cluster.first_voters.iter().map(|id| all[cluster.find_server(id)]).collect();
        let path = create_file(name).expect("the trace cannot be created: set LOCKSTEP_TRACES to a writable folder");
        let open =
            if cluster.do_voters_change { WireTrace::open_with_changing_voters } else { WireTrace::open_with_voters };
        let trace = open(&path.to_string_lossy(), &all, None, &voters).expect("the trace cannot be written");
        Network { shared: share(cluster, Arc::new(trace), None), path, allowed: Vec::new() }
    }

    /// Accepts an assumption or a rule by its name, as `lockstep check --allow` does.
    pub fn allow(mut self, name: &'static str) -> Self {
        self.allowed.push(name);
        self
    }

    /// Replaces `Debug` as the text of a command. Two commands must have the same text exactly if they are equal.
    pub fn describe_commands(mut self, describe: fn(&C::D) -> String) -> Self {
        let shared = Arc::get_mut(&mut self.shared).expect("call describe_commands before you start a server");
        shared.cluster.describe_command = describe;
        self
    }

    /// Begins to lose, repeat and delay messages, and to split the network.
    pub fn start_faults(&self, seed: u64, election_timeout: Duration) {
        let faults = Faults::new(seed, self.shared.names.len(), election_timeout);
        self.shared.lock().faults = Some((faults, Instant::now()));
    }

    /// Heals the network. Late messages still arrive.
    pub fn end_faults(&self) {
        self.shared.lock().faults = None;
    }

    /// Begins an incarnation of a server. If it has run before, wait for its `shutdown` first.
    pub fn start(&self, id: C::NodeId) -> Node<C> {
        let server = self.shared.cluster.find_server(&id);
        let mut state = self.shared.lock();
        // The run of a chaos test has logged the restart already.
        if state.incarnations[server] > 0 && self.shared.chaos.is_none() {
            self.shared.note_error(self.shared.trace.restarted(&self.shared.names[server]));
        }
        state.incarnations[server] += 1;
        (state.is_running[server], state.has_power[server]) = (true, true);
        Node { shared: self.shared.clone(), server, incarnation: state.incarnations[server] }
    }

    /// Cuts a server off until its next `start`. Call it before you copy the storage of a running server.
    pub fn stop(&self, id: C::NodeId) {
        self.unplug(&id);
    }

    /// The same. It gives the incarnation that has ended.
    pub(crate) fn unplug(&self, id: &C::NodeId) -> Node<C> {
        let node = self.stop_with_power(id);
        self.shared.lock().has_power[node.server] = false;
        node
    }

    /// The same, but the server's slow writes still reach its store, as after the crash of a process.
    pub(crate) fn stop_with_power(&self, id: &C::NodeId) -> Node<C> {
        let (server, mut state) = (self.shared.cluster.find_server(id), self.shared.lock());
        state.is_running[server] = false;
        Node { shared: self.shared.clone(), server, incarnation: state.incarnations[server] }
    }

    /// Cuts all servers off, and checks the trace. It panics with the report unless that passes.
    pub fn check(self) {
        drop(self)
    }
}

/// The check is here, so that a test which returns early cannot pass without it.
impl<C: Supported> Drop for Network<C> {
    fn drop(&mut self) {
        self.shared.lock().is_running.fill(false);
        if thread::panicking() {
            if self.shared.chaos.is_none() {
                eprintln!("The test failed before its check. Run: lockstep check {}", self.path.display());
            }
        } else if let Some(problem) = self.shared.cluster.problem.get() {
            panic!("Lockstep has no verdict: {problem}");
        } else if self.shared.chaos.is_none() {
            // A chaos test checks all its traces itself.
            raft_trace::check_allowing(&self.path, &self.allowed);
        }
    }
}

impl<C: Supported> Shared<C> {
    pub fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    fn note_error<T>(&self, written: io::Result<T>) -> Option<T> {
        written
            .map_err(|error| self.cluster.problem.get_or_init(|| format!("the trace cannot be written: {error}")))
            .ok()
    }
}

impl<C: Supported> Node<C> {
    /// The current incarnation of another server.
    pub(crate) fn find_peer(&self, server: usize) -> Node<C> {
        Node { shared: self.shared.clone(), server, incarnation: self.shared.lock().incarnations[server] }
    }

    pub(crate) fn is_running(&self) -> bool {
        let state = self.shared.lock();
        state.is_running[self.server] && state.incarnations[self.server] == self.incarnation
    }

    pub(crate) fn has_power(&self) -> bool {
        let state = self.shared.lock();
        state.has_power[self.server] && state.incarnations[self.server] == self.incarnation
    }

    /// Writes a line if this incarnation still runs, and says whether its message may pass.
    /// No line follows `stop`, because of the lock.
    pub(crate) fn log(&self, write: impl FnOnce(&WireTrace, &str) -> io::Result<bool>) -> bool {
        let state = self.shared.lock();
        let is_running = state.is_running[self.server] && state.incarnations[self.server] == self.incarnation;
        is_running && self.shared.note_error(write(&self.shared.trace, &self.shared.names[self.server])) != Some(false)
    }

    /// Logs a write of a chaos test, also while the server stops.
    pub(crate) fn log_write(&self, changes: &[Stored]) {
        let (shared, state) = (&self.shared, self.shared.lock());
        if shared.chaos.is_some() && !changes.is_empty() && state.incarnations[self.server] == self.incarnation {
            shared.note_error(shared.trace.stored(&shared.names[self.server], changes));
        }
    }
}

fn describe_cluster<C: Supported>(
    servers: BTreeSet<C::NodeId>,
    first_voters: Option<BTreeSet<C::NodeId>>,
) -> Cluster<C> {
    Cluster {
        servers: servers.iter().cloned().collect(),
        do_voters_change: first_voters.is_some(),
        first_voters: first_voters.unwrap_or(servers),
        describe_command: |command| format!("{command:?}"),
        problem: OnceLock::new(),
    }
}

fn share<C: Supported>(
    cluster: Cluster<C>,
    trace: Arc<WireTrace>,
    chaos: Option<(ChaosRun<C::NodeId>, Duration)>,
) -> Arc<Shared<C>> {
    let names: Vec<String> = cluster.servers.iter().map(ToString::to_string).collect();
    let state = State {
        faults: None,
        calls: 0,
        incarnations: vec![0; names.len()],
        is_running: vec![false; names.len()],
        has_power: vec![false; names.len()],
        last_flushes: names.iter().map(|_| None).collect(),
    };
    Arc::new(Shared { cluster, names, chaos, trace, state: Mutex::new(state) })
}

/// A failure may not come back, so no trace is overwritten.
fn create_file(name: &str) -> io::Result<PathBuf> {
    let folder =
        PathBuf::from(env::var_os("LOCKSTEP_TRACES").filter(|named| !named.is_empty()).unwrap_or("traces".into()));
    fs::create_dir_all(&folder)?;
    let name = name.replace(|letter: char| !letter.is_alphanumeric(), "_");
    let mut number = 1;
    loop {
        let path = folder.join(format!("{name}-{number}.ndjson"));
        match fs::File::create_new(&path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
            created => return created.map(|_| path),
        }
    }
}
