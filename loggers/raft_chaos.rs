//! A chaos test: it runs your Raft under faults, and Lockstep checks its messages.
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
//! Lockstep's docs/chaos.md has the rest. The plan is a child process, which chooses the faults and gives the
//! verdict. This file only carries the lines of loggers/chaos-protocol.md, and needs no runtime.
//! Copy it beside raft_trace.rs, and declare both modules in one place.
#![allow(dead_code)]

use super::raft_trace::{list, text, TraceHeader, WireTrace};
use std::any::{Any, TypeId};
use std::backtrace::Backtrace;
use std::collections::{BTreeMap, HashMap};
use std::error::Error;
use std::fmt::Display;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{self, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{mpsc, Arc, Mutex, MutexGuard, Once, Weak};
use std::thread::{self, JoinHandle, ThreadId};
use std::time::{Duration, UNIX_EPOCH};
use std::{env, panic};

/// A call gives up after so many waits. A longer one could block a step, and the plan's clock with it.
const MAX_WAITS: u32 = 120;
/// How long the runs may take to return after the plan has exited.
const TIME_TO_RETURN: Duration = Duration::from_secs(3);
const WRITE_FAILED: &str = "The chaos test has failed a write of";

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
    /// Stop the server, and drop what it had not flushed before this step.
    Unplug(Name),
    Propose(Name, String),
    /// A tenth of an election timeout.
    Wait,
    Compact(Name),
    /// The text is the id for `answered_with`.
    Read(Name, String),
    Inspect(Name, String),
    /// The second server is the member. `ChaosRun::command` gives the id for `refused`.
    Add(Name, Name),
    Remove(Name, Name),
    /// The second server is to lead next.
    Transfer(Name, Name),
}

/// The options of a chaos test.
pub struct ChaosTest<Name, const TOGETHER: bool = false> {
    links: Links,
    names: [Name; 5],
    /// As JSON, by their names. The plan checks them.
    options: BTreeMap<&'static str, String>,
}

impl<Name: Clone + Display, const TOGETHER: bool> ChaosTest<Name, TOGETHER> {
    /// The seeds are 1 to this number. `LOCKSTEP_SEEDS=7` or `LOCKSTEP_SEEDS=1-500` replaces them.
    pub fn runs(self, runs: u32) -> Self {
        self.set("runs", runs.to_string())
    }

    /// Plays so many runs at once, each in its own thread.
    pub fn together(self, runs: u32) -> ChaosTest<Name, true> {
        ChaosTest { links: self.links, names: self.names, options: self.options }.set("together", runs.to_string())
    }

    /// Says that the test runs on a simulated clock, such as Tokio's paused one. No machine is then too busy for it.
    pub fn virtual_time(self) -> Self {
        self.set("virtual", "\"own\"".to_string())
    }

    /// The further steps that the test can take: "compact", "read", "inspect", "members", "transfer", "unplug",
    /// "alone" and "retry".
    pub fn offers(self, offers: &[&str]) -> Self {
        self.set("offers", list_texts(offers))
    }

    /// Changes the header of each trace, as `|header| header.first_index(0)` does.
    pub fn header(self, header: fn(TraceHeader) -> TraceHeader) -> Self {
        self.set("header", format!("{{{}}}", header(TraceHeader::default()).more_fields().trim_start_matches(',')))
    }

    /// More arguments for `lockstep check`, such as `["--expect", "known.txt"]`.
    pub fn check(self, arguments: &[&str]) -> Self {
        self.set("check", list_texts(arguments))
    }

    fn set(mut self, option: &'static str, json: String) -> Self {
        self.options.insert(option, json);
        self
    }

    #[track_caller]
    fn play_rounds(self, mut play_round: impl FnMut(Vec<ChaosRun<Name>>)) {
        let changes_voters = self.options.get("offers").is_some_and(|offers| offers.contains("\"members\""));
        let more: String = self.options.iter().map(|(option, json)| format!(",\"{option}\":{json}")).collect();
        let (is_ordered, names) = (self.links == Links::Ordered, list_texts(&self.names));
        let mut plan = Plan::start(&format!("{{\"ordered\":{is_ordered},\"names\":{names}{more}}}"));
        let _unfinished = Unfinished::new();
        watch_panics(&plan.pipe);
        loop {
            let runs = plan.begin_round(&self.names, self.links, changes_voters);
            if runs.is_empty() {
                break;
            }
            play_round(runs);
        }
        match plan.finish() {
            Ok(report) if report.is_empty() => {
                panic!("{} gave no report. It must be the lockstep.mjs of this release.", find_lockstep().display())
            }
            // `cargo test` would hide a `print!` of a test that passes.
            Ok(report) => drop(io::stdout().write_all(report.as_bytes())),
            Err(report) => panic!("{report}"),
        }
    }
}

impl<Name: Clone + Display> ChaosTest<Name> {
    /// A run uses the first ones of these servers.
    pub fn new(links: Links, names: [Name; 5]) -> Self {
        ChaosTest { links, names, options: BTreeMap::new() }
    }

    /// Calls `play` for each seed. It panics with the report unless all is well.
    #[track_caller]
    pub fn test(self, mut play: impl FnMut(ChaosRun<Name>)) {
        self.play_rounds(|runs| runs.into_iter().for_each(|run| run.play_with(&mut play)))
    }
}

impl<Name: Clone + Display + Send> ChaosTest<Name, true> {
    /// Calls `play` for each seed, in several threads. It panics with the report unless all is well.
    #[track_caller]
    pub fn test(self, play: impl Fn(ChaosRun<Name>) + Sync) {
        self.play_rounds(|runs| {
            thread::scope(|scope| runs.into_iter().for_each(|run| drop(scope.spawn(|| run.play_with(&play)))))
        })
    }
}

/// One cluster under the faults of one seed. Its clones are the same run, and any thread may call them.
#[derive(Clone)]
pub struct ChaosRun<Name> {
    pub seed: u32,
    pub servers: Vec<Name>,
    /// Those of `servers` that are in the first configuration. It is empty after `join`.
    pub voters: Vec<Name>,
    /// Whether the test offers "members".
    pub changes_voters: bool,
    /// Log the messages here. If `sent` returns false, drop the message. The run logs the restarts.
    pub trace: Arc<WireTrace>,
    shared: Arc<Run>,
}

impl ChaosRun<String> {
    /// Connects a server's own process to its run. It gives that run, and the name of the server.
    pub fn join(address: &str) -> io::Result<(Self, String)> {
        let invalid = || io::Error::new(io::ErrorKind::InvalidInput, format!("no server can join at {address}"));
        let (port, key) = address.split_once(':').ok_or_else(invalid)?;
        let socket = TcpStream::connect(("127.0.0.1", port.parse().map_err(|_| invalid())?))?;
        socket.set_nodelay(true)?;
        let pipe = Pipe::open(socket.try_clone()?, socket, true);
        let reply = lock(&pipe).ask(&format!("join\t{key}")).unwrap_or_default();
        let [seed, server, is_ordered, names @ ..] = &reply[..] else { return Err(invalid()) };
        let links = if is_ordered == "1" { Links::Ordered } else { Links::Unordered };
        let begun = lock(&pipe).ask(&format!("begin\t{seed}")).unwrap_or_default();
        let voters = names[..parse(begun.first().ok_or_else(invalid)?)].to_vec();
        let run = ChaosRun { voters, ..ChaosRun::open(&pipe, parse(seed), names, links, false) };
        run.shared.ask(&mut lock(&run.shared.state), "state", "", 1);
        watch_panics(&pipe);
        Ok((run, names[parse::<usize>(server)].clone()))
    }
}

impl<Name: Clone + Display> ChaosRun<Name> {
    fn open(pipe: &Arc<Mutex<Pipe>>, seed: u32, servers: &[Name], links: Links, changes_voters: bool) -> Self {
        let (names, mut open) = (servers.iter().map(Name::to_string).collect(), lock(pipe));
        let state = Mutex::new(State::new(servers.len()));
        let (round, is_joined) = (open.round, open.is_joined);
        let shared = Arc::new(Run { seed, names, links, round, is_joined, pipe: pipe.clone(), state });
        open.runs.push((Arc::downgrade(&shared), None));
        let run = shared.clone();
        let trace = Arc::new(WireTrace::to_sink(Box::new(move |server, event, line| run.log(server, event, line))));
        ChaosRun { seed, servers: servers.to_vec(), voters: vec![], changes_voters, trace, shared }
    }

    fn play_with(self, play: impl FnOnce(Self)) {
        let shared = self.shared.clone();
        for (_, player) in lock(&shared.pipe).runs.iter_mut().filter(|(run, _)| run.as_ptr() == &*shared) {
            *player = Some(thread::current().id());
        }
        if let Err(panic) = panic::catch_unwind(panic::AssertUnwindSafe(|| play(self))) {
            // The hook has told the plan where the panic was, unless the test has replaced that hook.
            let title = describe_panic(&*panic);
            if lock(&shared.state).last_panic != title {
                shared.report(&title, None);
            }
        }
    }

    /// The steps, in order. Finish each before you ask for the next.
    pub fn steps(&self) -> impl Iterator<Item = Step<Name>> + '_ {
        std::iter::from_fn(|| self.take_step())
    }

    /// The command of the present step, or else an empty text. `Add` and `Remove` have one too, for `refused`.
    pub fn command(&self) -> String {
        lock(&self.shared.state).command.clone()
    }

    /// Logs an applied command, as `WireTrace::applied` does.
    pub fn applied(&self, server: impl Display, index: u64, command: Option<&str>) -> io::Result<bool> {
        self.trace.applied(&server.to_string(), index, command)
    }

    /// Says that the client of a proposal has been told of its success.
    pub fn answered(&self, command: &str) {
        self.shared.tell("answered", &format!("{{\"id\":{}}}", text(command)))
    }

    /// Gives the result of a read or an inspection: the applied commands of the proposals, in order.
    pub fn answered_with(&self, id: &str, state: impl IntoIterator<Item = impl Display>) {
        self.shared.tell("answered", &format!("{{\"id\":{},\"state\":{}}}", text(id), list_texts(state)))
    }

    /// Says that the client of a proposal, or of a change of the voters, has been told that it will never run.
    pub fn refused(&self, command: &str) {
        self.shared.tell("answered", &format!("{{\"id\":{},\"refused\":true}}", text(command)))
    }

    /// Says that a proposal or a read has ended with an error, such as a timeout. It may still run.
    pub fn unknown(&self, command: &str) {
        self.shared.tell("answered", &format!("{{\"id\":{},\"unknown\":true}}", text(command)))
    }

    /// Writes a text about a server into the trace, such as a line of its own log. The check ignores it.
    pub fn note(&self, server: impl Display, note: impl Display) {
        let server = text(&self.shared.names[self.shared.find(server)]);
        self.shared.tell("log", &format!("{{\"server\":{server},\"note\":{}}}", text(&note.to_string())))
    }

    /// Fails the test with an error of the Raft. One that quotes an error of `before_write` only stops that server.
    pub fn report(&self, error: impl Display) {
        self.shared.report(&format!("{}: {error:#}", name_type(&error)), None)
    }

    /// The same for an error whose server you know. It also looks for a failed write among its sources.
    pub fn report_at(&self, server: impl Display, error: &(impl Error + ?Sized)) {
        let sources = std::iter::successors(error.source(), |&it| it.source());
        let sources: String = sources.map(|it| format!("\ncaused by: {it}")).collect();
        self.shared.report(&format!("{}: {error}{sources}", name_type(error)), Some(self.shared.find(server)))
    }

    /// The address for `join`. Ask for it in the step `Start`, and give it to the server's new process.
    pub fn address(&self, server: impl Display) -> String {
        let server = self.shared.find(server).to_string();
        self.shared.ask(&mut lock(&self.shared.state), "address", &server, 1).unwrap_or_default().concat()
    }

    /// What the receiver gets now: nothing, this message, or older ones too, also of other senders.
    pub fn arrivals<M: Clone + Send + 'static>(
        &self,
        sender: impl Display,
        receiver: impl Display,
        message: M,
    ) -> Vec<M> {
        let (sender, receiver) = (self.shared.find(sender), self.shared.find(receiver));
        let is_ordered = self.shared.links == Links::Ordered;
        // A fate has at most two copies. The user's `clone` must not run under the lock.
        let mut copies = vec![message.clone(), message];
        let mut state = lock(&self.shared.state);
        let (clock, delays) = (state.clock(), self.shared.take_fate(&mut state, sender, receiver));
        let is_reachable = state.is_reachable(receiver);
        // Another sender's thread could overtake this one, so an ordered link has its own queue.
        let queue = state.held.entry((TypeId::of::<M>(), receiver, is_ordered.then_some(sender))).or_default();
        for (delay, copy) in delays.into_iter().zip(std::iter::from_fn(|| copies.pop())) {
            let earliest = queue.last().filter(|_| is_ordered).map_or(0, |(due, _)| *due);
            queue.push((earliest.max(clock + delay), Box::new(copy)));
        }
        let (due, later): (Queue, Queue) = queue.drain(..).partition(|(due, _)| is_reachable && *due <= clock);
        *queue = later;
        due.into_iter().map(|(_, each)| *each.downcast().expect("a queue has one type")).collect()
    }

    /// In place of `arrivals`, for a call that waits. Ask for its request, and again for its reply.
    /// It gives each copy that is on its way: none, one or two.
    pub fn transits(&self, sender: impl Display, receiver: impl Display) -> Vec<Transit> {
        let (sender, receiver) = (self.shared.find(sender), self.shared.find(receiver));
        let mut state = lock(&self.shared.state);
        let delays = self.shared.take_fate(&mut state, sender, receiver);
        // On an ordered link, a later call could overtake a late one.
        let due = |delay| if self.shared.links == Links::Ordered { 0 } else { state.clock() + delay };
        delays
            .into_iter()
            .map(|delay| Transit { run: self.shared.clone(), receiver, due: due(delay), waits: 0 })
            .collect()
    }

    /// Like `transits`, but it gives each copy's number of waits at once. So the plan cannot choose when it arrives.
    pub fn choose_delays(&self, sender: impl Display, receiver: impl Display) -> Vec<u32> {
        let transits = self.transits(sender, receiver);
        let clock = lock(&self.shared.state).clock();
        transits.iter().map(|transit| (transit.due - clock).clamp(0, MAX_WAITS.into()) as u32).collect()
    }

    /// Says before a message is logged whether to send it. A test that heeds the result of `trace.sent` needs no such call.
    #[must_use]
    pub fn may_send(&self, server: impl Display, _term: u64, _is_append_entries: bool) -> bool {
        let server = self.shared.find(server);
        let mut state = lock(&self.shared.state);
        state.asks_first = true;
        state.is_reachable(server)
    }

    /// The same for a rejection of entries, in a test with `may_fail`.
    #[must_use]
    pub fn may_reject(&self, server: impl Display) -> bool {
        let server = self.shared.find(server);
        let mut state = lock(&self.shared.state);
        state.read(server, ASKS) != ALWAYS
            || self.shared.ask(&mut state, "reject", &server.to_string(), 1).is_some_and(|reply| reply[0] == "1")
    }

    /// Call it before each write to the storage. It may return an error, and stop the server there.
    /// With `may_fail`, it may also fail only this write. Use that if your Raft handles such an error.
    pub fn before_write(&self, server: impl Display, may_fail: bool) -> io::Result<()> {
        self.shared.announce_write(self.shared.find(server), may_fail, false).map(drop)
    }

    /// The same for a write that may be slow. Let the returned number of waits pass before you write.
    pub fn before_slow_write(&self, server: impl Display, may_fail: bool) -> io::Result<u32> {
        self.shared.announce_write(self.shared.find(server), may_fail, true)
    }

    fn take_step(&self) -> Option<Step<Name>> {
        let mut state = lock(&self.shared.state);
        let reply = self.shared.ask(&mut state, "next", "", 4)?;
        state.servers.iter_mut().for_each(|server| server.unanswered = 0);
        state.turns.fill(0);
        let (kind, command) = (reply[0].as_str(), reply[2].clone());
        state.command = command.clone();
        let name = |field: usize| self.servers[parse::<usize>(&reply[field])].clone();
        if kind == "end" {
            state.numbers.clear();
        } else if kind == "start" {
            let server = parse(&reply[1]);
            // A restart breaks the connections.
            state.held.retain(|(_, receiver, sender), _| *receiver != server || sender.is_none());
            let before =
                std::mem::replace(&mut state.servers[server], Server { has_started: true, ..Server::default() });
            // The trace takes its own lock first.
            drop(state);
            if before.has_started {
                self.trace.restarted(&self.shared.names[server]).ok()?;
            }
        }
        Some(match kind {
            "start" => Step::Start(name(1)),
            "stop" => Step::Stop(name(1)),
            "unplug" => Step::Unplug(name(1)),
            "propose" => Step::Propose(name(1), command),
            "wait" => Step::Wait,
            "compact" => Step::Compact(name(1)),
            "read" => Step::Read(name(1), command),
            "inspect" => Step::Inspect(name(1), command),
            "add" => Step::Add(name(1), name(3)),
            "remove" => Step::Remove(name(1), name(3)),
            "transfer" => Step::Transfer(name(1), name(3)),
            _ => return None,
        })
    }
}

/// One copy of a message on its way: `while transit.is_late() { wait() }`, and deliver it if it `has_arrived`.
pub struct Transit {
    run: Arc<Run>,
    receiver: usize,
    due: i64,
    waits: u32,
}

impl Transit {
    /// Whether to let one more wait pass. It gives up when the receiver stops, and after 120 waits.
    pub fn is_late(&mut self) -> bool {
        let mut state = lock(&self.run.state);
        // No step renews the state in a server's own process.
        if self.run.is_joined && self.waits > 0 {
            self.run.ask(&mut state, "state", "", 1);
        }
        self.waits += 1;
        state.clock() < self.due && state.is_reachable(self.receiver) && self.waits <= MAX_WAITS
    }

    /// Like `is_late`, but it gives up only when the run ends. Use it in a task for which no step waits.
    pub fn is_pending(&mut self) -> bool {
        self.is_late();
        !self.has_arrived() && !lock(&self.run.state).numbers.is_empty()
    }

    /// Whether the receiver gets it now.
    pub fn has_arrived(&self) -> bool {
        let state = lock(&self.run.state);
        state.clock() >= self.due && state.is_reachable(self.receiver)
    }
}

/// The part of a run that needs no type of names. Take the lock of `state` before that of `pipe`.
struct Run {
    seed: u32,
    names: Vec<String>,
    links: Links,
    round: u64,
    is_joined: bool,
    pipe: Arc<Mutex<Pipe>>,
    state: Mutex<State>,
}

impl Run {
    /// Gives the first `count` fields of the reply, and stores the others. An ended run has no reply.
    fn ask(&self, state: &mut State, question: &str, fields: &str, count: usize) -> Option<Vec<String>> {
        let mut pipe = lock(&self.pipe);
        let line = format!("{question}\t{}\t{fields}", self.seed);
        if question == "send" {
            self.tell_time(&mut pipe);
        }
        let reply = if pipe.round == self.round { pipe.ask(line.trim_end()) } else { None };
        let Some(mut reply) = reply.filter(|reply| reply.len() > count) else {
            state.numbers.clear();
            return None;
        };
        state.numbers = reply.drain(count..).map(|number| parse(&number)).collect();
        Some(reply)
    }

    fn tell(&self, kind: &str, field: &str) {
        let mut pipe = lock(&self.pipe);
        if pipe.round == self.round {
            self.tell_time(&mut pipe);
            pipe.tell(&format!("{kind}\t{}\t{field}", self.seed), self.is_joined || kind == "error");
        } else if kind == "error" {
            pipe.tell(&format!("error\t0\t{}", field.split('\t').next().unwrap_or_default()), true);
        }
    }

    fn tell_time(&self, pipe: &mut Pipe) {
        let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis();
        if pipe.round == self.round && pipe.told_times.insert(self.seed, now) != Some(now) {
            pipe.tell(&format!("at\t{}\t{now}", self.seed), false);
        }
    }

    fn log(&self, server: &str, event: &str, line: &str) -> bool {
        let server = self.find(server);
        let mut state = lock(&self.state);
        let (asks, own) = (state.read(server, ASKS), &mut state.servers[server]);
        let must_ask = event == "sent" && (asks == ALWAYS || asks == UNLESS_REPLY && own.unanswered == 0);
        match event {
            "sent" => (own.unanswered, own.writes) = (own.unanswered.saturating_sub(1), 0),
            "received" => own.unanswered += 1,
            _ => {}
        }
        if must_ask || self.is_joined {
            let is_logged = self.ask(&mut state, "send", line, 1).is_some_and(|reply| reply[0] == "1");
            // After `may_send`, the message leaves in any case. So the trace must have it.
            if is_logged || !state.asks_first {
                return is_logged;
            }
        }
        self.tell("log", line);
        true
    }

    /// The delay of each copy of the next message on a link.
    fn take_fate(&self, state: &mut State, sender: usize, receiver: usize) -> Vec<i64> {
        if !std::mem::replace(&mut state.has_used_network, true) {
            self.tell("used", "network");
        }
        let link = sender * self.names.len() + receiver;
        let first = 1 + 3 * self.names.len() + 6 * link + 2 * state.turns[link];
        state.turns[link] = (state.turns[link] + 1) % 3;
        state.numbers.iter().skip(first).take(2).copied().filter(|delay| *delay >= 0).collect()
    }

    fn announce_write(&self, server: usize, may_fail: bool, may_wait: bool) -> io::Result<u32> {
        let mut state = lock(&self.state);
        if !std::mem::replace(&mut state.has_used_storage, true) {
            self.tell("used", "storage");
        }
        state.servers[server].writes += 1;
        if !(1..=state.servers[server].writes).contains(&state.read(server, WRITE)) {
            return Ok(0);
        }
        let fields = format!("{server}\t{}\t{}", u8::from(may_fail), u8::from(may_wait));
        let waits: i64 = self.ask(&mut state, "write", &fields, 1).map_or(0, |reply| parse(&reply[0]));
        waits.try_into().map_err(|_| io::Error::other(self.describe_failed_write(server)))
    }

    fn describe_failed_write(&self, server: usize) -> String {
        format!("{WRITE_FAILED} <{}> with seed {}.", self.names[server], self.seed)
    }

    fn report(&self, error: &str, server: Option<usize>) {
        if !error.contains(WRITE_FAILED) {
            let place = server.map(|it| it.to_string()).unwrap_or_default();
            return self.tell("error", &format!("{}\t{place}", text(error)));
        }
        for server in (0..self.names.len()).filter(|server| error.contains(&self.describe_failed_write(*server))) {
            self.ask(&mut lock(&self.state), "crash", &server.to_string(), 1);
        }
    }

    fn find(&self, server: impl Display) -> usize {
        let name = server.to_string();
        let found = self.names.iter().position(|each| *each == name);
        found.unwrap_or_else(|| panic!("{name} is not among the {} servers of this run", self.names.len()))
    }
}

// The three numbers of a server, and two values of the first.
const ASKS: usize = 0;
const REACHABLE: usize = 1;
const WRITE: usize = 2;
const UNLESS_REPLY: i64 = 1;
const ALWAYS: i64 = 2;

/// Each message that is on its way, with the time at which it is due.
type Queue = Vec<(i64, Box<dyn Any + Send>)>;

#[derive(Default)]
struct State {
    /// From the plan's last reply. Without them, no server is reachable.
    numbers: Vec<i64>,
    servers: Vec<Server>,
    /// For each link, which of its fates is next.
    turns: Vec<usize>,
    /// By the type of the messages, their receiver, and on ordered links their sender.
    held: HashMap<(TypeId, usize, Option<usize>), Queue>,
    has_used_network: bool,
    has_used_storage: bool,
    /// Whether the test calls `may_send`.
    asks_first: bool,
    /// Of the present step.
    command: String,
    /// The last one in the thread that plays the run, as `describe_panic` gives it.
    last_panic: String,
}

#[derive(Clone, Default)]
struct Server {
    has_started: bool,
    /// The messages that it has received in this step, less those that it has sent.
    unanswered: u32,
    /// Since its last message or its start.
    writes: i64,
}

impl State {
    fn new(count: usize) -> State {
        State { servers: vec![Server::default(); count], turns: vec![0; count * count], ..State::default() }
    }

    fn clock(&self) -> i64 {
        self.numbers.first().copied().unwrap_or(0)
    }

    fn read(&self, server: usize, field: usize) -> i64 {
        self.numbers.get(1 + 3 * server + field).copied().unwrap_or(0)
    }

    fn is_reachable(&self, server: usize) -> bool {
        self.read(server, REACHABLE) == 1
    }
}

/// The connection to the plan.
struct Pipe {
    /// It is gone once the test has ended.
    output: Option<BufWriter<Box<dyn Write + Send>>>,
    input: BufReader<Box<dyn Read + Send>>,
    is_joined: bool,
    /// Counts the questions `runs`. A run of an earlier round writes nothing, because the plan no longer knows it.
    round: u64,
    /// The runs of this round, and the threads that play them.
    runs: Vec<(Weak<Run>, Option<ThreadId>)>,
    /// By a seed of this round: its last line `at`.
    told_times: HashMap<u32, u128>,
}

impl Pipe {
    fn open(
        output: impl Write + Send + 'static,
        input: impl Read + Send + 'static,
        is_joined: bool,
    ) -> Arc<Mutex<Pipe>> {
        let (output, input): (Box<dyn Write + Send>, Box<dyn Read + Send>) = (Box::new(output), Box::new(input));
        let (output, input) = (Some(BufWriter::new(output)), BufReader::new(input));
        Arc::new(Mutex::new(Pipe { output, input, is_joined, round: 0, runs: vec![], told_times: HashMap::new() }))
    }

    /// A write fails only after the plan has exited, and its report then says why.
    fn tell(&mut self, line: &str, is_urgent: bool) {
        if let Some(output) = &mut self.output {
            let _ = writeln!(output, "{line}").and_then(|()| if is_urgent { output.flush() } else { Ok(()) });
        }
    }

    fn ask(&mut self, question: &str) -> Option<Vec<String>> {
        self.output.as_ref()?;
        self.tell(question, true);
        let mut reply = String::new();
        self.input.read_line(&mut reply).ok()?;
        Some(reply.strip_suffix('\n')?.split('\t').map(String::from).collect())
    }
}

/// The child process. Dropping this ends it.
pub(crate) struct Plan {
    pipe: Arc<Mutex<Pipe>>,
    /// The thread that waits for the exit, and a channel that is closed when the runs have returned.
    watcher: Option<(JoinHandle<Result<String, String>>, mpsc::Sender<()>)>,
}

impl Plan {
    #[track_caller]
    pub(crate) fn start(options: &str) -> Plan {
        let mut command = Command::new("node");
        command.arg(find_lockstep()).arg("chaos-plan");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("Lockstep needs Node.js on the PATH");
        let pipe = Pipe::open(child.stdin.take().expect("piped"), child.stdout.take().expect("piped"), false);
        lock(&pipe).tell(options, false);
        let (is_playing, has_returned) = mpsc::channel();
        let watcher = thread::spawn(move || {
            let output = child.wait_with_output().map_err(|error| error.to_string())?;
            let report = String::from_utf8_lossy(&output.stderr).into_owned();
            if has_returned.recv_timeout(TIME_TO_RETURN) == Err(mpsc::RecvTimeoutError::Timeout) {
                // A step blocks the test's thread, and nothing can make that thread panic.
                let _ = writeln!(io::stderr(), "{report}");
                UNFINISHED.store(0, Ordering::SeqCst);
                process::exit(101);
            }
            match output.status.code() {
                Some(0) => Ok(report),
                Some(_) => Err(report),
                None => Err(format!("{report}The plan of the chaos test has ended with {}.", output.status)),
            }
        });
        Plan { pipe, watcher: Some((watcher, is_playing)) }
    }

    pub(crate) fn begin_round<Name: Clone + Display>(
        &self,
        names: &[Name],
        links: Links,
        changes_voters: bool,
    ) -> Vec<ChaosRun<Name>> {
        let mut pipe = lock(&self.pipe);
        (pipe.round, pipe.runs, pipe.told_times) = (pipe.round + 1, vec![], HashMap::new());
        let reply = pipe.ask("runs").unwrap_or_default();
        drop(pipe);
        let open = |[seed, size]: &[String; 2]| {
            let begun = lock(&self.pipe).ask(&format!("begin\t{seed}"))?;
            let [voters, _, say] = &begun[..] else { return None };
            if !say.is_empty() {
                // `cargo test` would hold back an `eprintln!`.
                let _ = writeln!(io::stderr(), "{say}");
            }
            let run = ChaosRun::open(&self.pipe, parse(seed), &names[..parse(size)], links, changes_voters);
            Some(ChaosRun { voters: names[..parse(voters)].to_vec(), ..run })
        };
        reply.as_chunks().0.iter().map_while(open).collect()
    }

    /// Waits for the exit, and gives the report.
    pub(crate) fn finish(&mut self) -> Result<String, String> {
        lock(&self.pipe).output = None;
        let Some((watcher, is_playing)) = self.watcher.take() else { return Ok(String::new()) };
        drop(is_playing);
        watcher.join().expect("the watcher does not panic")
    }
}

impl Drop for Plan {
    fn drop(&mut self) {
        let _ = self.finish();
    }
}

/// How many chaos tests play in this process.
static UNFINISHED: AtomicUsize = AtomicUsize::new(0);

/// While it lives, an exit of the process is red. Otherwise a Raft that calls `process::exit(0)` would pass.
struct Unfinished;

impl Unfinished {
    #[allow(unsafe_code)]
    fn new() -> Unfinished {
        unsafe extern "C" {
            safe fn atexit(action: extern "C" fn()) -> std::ffi::c_int;
            safe fn _exit(code: std::ffi::c_int) -> !;
        }
        extern "C" fn fail() {
            // A forked server may end as it likes.
            if UNFINISHED.load(Ordering::SeqCst) > 0 && OWNER.get() == Some(&process::id()) {
                let _ = writeln!(io::stderr(), "The chaos test failed.\nThe process has ended before the last run.");
                _exit(101)
            }
        }
        static OWNER: std::sync::OnceLock<u32> = std::sync::OnceLock::new();
        if OWNER.set(process::id()).is_ok() {
            atexit(fail);
        }
        UNFINISHED.fetch_add(1, Ordering::SeqCst);
        Unfinished
    }
}

impl Drop for Unfinished {
    fn drop(&mut self) {
        UNFINISHED.fetch_sub(1, Ordering::SeqCst);
    }
}

/// From now on, each panic in the process is an error of the Raft, unless it ends another test.
fn watch_panics(pipe: &Arc<Mutex<Pipe>>) {
    static PIPES: Mutex<Vec<Weak<Mutex<Pipe>>>> = Mutex::new(Vec::new());
    static HOOK: Once = Once::new();
    lock(&PIPES).push(Arc::downgrade(pipe));
    HOOK.call_once(|| {
        let (previous, runner) = (panic::take_hook(), Runner::observe());
        panic::set_hook(Box::new(move |info| {
            let pipes: Vec<_> = lock(&PIPES).iter().filter_map(Weak::upgrade).collect();
            let place = info.location().map(|it| format!("\n    at {it}")).unwrap_or_default();
            report_panic(&pipes, &runner, &describe_panic(info.payload()), &place);
            previous(info);
            if cfg!(panic = "abort") {
                wait_for_reports(&pipes)
            }
        }));
    });
}

fn report_panic(pipes: &[Arc<Mutex<Pipe>>], runner: &Runner, title: &str, place: &str) {
    let (current, error) = (Some(thread::current().id()), &format!("{title}{place}"));
    let own = pipes.iter().flat_map(|pipe| lock(pipe).runs.clone()).find(|(_, player)| *player == current);
    if let Some(run) = own.and_then(|(run, _)| run.upgrade()) {
        if let Ok(mut state) = run.state.try_lock() {
            state.last_panic = title.to_string();
        }
        return run.report(error, None);
    }
    for pipe in pipes.iter().filter(|pipe| lock(pipe).is_joined || !runner.has_this_thread()) {
        let runs: Vec<_> = lock(pipe).runs.iter().map(|(run, _)| run.upgrade()).collect();
        if matches!(runs[..], [Some(_)]) || error.contains(WRITE_FAILED) {
            runs.iter().flatten().for_each(|run| run.report(error, None));
        } else {
            lock(pipe).tell(&format!("error\t0\t{}", text(error)), true);
        }
    }
}

/// Ends each plan before an abort. Its watcher then prints the report, and ends the process.
fn wait_for_reports(pipes: &[Arc<Mutex<Pipe>>]) {
    let end = |pipe: &&Arc<Mutex<Pipe>>| lock(pipe).output.take().is_some();
    if pipes.iter().filter(|pipe| !lock(pipe).is_joined).filter(end).count() > 0 {
        loop {
            thread::park()
        }
    }
}

/// Tells the threads of Rust's test runner from those of a Raft, which may have any name.
struct Runner {
    /// The name and the stack of the first chaos test's thread.
    name: Option<String>,
    stack: Backtrace,
    /// That of a thread which the runner has not started.
    other_stack: Backtrace,
}

impl Runner {
    fn observe() -> Runner {
        let other_stack = thread::spawn(Backtrace::force_capture).join().unwrap_or_else(|_| Backtrace::disabled());
        Runner { name: thread::current().name().map(String::from), stack: Backtrace::force_capture(), other_stack }
    }

    /// The runner is on the stack of a test. Without symbols, only the addresses of its frames show that.
    fn has_this_thread(&self) -> bool {
        let (stack, current) = (Backtrace::force_capture(), thread::current());
        let is_of_test = |name: Option<&str>| {
            name.is_some_and(|it| it != "main" && it.chars().all(|it| it.is_alphanumeric() || "_:#".contains(it)))
        };
        // The threads of a pool share their first frames too, but have one name, or names with a dash.
        let has_name =
            is_of_test(current.name()) && is_of_test(self.name.as_deref()) && current.name() != self.name.as_deref();
        stack.to_string().contains(" test::run_test")
            || has_name && self.count_shared_frames(&stack) > self.count_shared_frames(&self.other_stack)
    }

    fn count_shared_frames(&self, other: &Backtrace) -> usize {
        let list_addresses = |stack: &Backtrace| -> Vec<String> {
            format!("{stack:#}").split_whitespace().rev().filter(|it| it.starts_with("0x")).map(String::from).collect()
        };
        std::iter::zip(list_addresses(&self.stack), list_addresses(other))
            .take_while(|(own, other)| own == other)
            .count()
    }
}

fn describe_panic(payload: &(dyn Any + Send)) -> String {
    let message = payload.downcast_ref::<String>().map(String::as_str).or(payload.downcast_ref().copied());
    format!("panic: {}", message.unwrap_or("a value that is no text"))
}

/// The last name of a type, without its parameters.
fn name_type<Value: ?Sized>(value: &Value) -> &'static str {
    let path = std::any::type_name_of_val(value).split(['<', '+']).next().unwrap_or_default();
    match path.rsplit([':', '&']).next().unwrap_or_default().trim() {
        "str" | "String" | "Arguments" | "Box" => "Error",
        name => name,
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
}

/// The plan writes only whole numbers here. A panic under a lock would block the hook.
fn parse<Number: std::str::FromStr + Default>(field: &str) -> Number {
    field.parse().unwrap_or_default()
}

pub(crate) fn list_texts(items: impl IntoIterator<Item = impl Display>) -> String {
    list(items.into_iter().map(|item| text(&item.to_string())))
}

#[track_caller]
pub(crate) fn find_lockstep() -> PathBuf {
    let places = ["lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"];
    let here = env::current_dir().unwrap_or_default();
    let found = here.ancestors().flat_map(|folder| places.map(|place| folder.join(place))).find(|path| path.is_file());
    let named = env::var_os("LOCKSTEP").filter(|path| !path.is_empty()).map(PathBuf::from);
    named.or(found).expect("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.")
}
