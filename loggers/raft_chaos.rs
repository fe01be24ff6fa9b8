//! A chaos test: it runs your Raft under faults, and gives the traces to `lockstep check`.
//!
//! ```ignore
//! ChaosTest::new(Links::Unordered, [1, 2, 3, 4, 5]).test(|run| {
//!     for step in run.steps() {
//!         match step {
//!             Step::Start(server) => cluster.start(server), // from its old storage
//!             Step::Stop(server) => cluster.stop(server),
//!             Step::Propose(server, command) => cluster.propose(server, command),
//!             _ => sleep(election_timeout / 10), // Step::Wait, because the test offers nothing else
//!         }
//!     }
//! });
//! ```
//!
//! Lockstep's docs/chaos.md has the rest. This file has no clock, and needs no runtime.
//! Copy it beside raft_trace.rs, and declare both modules in one place.
#![allow(dead_code)]

use super::raft_trace::{TraceHeader, WireTrace};
use std::any::{Any, TypeId};
use std::collections::{HashMap, VecDeque};
use std::fmt::Display;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, Once};
use std::{env, fs, panic, process, thread};

/// What the network may do to the messages between two servers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Links {
    /// They may be lost, late, repeated or overtaken.
    Unordered,
    /// They may be lost or late, as when a TCP connection breaks or stalls.
    Ordered,
}

/// What the test does next. Each step but `Wait` first names the server that takes it.
#[derive(Clone, Debug, PartialEq)]
pub enum Step<Name> {
    Start(Name),
    Stop(Name),
    Propose(Name, String),
    /// A tenth of an election timeout.
    Wait,
    Compact(Name),
    Read(Name),
    /// The second server is the member.
    Add(Name, Name),
    Remove(Name, Name),
}

/// The options of a chaos test.
pub struct ChaosTest<Name> {
    links: Links,
    names: [Name; 5],
    runs: u32,
    offers: Vec<String>,
    header: fn(TraceHeader) -> TraceHeader,
    check: Vec<String>,
}

impl<Name: Clone + Display> ChaosTest<Name> {
    /// A run uses the first three, four or five of these servers.
    pub fn new(links: Links, names: [Name; 5]) -> Self {
        let texts: std::collections::HashSet<String> = names.iter().map(Name::to_string).collect();
        assert!(texts.len() == 5, "the names are {texts:?}: give five different names");
        ChaosTest { links, names, runs: 12, offers: vec![], header: |header| header, check: vec![] }
    }

    /// The seeds are 1 to this number, or to 12. `LOCKSTEP_SEEDS=7` or `LOCKSTEP_SEEDS=1-500` replaces them.
    pub fn runs(self, runs: u32) -> Self {
        ChaosTest { runs, ..self }
    }

    /// The further steps that the test can take: "compact", "read" and "members".
    pub fn offers(self, offers: &[&str]) -> Self {
        let are_known = offers.iter().all(|offer| ["compact", "read", "members"].contains(offer));
        assert!(are_known, "the offers are {offers:?}: give some of compact, read and members");
        ChaosTest { offers: offers.iter().map(ToString::to_string).collect(), ..self }
    }

    /// Changes the header of each trace, as `|header| header.first_index(0)` does.
    pub fn header(self, header: fn(TraceHeader) -> TraceHeader) -> Self {
        ChaosTest { header, ..self }
    }

    /// More arguments for `lockstep check`, such as `["--expect", "known.txt"]`.
    pub fn check(self, arguments: &[&str]) -> Self {
        ChaosTest { check: arguments.iter().map(ToString::to_string).collect(), ..self }
    }

    /// Calls `play` for each seed, and checks the traces. It panics unless all is well.
    #[track_caller]
    pub fn test(self, mut play: impl FnMut(ChaosRun<Name>)) {
        let ((first, last), lockstep) = (choose_seeds(self.runs), find_lockstep());
        let folder = create_folder().expect("the traces cannot be written: set LOCKSTEP_TRACES to a writable folder");
        let (mut commits, mut error, count) = (0, None, last - first + 1);
        let (mut has_network, mut has_storage, mut is_ordered) = (false, false, false);
        for seed in first..=last {
            let run = ChaosRun::open(&self, &folder, seed).expect("the trace cannot be written");
            let state = run.state.clone();
            let has_returned = watch_panics(&state, || play(run));
            let mut state = lock(&state);
            state.plan.close();
            commits += u32::from(state.plan.has_committed);
            (has_network, has_storage) = (has_network || state.plan.has_network, has_storage || state.plan.has_storage);
            is_ordered = state.plan.is_ordered;
            let is_whole = has_returned && state.has_taken_all;
            error = state
                .failure
                .take()
                .or((!is_whole).then(|| "The test has not taken all steps.".into()))
                .map(|it| (seed, it));
            if error.is_some() {
                break;
            }
        }
        let problem = match &error {
            Some((seed, text)) => format!("The run with seed {seed} had an error:\n{text}\n"),
            None if commits == 0 => {
                "No run committed after the healing. Call run.applied, and let a wait be long enough.\n".into()
            }
            None if commits < (count + 3) / 4 => {
                let advice = "Your Raft may get stuck, or a wait is too short for this machine.";
                format!("Only {commits} of {count} runs committed after the healing. {advice}\n")
            }
            None if !has_network => {
                "No message has met the network's faults. Pass each one through run.arrivals or run.choose_delays.\n"
                    .into()
            }
            None => String::new(),
        };

        let mut command = process::Command::new("node");
        let json = format!("{}.json", folder.display());
        command.arg(lockstep).arg("check").args(&self.check).arg(format!("--report=json={json}")).arg(&folder);
        let output = command.output().expect("lockstep check needs Node on the PATH");
        let report = String::from_utf8_lossy(if output.stdout.is_empty() { &output.stderr } else { &output.stdout });
        let named = take_red_seed(&json);
        if !output.status.success() || !problem.is_empty() {
            let seed = error.map(|(seed, _)| seed).or(named).unwrap_or(first);
            let test = thread::current()
                .name()
                .filter(|name| *name != "main")
                .map_or("run".into(), |name| format!("test {name}"));
            let threads = "A seed fixes the plan, but not the threads, so a failure may need several tries.";
            let kept = format!("The traces and their steps are in {}\n{threads}", folder.display());
            panic!("The chaos test failed.\n{problem}{report}\n{kept}\nTo run this seed again: LOCKSTEP_SEEDS={seed} cargo {test}");
        }
        // `cargo test` would hide a `println!` of a test that passes.
        let mut out = io::stdout();
        let _ = writeln!(out, "{report}chaos: {commits} of {count} runs committed after the healing");
        if is_ordered {
            let _ = writeln!(out, "chaos: no message was repeated or overtaken, because the links are ordered");
        }
        if !has_storage {
            let _ = writeln!(out, "chaos: no write could fail, because nothing calls before_write");
        }
        if read_variable("LOCKSTEP_TRACES").is_none() {
            let _ = fs::remove_dir_all(folder);
        }
    }
}

/// Removes a JSON report, and gives the seed of the trace that the text report explains first.
fn take_red_seed(json: &str) -> Option<u32> {
    // This file needs no crate, and Node.js is there anyway.
    let script = "JSON.parse(fs.readFileSync(process.argv[1], 'utf8') || '{}').firstRed ?? ''";
    let output = process::Command::new("node").args(["-p", script, json]).output();
    let _ = fs::remove_file(json);
    let name = String::from_utf8(output.ok()?.stdout).ok()?;
    name.rsplit('/').next()?.strip_prefix("seed-")?.split('.').next()?.parse().ok()
}

/// One cluster under the faults of one seed. Its clones are the same run, and any thread may call them.
#[derive(Clone)]
pub struct ChaosRun<Name> {
    pub seed: u32,
    pub servers: Vec<Name>,
    /// Whether the test offers "members".
    pub changes_voters: bool,
    /// Log the messages here. The run logs the restarts.
    pub trace: Arc<WireTrace>,
    state: Arc<Mutex<RunState>>,
}

/// Each message that is on its way, with the time at which it arrives.
type Queue = Vec<(u32, Box<dyn Any + Send>)>;

struct RunState {
    plan: Plan,
    /// By the type of the messages, their receiver, and on ordered links their sender.
    held: HashMap<(TypeId, usize, Option<usize>), Queue>,
    has_started: [bool; 5],
    has_taken_all: bool,
    failure: Option<String>,
}

const WRITE_FAILED: &str = "The chaos test has failed a write of";

impl<Name: Clone + Display> ChaosRun<Name> {
    fn open(test: &ChaosTest<Name>, folder: &Path, seed: u32) -> io::Result<Self> {
        let path = folder.join(format!("seed-{seed}.ndjson"));
        let mut steps = fs::File::create(path.with_extension("steps"))?;
        steps.write_all(b"lockstep chaos steps\n")?;
        let trace_path = path.clone();
        // The size of the trace lets `lockstep check` put the step between the right lines.
        let log = move |text: String| {
            let size = fs::metadata(&trace_path).map_or(0, |file| file.len());
            let _ = steps.write_all(format!("{size} {text}\n").as_bytes());
        };
        let names: Vec<String> = test.names.iter().map(Name::to_string).collect();
        let plan = Plan::new(seed, &names, test.links == Links::Ordered, &test.offers, Box::new(log));
        let header = TraceHeader::new(&plan.names);
        let changes_voters = plan.is_offered("members");
        let header = if changes_voters { header.voters_change() } else { header };
        let trace = Arc::new(WireTrace::open_with(path, (test.header)(header))?);
        let servers = test.names[..plan.names.len()].to_vec();
        let state =
            RunState { plan, held: HashMap::new(), has_started: [false; 5], has_taken_all: false, failure: None };
        Ok(ChaosRun { seed, servers, changes_voters, trace, state: Arc::new(Mutex::new(state)) })
    }

    /// The steps, in order. Finish each before you ask for the next.
    pub fn steps(&self) -> impl Iterator<Item = Step<Name>> + '_ {
        let name = |server: usize| self.servers[server].clone();
        std::iter::from_fn(move || {
            Some(match self.take_step()? {
                Step::Start(server) => Step::Start(name(server)),
                Step::Stop(server) => Step::Stop(name(server)),
                Step::Propose(server, command) => Step::Propose(name(server), command),
                Step::Wait => Step::Wait,
                Step::Compact(server) => Step::Compact(name(server)),
                Step::Read(server) => Step::Read(name(server)),
                Step::Add(server, member) => Step::Add(name(server), name(member)),
                Step::Remove(server, member) => Step::Remove(name(server), name(member)),
            })
        })
    }

    /// Call it before you log a message as sent, so that the plan can aim at leaders and candidates.
    /// Give a pre-vote the term 0. If it returns false, the server has crashed: drop the message, and do not log it.
    #[must_use]
    pub fn may_send(&self, server: impl Display, term: u64, is_append_entries: bool) -> bool {
        let server = self.find(server);
        let plan = &mut lock(&self.state).plan;
        if !plan.has_crashed[server] {
            plan.note_sent(server, term, is_append_entries);
        }
        !plan.has_crashed[server]
    }

    /// With `may_fail`, also call this before you log a rejection of entries. If it returns false, drop the message.
    #[must_use]
    pub fn may_reject(&self, server: impl Display) -> bool {
        let server = self.find(server);
        lock(&self.state).plan.allows_rejection(server)
    }

    /// Logs an applied command, as `WireTrace::applied` does. The run learns from it that the cluster commits.
    pub fn applied(&self, server: impl Display, index: u64, command: Option<&str>) -> io::Result<bool> {
        lock(&self.state).plan.note_applied(index);
        self.trace.applied(&server.to_string(), index, command)
    }

    /// What the receiver gets now: nothing, this message, or older ones too, also of other senders.
    pub fn arrivals<M: Clone + Send + 'static>(
        &self,
        sender: impl Display,
        receiver: impl Display,
        message: M,
    ) -> Vec<M> {
        let (sender, receiver) = (self.find(sender), self.find(receiver));
        let RunState { plan, held, .. } = &mut *lock(&self.state);
        if !plan.is_reachable(receiver) {
            return vec![];
        }
        // Another sender's thread could overtake this one, so an ordered link has its own queue.
        let queue = held.entry((TypeId::of::<M>(), receiver, plan.is_ordered.then_some(sender))).or_default();
        for delay in plan.choose_delays(sender, receiver) {
            queue.push((plan.now + delay, Box::new(message.clone())));
        }
        let (due, later): (Queue, Queue) = queue.drain(..).partition(|(at, _)| *at <= plan.now);
        *queue = later;
        due.into_iter().map(|(_, each)| *each.downcast().expect("a queue has one type")).collect()
    }

    /// In place of `arrivals`, for a call that waits. Ask for its request, and again for its reply. Each item is a
    /// copy that arrives, after so many waits. On an ordered link that is 0, because a later call could overtake.
    pub fn choose_delays(&self, sender: impl Display, receiver: impl Display) -> Vec<u32> {
        let (sender, receiver) = (self.find(sender), self.find(receiver));
        let plan = &mut lock(&self.state).plan;
        plan.choose_delays(sender, receiver).into_iter().map(|delay| if plan.is_ordered { 0 } else { delay }).collect()
    }

    /// Call it before each write to the storage. It may return an error, and stop the server there.
    /// With `may_fail`, it may also fail only this write. Use that if your Raft handles such an error.
    pub fn before_write(&self, server: impl Display, may_fail: bool) -> io::Result<()> {
        let index = self.find(&server);
        if lock(&self.state).plan.allows_write(index, may_fail) {
            return Ok(());
        }
        Err(io::Error::new(io::ErrorKind::Other, format!("{WRITE_FAILED} <{server}>.")))
    }

    /// Fails the test with an error of the Raft. One that quotes an error of `before_write` only stops that server.
    pub fn report(&self, error: impl Display) {
        let text = error.to_string();
        lock(&self.state).report(text)
    }

    fn take_step(&self) -> Option<Step<usize>> {
        let state = &mut *lock(&self.state);
        let step = state.plan.next();
        state.has_taken_all = step.is_none();
        if let Some(Step::Start(server)) = step {
            if std::mem::replace(&mut state.has_started[server], true) {
                if let Err(error) = self.trace.restarted(&state.plan.names[server]) {
                    state.report(error.to_string());
                }
            }
            // A restart breaks the connections.
            state.held.retain(|(_, receiver, sender), _| *receiver != server || sender.is_none());
        }
        step
    }

    /// It may panic, so call it without the lock.
    fn find(&self, server: impl Display) -> usize {
        let name = server.to_string();
        let found = lock(&self.state).plan.names.iter().position(|each| *each == name);
        found.unwrap_or_else(|| panic!("{name} is not among the {} servers of this run", self.servers.len()))
    }
}

impl RunState {
    fn report(&mut self, text: String) {
        match self.plan.names.iter().position(|name| text.contains(&format!("{WRITE_FAILED} <{name}>"))) {
            Some(server) => self.plan.crash(server),
            None => self.failure = self.failure.take().or(Some(text)),
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
}

/// Reports the panics of this thread, of threads without a name, and of Tokio's. Other names belong to other tests.
/// Returns whether `play` has returned.
fn watch_panics(state: &Arc<Mutex<RunState>>, play: impl FnOnce()) -> bool {
    static RUNS: Mutex<Vec<(thread::ThreadId, Arc<Mutex<RunState>>)>> = Mutex::new(Vec::new());
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let previous = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            let current = thread::current();
            let is_worker = current.name().map_or(true, |name| name.starts_with("tokio"));
            for (_, state) in lock(&RUNS).iter().filter(|(test, _)| is_worker || *test == current.id()) {
                lock(state).report(info.to_string());
            }
            previous(info)
        }));
    });
    lock(&RUNS).push((thread::current().id(), state.clone()));
    let result = panic::catch_unwind(panic::AssertUnwindSafe(play));
    lock(&RUNS).retain(|(_, other)| !Arc::ptr_eq(other, state));
    result.is_ok()
}

fn read_variable(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

fn choose_seeds(runs: u32) -> (u32, u32) {
    let text = read_variable("LOCKSTEP_SEEDS").unwrap_or(format!("1-{runs}"));
    let (first, last) = text.split_once('-').unwrap_or((&text, &text));
    match (first.parse(), last.parse()) {
        (Ok(first), Ok(last)) if 0 < first && first <= last && last < 1_000_000_000 => (first, last),
        _ => panic!("The seeds are {text}. Ask for at least one run, or set LOCKSTEP_SEEDS to 7 or 1-500."),
    }
}

fn create_folder() -> io::Result<PathBuf> {
    let traces = env::current_dir()?.join(read_variable("LOCKSTEP_TRACES").unwrap_or("traces".into()));
    fs::create_dir_all(&traces)?;
    let mut number = 1;
    loop {
        let folder = traces.join(format!("chaos-{number}"));
        match fs::create_dir(&folder) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
            created => return created.map(|_| folder),
        }
    }
}

fn find_lockstep() -> PathBuf {
    let places = ["lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"];
    let here = env::current_dir().unwrap_or_default();
    let found = here.ancestors().flat_map(|folder| places.map(|place| folder.join(place))).find(|path| path.is_file());
    let program = read_variable("LOCKSTEP").map(PathBuf::from).or(found);
    program.expect("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.")
}

// Time is counted in waits. Ten of them are one election timeout.
const HEALING: u32 = 400;
const LAST_PROPOSALS: u32 = 440;
const GIVING_UP: u32 = 700;
const DELAYS: [u32; 8] = [1, 1, 2, 4, 8, 15, 25, 40];
const FAULTS: [&str; 8] = ["none", "none", "isolate", "isolate", "deafen", "split", "stop", "restartAll"];

/// Percentages.
#[derive(Default)]
struct Rates {
    propose: u32,
    bounce: u32,
    ambush: u32,
    contest: u32,
    loss: u32,
    copy: u32,
    late: u32,
    write: u32,
    offer: u32,
}

/// Chooses all faults, as a pure function of the seed and the calls. It is the same in each language.
/// Servers are numbers from 0.
#[derive(Default)]
pub(crate) struct Plan {
    pub names: Vec<String>,
    pub now: u32,
    pub has_committed: bool,
    has_network: bool,
    has_storage: bool,
    is_ordered: bool,
    offers: Vec<String>,
    log: Option<Box<dyn FnMut(String) + Send>>,
    /// Threads decide the order of messages and writes. With one generator, that would change all steps.
    steps: Random,
    network: Random,
    disk: Random,
    /// Some runs spare the leader, because only a long term has late messages of the same term.
    spares_leader: bool,
    rates: Rates,
    phase_end: u32,
    queue: VecDeque<Step<usize>>,
    is_over: bool,
    /// As the queued steps leave it.
    will_run: [bool; 5],
    /// As the test has it now.
    runs: [bool; 5],
    starting: Option<usize>,
    has_crashed: [bool; 5],
    has_written: [bool; 5],
    has_failed_write: [bool; 5],
    silent_until: [u32; 5],
    is_removed: [bool; 5],
    has_new_term: [bool; 5],
    terms: [u64; 5],
    leader: usize,
    leader_term: Option<u64>,
    burst: usize,
    commands: u32,
    cut: Vec<(usize, usize)>,
    last_due: [[u32; 5]; 5],
    applied: Option<u64>,
    applied_before: Option<u64>,
}

impl Plan {
    pub fn new(
        seed: u32,
        names: &[String],
        is_ordered: bool,
        offers: &[String],
        log: Box<dyn FnMut(String) + Send>,
    ) -> Plan {
        let [mut steps, network, disk] = [0, 1, 2].map(|stream| Random(3 * seed + stream));
        let spares_leader = steps.happens(25);
        let rates = Rates {
            propose: steps.pick(&[5, 15, 40]),
            bounce: steps.pick(&[0, 10, 40]),
            ambush: steps.pick(&[0, 30, 60]),
            contest: steps.pick(&[0, 20, 50]),
            loss: steps.pick(&[0, 0, 3, 10]),
            copy: steps.pick(&[3, 10, 20]),
            late: steps.pick(if is_ordered { &[0, 1, 3][..] } else { &[0, 3, 10, 20] }),
            write: steps.pick(&[0, 1, 1, 4]),
            offer: steps.pick(&[2, 5, 15]),
        };
        let (names, offers, log) = (names[..3 + (seed as usize - 1) % 3].to_vec(), offers.to_vec(), Some(log));
        Plan {
            names,
            is_ordered,
            offers,
            log,
            steps,
            network,
            disk,
            spares_leader,
            rates,
            phase_end: 20,
            ..Plan::default()
        }
    }

    pub fn next(&mut self) -> Option<Step<usize>> {
        self.starting = None;
        if self.queue.is_empty() && !self.is_over {
            self.plan_until_wait();
        }
        let step = self.queue.pop_front()?;
        let (what, server) = match &step {
            Step::Wait => {
                self.now += 1;
                return Some(step);
            }
            &Step::Start(server) => {
                (self.runs[server], self.has_crashed[server], self.starting) = (true, false, Some(server));
                ("start".into(), server)
            }
            &Step::Stop(server) => {
                self.runs[server] = false;
                ("stop".into(), server)
            }
            Step::Propose(server, command) => (format!("propose {command} at"), *server),
            &Step::Compact(server) => ("compact".into(), server),
            &Step::Read(server) => ("read".into(), server),
            &Step::Add(server, member) => (format!("add {} at", self.names[member]), server),
            &Step::Remove(server, member) => (format!("remove {} at", self.names[member]), server),
        };
        self.note(&what, &[server]);
        Some(step)
    }

    /// A new leader is often cut off at once. So is a new candidate, so that a rival gets the same term.
    pub fn note_sent(&mut self, server: usize, term: u64, is_leader: bool) {
        let is_new_candidate = self.terms.iter().all(|shown| term > *shown);
        let is_new_leader = is_leader && Some(term) > self.leader_term;
        self.has_written[server] = false;
        if term > self.terms[server] {
            (self.terms[server], self.has_new_term[server]) = (term, true);
        }
        if is_new_leader {
            (self.leader, self.leader_term) = (server, Some(term));
        }
        let rate = if is_new_leader { self.rates.ambush } else { self.rates.contest };
        if self.now >= HEALING
            || self.spares_leader
            || !(is_new_leader || is_new_candidate)
            || !self.network.happens(rate)
        {
            return;
        }
        let size = self.names.len();
        let other = (server + 1 + self.network.below(size - 1)) % size;
        let shape = if is_new_leader { self.network.below(3) } else { 0 };
        self.split(&[server, other][..if shape == 1 && size > 3 { 2 } else { 1 }], false);
        if shape == 0 {
            self.cut.retain(|link| *link != (server, other));
            self.note(&format!("let {} reach", self.names[server]), &[other]);
        }
        self.phase_end = self.now + 15 + self.network.below(20) as u32;
        self.burst = if is_new_leader { self.network.below(5) } else { 0 };
    }

    pub fn note_applied(&mut self, index: u64) {
        self.applied = self.applied.max(Some(index));
        self.has_committed = self.now > LAST_PROPOSALS && self.applied > self.applied_before;
    }

    /// For each copy of a message that arrives: after how many waits.
    pub fn choose_delays(&mut self, sender: usize, receiver: usize) -> Vec<u32> {
        self.has_network = true;
        if !self.runs[sender] || self.has_crashed[sender] || !self.is_reachable(receiver) {
            return vec![];
        }
        if sender == receiver {
            return vec![0];
        }
        let (random, is_faulty) = (&mut self.network, self.now < HEALING);
        if is_faulty && (self.cut.contains(&(sender, receiver)) || random.happens(self.rates.loss)) {
            return vec![];
        }
        let delay = if is_faulty && random.happens(self.rates.late) { random.pick(&DELAYS) } else { 0 };
        if self.is_ordered {
            let due = &mut self.last_due[sender][receiver];
            *due = (self.now + delay).max(*due);
            return vec![*due - self.now];
        }
        if is_faulty && random.happens(self.rates.copy) {
            return vec![delay, random.pick(&DELAYS)];
        }
        vec![delay]
    }

    /// A write fails more often if it follows another one, with no message between them.
    pub fn allows_write(&mut self, server: usize, may_fail: bool) -> bool {
        self.has_storage = true;
        if !self.is_reachable(server) || self.now >= HEALING {
            return !self.has_crashed[server];
        }
        let rate = self.rates.write * if self.has_written[server] { 5 } else { 1 };
        self.has_written[server] = true;
        if !self.disk.happens(rate) {
            return true;
        }
        self.note("fail a write of", &[server]);
        if !may_fail || self.disk.happens(30) {
            self.crash(server);
            return false;
        }
        (self.has_failed_write[server], self.silent_until[server]) = (true, self.now + 10);
        // The leader's next request would repair what the failure has left.
        if server != self.leader && !self.spares_leader && self.disk.happens(70) {
            self.split(&[self.leader], false);
            self.phase_end = self.now + 35;
        }
        false
    }

    /// A rejection after a failed write would look like lost entries. So the first one is lost, and all
    /// within an election timeout. A server that has really lost entries rejects later requests too.
    pub fn allows_rejection(&mut self, server: usize) -> bool {
        !std::mem::take(&mut self.has_failed_write[server]) && self.now >= self.silent_until[server]
    }

    fn crash(&mut self, server: usize) {
        if self.is_reachable(server) {
            self.has_crashed[server] = true;
            self.note("crash", &[server]);
        }
    }

    /// Threads of the Raft may outlive the run. They must send nothing more.
    fn close(&mut self) {
        (self.runs, self.has_crashed, self.log) = ([false; 5], [true; 5], None);
    }

    fn is_reachable(&self, server: usize) -> bool {
        self.runs[server] && !self.has_crashed[server] && self.starting != Some(server)
    }

    fn is_offered(&self, offer: &str) -> bool {
        self.offers.iter().any(|each| each == offer)
    }

    fn plan_until_wait(&mut self) {
        let (all, now) = (self.list_servers(), self.now);
        self.restart(&all.iter().copied().filter(|server| self.has_crashed[*server]).collect::<Vec<_>>());
        if now == HEALING {
            self.split(&[], false);
        }
        if now == 0 || now == HEALING {
            self.set_running(&all, true);
        } else if now < HEALING {
            self.plan_faults();
        } else if self.has_committed && now % 20 == 0 || now == GIVING_UP {
            self.is_over = true;
            return self.set_running(&all, false);
        } else if now >= LAST_PROPOSALS && now % 20 == 0 {
            if now == LAST_PROPOSALS {
                self.applied_before = self.applied;
            }
            all.into_iter().for_each(|server| self.propose(server));
        }
        self.queue.push_back(Step::Wait);
    }

    fn plan_faults(&mut self) {
        if self.now >= self.phase_end {
            self.begin_phase();
        }
        // A server that has just shown a new term may just have voted.
        for server in self.list_servers() {
            if std::mem::take(&mut self.has_new_term[server])
                && self.will_run[server]
                && self.steps.happens(self.rates.bounce)
            {
                self.restart(&[server]);
            }
        }
        if self.burst > 0 {
            self.burst -= 1;
            self.propose(self.leader);
        }
        if self.steps.happens(self.rates.propose) {
            let server = self.choose_server();
            self.propose(server);
        }
        for (offer, step) in [("compact", Step::Compact as fn(usize) -> Step<usize>), ("read", Step::Read)] {
            if self.is_offered(offer) && self.steps.happens(self.rates.offer) {
                let server = self.choose_server();
                self.ask(server, step(server));
            }
        }
        if self.is_offered("members") && self.steps.happens(3) {
            // The first two servers stay, because a single voter sends no messages that could be checked.
            let member = 2 + self.steps.below(self.names.len() - 2);
            self.is_removed[member] = !self.is_removed[member];
            let change = if self.is_removed[member] { Step::Remove } else { Step::Add };
            self.ask(self.leader, change(self.leader, member));
        }
    }

    fn begin_phase(&mut self) {
        self.phase_end = self.now + 5 + self.steps.below(30) as u32;
        let starting = self.choose_some(80);
        self.set_running(&starting, true);
        self.split(&[], false);
        let size = self.names.len();
        match self.steps.pick(if self.spares_leader { &["none", "stopFollower"][..] } else { &FAULTS }) {
            fault @ ("isolate" | "deafen") => {
                let server = self.choose_server();
                self.split(&[server], fault == "deafen");
                self.burst = self.steps.below(5);
            }
            "split" => {
                let side = self.choose_some(50);
                self.split(&side, false);
            }
            "stop" => {
                let server = self.choose_server();
                self.set_running(&[server], false);
            }
            "stopFollower" => {
                let follower = (self.leader + 1 + self.steps.below(size - 1)) % size;
                self.set_running(&[follower], false);
            }
            "restartAll" => self.restart(&self.list_servers()),
            _ => {}
        }
    }

    /// Cuts the links between this side and the others, or only those that lead to it. All others heal.
    fn split(&mut self, side: &[usize], is_one_way: bool) {
        let was_cut = !std::mem::take(&mut self.cut).is_empty();
        for outer in (0..self.names.len()).filter(|server| !side.contains(server)) {
            self.cut.extend(side.iter().map(|inner| (outer, *inner)));
            self.cut.extend(side.iter().filter(|_| !is_one_way).map(|inner| (*inner, outer)));
        }
        if !self.cut.is_empty() {
            self.note(if is_one_way { "let nothing reach" } else { "cut off" }, side);
        } else if was_cut {
            self.note("heal the network", &[]);
        }
    }

    fn note(&mut self, what: &str, servers: &[usize]) {
        let text = servers.iter().fold(what.to_string(), |text, server| text + " " + &self.names[*server]);
        if let Some(log) = &mut self.log {
            log(text);
        }
    }

    fn list_servers(&self) -> Vec<usize> {
        (0..self.names.len()).collect()
    }

    fn choose_some(&mut self, percent: u32) -> Vec<usize> {
        (0..self.names.len()).filter(|_| self.steps.happens(percent)).collect()
    }

    fn choose_server(&mut self) -> usize {
        if self.steps.happens(50) {
            return self.leader;
        }
        self.steps.below(self.names.len())
    }

    fn restart(&mut self, servers: &[usize]) {
        self.set_running(servers, false);
        self.set_running(servers, true);
    }

    fn set_running(&mut self, servers: &[usize], runs: bool) {
        for &server in servers {
            if std::mem::replace(&mut self.will_run[server], runs) != runs {
                self.queue.push_back(if runs { Step::Start(server) } else { Step::Stop(server) });
            }
        }
    }

    fn propose(&mut self, server: usize) {
        self.commands += 1;
        self.ask(server, Step::Propose(server, format!("c{}", self.commands)));
    }

    fn ask(&mut self, server: usize, step: Step<usize>) {
        if self.will_run[server] {
            self.queue.push_back(step);
        }
    }
}

/// SplitMix with 32 bits, which each language can compute exactly.
#[derive(Default)]
struct Random(u32);

impl Random {
    fn below(&mut self, count: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e3779b9);
        let bits = (self.0 ^ self.0 >> 16).wrapping_mul(0x21f0aaad);
        let bits = (bits ^ bits >> 15).wrapping_mul(0x735a2d97);
        (bits ^ bits >> 15) as usize % count
    }

    fn happens(&mut self, percent: u32) -> bool {
        self.below(100) < percent as usize
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }
}
