//! Writes what a Raft server does, for `lockstep check`: one line for each call of a handler.
//!
//! ```ignore
//! let mut trace = RaftTrace::open("n1.ndjson", &["n1", "n2", "n3"], Some("run 1"))?;
//!
//! fn on_message(&mut self, message: Message) -> io::Result<()> {
//!     let replies = self.handle(&message);
//!     trace.call("n1", &self.traced(), Some(&message.traced()), &replies.traced())?;
//!     self.send(replies)
//! }
//! ```
//!
//! Call it at the end of each handler, under the lock that guards the server's state, and before the
//! messages leave. If the servers do not begin with an empty log, call `initial` before the first call.
//! A call does not compare the whole log: see `LoggedLog`. So call `before_compaction` before you remove
//! entries for a snapshot, and `finish` when a server stops.
//! A command is text, so give each one a text of its own: all its fields, and the name of its variant.
//! If you cannot log under the server's lock, log only its messages: see `WireTrace`.
//! In a test, `RaftTrace::record` and `WireTrace::record` open a file with the test's name.
//! Copy this file; it needs nothing but Rust 1.100 and edition 2024.

use std::collections::{HashMap, HashSet};
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

/// A log entry; without a command it is a leader's empty one.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub term: u64,
    pub command: Option<String>,
}

impl Entry {
    /// An entry whose command is bytes, such as an encoded protobuf message. Equal commands must have
    /// equal bytes, so take them from the log, or encode maps in a fixed order.
    pub fn of_bytes(term: u64, command: &[u8]) -> Entry {
        Entry { term, command: Some(command.iter().map(|byte| format!("{byte:02x}")).collect()) }
    }
}

/// A server's state after a call. Keep one and change it: making the log anew costs more than the call.
#[derive(Clone, Debug, Default)]
pub struct State {
    pub current_term: u64,
    pub voted_for: Option<String>,
    /// "Follower", "Candidate" or "Leader".
    pub role: &'static str,
    /// The entries from index 1 on, or from the first one behind the snapshot.
    pub log: Vec<Entry>,
    pub commit_index: u64,
    pub last_applied: u64,
    pub snapshot_index: u64,
    /// The term of the last entry in the snapshot; 0 where there is none.
    pub snapshot_term: u64,
    /// Of a candidate; `None` where it is not known.
    pub votes_granted: Option<Vec<String>>,
    /// Of a leader, by peer; `None` where they are not known.
    pub next_index: Option<HashMap<String, u64>>,
    pub match_index: Option<HashMap<String, u64>>,
    /// The commands that the call gave to the state machine, in order; `None` where they are not to
    /// be checked.
    pub applied: Option<Vec<Option<String>>>,
}

/// A message, with the fields of the paper's Figure 2.
#[derive(Clone, Debug)]
pub struct Message {
    pub from: String,
    pub to: String,
    pub term: u64,
    pub content: Content,
}

#[derive(Clone, Debug)]
pub enum Content {
    RequestVoteRequest { last_log_index: u64, last_log_term: u64 },
    RequestVoteResponse { vote_granted: bool },
    AppendEntriesRequest { prev_log_index: u64, prev_log_term: u64, entries: Vec<Entry>, leader_commit: u64 },
    /// The index up to which the logs match, where the response says it.
    AppendEntriesResponse { success: bool, match_index: Option<u64> },
    InstallSnapshotRequest { last_included_index: u64, last_included_term: u64 },
}

/// What a call did for a client. An id names a request in the whole run; one that comes again is a retry.
#[derive(Clone, Debug)]
pub enum Client {
    Asked { id: String, command: String },
    AskedToRead { id: String },
    /// A command is committed at this index, or a read saw a state machine that had applied this much.
    Answered { id: String, index: u64 },
    /// The server replies to the client that its request will never run.
    Refused { id: String },
}

/// The first line of a trace, such as `TraceHeader::new([1, 2, 3]).first_index(0)`.
#[derive(Clone, Debug, Default)]
pub struct TraceHeader {
    servers: Vec<String>,
    execution: Option<String>,
    voters: Option<Vec<String>>,
    voters_change: bool,
    stores: Vec<String>,
    first_index: Option<u64>,
    is_late: bool,
}

impl TraceHeader {
    /// The first voters are enough. Any other server appears with its first line.
    pub fn new(servers: impl IntoIterator<Item = impl ToString>) -> TraceHeader {
        TraceHeader { servers: servers.into_iter().map(|name| name.to_string()).collect(), ..TraceHeader::default() }
    }

    /// Names the run: see `RaftTrace::open`.
    pub fn execution(self, name: &str) -> TraceHeader {
        TraceHeader { execution: Some(name.to_string()), ..self }
    }

    /// Names the first voters, if not all the servers vote.
    pub fn voters(mut self, voters: impl IntoIterator<Item = impl ToString>) -> TraceHeader {
        let voters = TraceHeader::new(voters).servers;
        let joined: Vec<String> = voters.iter().filter(|name| !self.servers.contains(name)).cloned().collect();
        self.servers.extend(joined);
        TraceHeader { voters: Some(voters), ..self }
    }

    /// Says that the test changes the voters, which makes the check of a wire trace weaker.
    pub fn voters_change(self) -> TraceHeader {
        TraceHeader { voters_change: true, ..self }
    }

    /// Names the kinds of writes that `WireTrace::stored` logs: "term", "vote", "entries" and "snapshots".
    pub fn stores(self, kinds: &[&str]) -> TraceHeader {
        TraceHeader { stores: kinds.iter().map(|kind| kind.to_string()).collect(), ..self }
    }

    /// The index of the log's first entry: 0 or 1.
    pub fn first_index(self, index: u64) -> TraceHeader {
        TraceHeader { first_index: Some(index), ..self }
    }

    /// Says that the cluster may have run before the first line.
    pub fn late_start(self) -> TraceHeader {
        TraceHeader { is_late: true, ..self }
    }

    fn line(&self, format: &str) -> String {
        let servers = list(self.servers.iter().map(|name| text(name)));
        format!("{{\"format\":\"{format}\",\"version\":1,\"servers\":{servers}{}}}\n", self.more_fields())
    }

    /// The optional fields as JSON, each after a comma.
    pub(crate) fn more_fields(&self) -> String {
        let names = |names: &[String]| list(names.iter().map(|name| text(name)));
        let fields = [
            ("execution", self.execution.as_deref().map(text)),
            ("voters", self.voters.as_deref().map(names)),
            ("votersChange", self.voters_change.then(|| "true".into())),
            ("stores", (!self.stores.is_empty()).then(|| names(&self.stores))),
            ("firstIndex", self.first_index.map(|index| index.to_string())),
            ("lateStart", self.is_late.then(|| "true".into())),
        ];
        fields.iter().filter_map(|(name, json)| Some(format!(",\"{name}\":{}", json.as_ref()?))).collect()
    }
}

/// A list of the first voters is a header.
impl<Names: IntoIterator> From<Names> for TraceHeader
where
    Names::Item: ToString,
{
    fn from(voters: Names) -> TraceHeader {
        TraceHeader::new(voters)
    }
}

/// The file that calls are logged to.
pub struct RaftTrace {
    file: TraceFile,
    logs: HashMap<String, LoggedLog>,
    restarted: HashSet<String>,
    left_out: HashSet<String>,
    /// Of the servers that give the end of their log: the index and the term for the next line.
    ends: HashMap<String, Option<(u64, u64)>>,
    /// By server: the digest for its next line.
    digests: HashMap<String, String>,
}

impl RaftTrace {
    /// Opens a file. In one that is there a new run begins, or the same execution continues.
    /// `execution` names the run. It joins the files of all servers, where each writes its own, and a
    /// process that comes back after a crash continues it. Give each run another one.
    pub fn open(path: &str, servers: &[&str], execution: Option<&str>) -> io::Result<RaftTrace> {
        RaftTrace::open_with(path, TraceHeader { execution: execution.map(String::from), ..TraceHeader::new(servers) })
    }

    /// Opens a new file for one cluster of the current test, as `WireTrace::record` does.
    pub fn record(header: impl Into<TraceHeader>) -> io::Result<RaftTrace> {
        RaftTrace::open_with(create_file_of_test()?, header.into())
    }

    /// The same in a file with this name, as `WireTrace::record_as` does.
    pub fn record_as(name: &str, header: impl Into<TraceHeader>) -> io::Result<RaftTrace> {
        RaftTrace::open_with(create_named_file(name)?, header.into())
    }

    /// Says that the test's set-up is over, as in a `WireTrace`.
    pub fn end_set_up(&mut self) -> io::Result<()> {
        self.logs.clear();
        self.file.end_set_up(None)
    }

    /// The same, if the set-up has changed the voters.
    pub fn end_set_up_with_voters(&mut self, voters: &[&str]) -> io::Result<()> {
        self.logs.clear();
        self.file.end_set_up(Some(voters))
    }

    /// Opens a file as `open` does, with any header.
    pub fn open_with(path: impl AsRef<Path>, header: TraceHeader) -> io::Result<RaftTrace> {
        let (file, restarted) = TraceFile::open(path.as_ref(), "lockstep-raft-handlers", header)?;
        Ok(RaftTrace { file, logs: HashMap::new(), restarted, left_out: HashSet::new(), ends: HashMap::new(), digests: HashMap::new() })
    }

    /// Logs a server's first state. After a restart of the process it logs nothing.
    pub fn initial(&mut self, server: &str, state: &State) -> io::Result<()> {
        if self.restarted.contains(server) {
            return Ok(());
        }
        let state = self.state_json(server, state, None, true);
        let line = format!("{{\"server\":{},\"initial\":true,\"state\":{state}}}\n", text(server));
        self.file.write_all(line.as_bytes())
    }

    /// Logs one call of a handler: the state afterwards, what came in, and what it sends.
    pub fn call(&mut self, server: &str, state: &State, received: Option<&Message>, sent: &[Message]) -> io::Result<()> {
        self.call_with_clients(server, state, received, sent, &[])
    }

    /// The same, with the requests that the call took and the answers that it gave.
    pub fn call_with_clients(
        &mut self,
        server: &str,
        state: &State,
        received: Option<&Message>,
        sent: &[Message],
        clients: &[Client],
    ) -> io::Result<()> {
        self.write_call(server, state, received, (received.map(message_json), sent.iter().map(message_json).collect()), clients)
    }

    /// The same, with each message as the text of a JSON object: see `WireTrace::sent_json`.
    pub fn call_json(
        &mut self,
        server: &str,
        state: &State,
        received: Option<&str>,
        sent: &[&str],
        clients: &[Client],
    ) -> io::Result<()> {
        let received = received.map(object_on_one_line).transpose()?;
        let sent = sent.iter().map(|each| object_on_one_line(each)).collect::<io::Result<_>>()?;
        self.write_call(server, state, None, (received, sent), clients)
    }

    /// `request` only says which entries of a long log to compare at once.
    fn write_call(
        &mut self,
        server: &str,
        state: &State,
        request: Option<&Message>,
        (received, sent): (Option<String>, Vec<String>),
        clients: &[Client],
    ) -> io::Result<()> {
        let mut line = format!("{{\"server\":{}", text(server));
        if self.restarted.remove(server) {
            line += ",\"restarted\":true";
        }
        if let Some(message) = received {
            line += &format!(",\"received\":{message}");
        }
        if !sent.is_empty() {
            line += &format!(",\"sent\":{}", list(sent.into_iter()));
        }
        if let Some(applied) = &state.applied {
            line += &format!(",\"applied\":{}", list(applied.iter().map(command_json)));
        }
        for name in ["asked", "answered"] {
            let items: Vec<String> = clients.iter().map(client_json).filter(|each| each.0 == name).map(|each| each.1).collect();
            if !items.is_empty() {
                line += &format!(",\"{name}\":{}", list(items.into_iter()));
            }
        }
        line += &format!(",\"state\":{}}}\n", self.state_json(server, state, request, false));
        self.file.write_all(line.as_bytes())
    }

    /// Says that a server restarts from its storage within the same process, as in a test.
    pub fn restarted(&mut self, server: &str) {
        self.restarted.insert(server.to_string());
        self.logs.remove(server);
    }

    /// Compares the whole log with the trace. Call it before you remove entries from `state.log` and raise
    /// `state.snapshot_index`: the logger cannot see them afterwards.
    pub fn before_compaction(&mut self, server: &str, state: &State) -> io::Result<()> {
        let logged = match self.logs.get_mut(server) {
            Some(logged) => logged,
            None => return Ok(()),
        };
        if logged.first != state.snapshot_index + 1 {
            let problem = "snapshot_index has changed since the last call: call before_compaction before you change it";
            // The check rejects this line, so that an ignored error cannot end in a pass.
            self.file.write_all(format!("{{\"server\":{},\"state\":{}}}\n", text(server), text(problem)).as_bytes())?;
            return Err(io::Error::new(io::ErrorKind::InvalidInput, problem));
        }
        let position = match logged.late_change(&state.log) {
            Some(position) => position,
            None => return Ok(()),
        };
        let log = log_json(logged.first, &logged.entries, position);
        self.file.write_all(format!("{{\"server\":{},\"state\":{{\"log\":{log}}}}}\n", text(server)).as_bytes())
    }

    /// Gives `lastLogIndex` and `lastLogTerm` for the server's next line. If the log is too long to log,
    /// leave `state.log` empty, and call this before each call.
    pub fn end_of_log(&mut self, server: &str, last_log_index: u64, last_log_term: u64) {
        self.ends.insert(server.to_string(), Some((last_log_index, last_log_term)));
    }

    /// Gives `stateDigest` for the server's next line: a hash of its state machine after `last_applied`.
    pub fn state_digest(&mut self, server: &str, digest: &str) {
        self.digests.insert(server.to_string(), text(digest));
    }

    /// Compares the whole log with the trace. `state` is that of the server's last call.
    pub fn finish(&mut self, server: &str, state: &State) -> io::Result<()> {
        if self.logs.get(server).is_none_or(|logged| logged.entries == state.log) {
            return Ok(());
        }
        self.logs.remove(server);
        let line = format!("{{\"server\":{},\"state\":{}}}\n", text(server), self.state_json(server, state, None, false));
        self.file.write_all(line.as_bytes())
    }

    /// Leaves a field of the state out of all later lines, such as "votedFor" if you cannot read it.
    pub fn leave_out(&mut self, field: &str) {
        self.left_out.insert(plain_name(field));
        if self.left_out.contains("log") {
            self.logs.clear();
        }
    }

    fn state_json(&mut self, server: &str, state: &State, received: Option<&Message>, is_initial: bool) -> String {
        let mut fields = vec![
            ("currentTerm", state.current_term.to_string()),
            ("votedFor", state.voted_for.as_deref().map_or("null".into(), text)),
            ("role", text(state.role)),
        ];
        let shows_only_end = self.ends.contains_key(server) && state.log.is_empty() && !is_initial;
        if shows_only_end || self.left_out.contains("log") {
            self.logs.remove(server);
        } else {
            let first = state.snapshot_index + 1;
            let logged = self.logs.entry(server.to_string()).or_insert_with(|| LoggedLog::new(first));
            if logged.first != first {
                *logged = LoggedLog::new(first);
            }
            logged.committed = state.commit_index;
            fields.push(("log", log_json(first, &state.log, logged.change(&state.log, received))));
        }
        if let Some((index, term)) = self.ends.get_mut(server).and_then(Option::take) {
            fields.extend([("lastLogIndex", index.to_string()), ("lastLogTerm", term.to_string())]);
        }
        fields.extend([
            ("commitIndex", state.commit_index.to_string()),
            ("lastApplied", state.last_applied.to_string()),
            ("snapshotIndex", state.snapshot_index.to_string()),
            ("snapshotTerm", state.snapshot_term.to_string()),
        ]);
        fields.extend(self.digests.remove(server).map(|digest| ("stateDigest", digest)));
        if let Some(votes) = &state.votes_granted {
            fields.push(("votesGranted", list(votes.iter().map(|voter| text(voter)))));
        }
        for (name, indexes) in [("nextIndex", &state.next_index), ("matchIndex", &state.match_index)] {
            if let Some(indexes) = indexes {
                let pairs: Vec<String> = indexes.iter().map(|(peer, index)| format!("{}:{index}", text(peer))).collect();
                fields.push((name, format!("{{{}}}", pairs.join(","))));
            }
        }
        // A snapshot's term means nothing without its index.
        let is_left_out = |name: &str| {
            self.left_out.contains(&plain_name(name)) || name == "snapshotTerm" && self.left_out.contains("snapshotindex")
        };
        fields.retain(|(name, _)| self.left_out.is_empty() || !is_left_out(name));
        let pairs: Vec<String> = fields.iter().map(|(name, value)| format!("\"{name}\":{value}")).collect();
        format!("{{{}}}", pairs.join(","))
    }
}

/// The messages of a Raft, without its state. Any thread may call it, with no lock of the Raft: share it
/// in an `Arc`. Each call writes its line before it returns.
///
/// ```ignore
/// trace.sent("n1", request.with_id(7))?;     // before the request leaves
/// trace.received("n2", request.with_id(7))?; // before the Raft gets it
/// trace.sent("n2", reply.with_id(7))?;
/// ```
///
/// If threads of a stopped server may still run, give its `Life` as the server. A call for an
/// incarnation that has ended logs nothing and returns `Ok(false)`: drop the message then.
pub struct WireTrace(Mutex<WireFile>);

struct WireFile {
    /// The size of the file before a forced step.
    paused_at: Option<u64>,
    output: Output,
    restarted: HashSet<String>,
    lines: HashMap<String, u64>,
    restarts: HashMap<String, u64>,
}

/// It gets the server, the kind of event and the line. It says whether it has logged that line.
type Sink = Box<dyn Fn(&str, &str, &str) -> bool + Send>;

enum Output {
    File(TraceFile),
    /// The plan of a chaos test.
    #[allow(dead_code)]
    Sink(Sink),
}

/// An incarnation: a server between two restarts. A name stands for the current incarnation.
#[derive(Clone, Debug)]
pub struct Life {
    server: String,
    restarts: Option<u64>,
}

impl<Name: AsRef<str> + ?Sized> From<&Name> for Life {
    fn from(server: &Name) -> Life {
        Life { server: server.as_ref().to_string(), restarts: None }
    }
}

impl From<&Life> for Life {
    fn from(life: &Life) -> Life {
        life.clone()
    }
}

/// A message of a wire trace.
pub struct WireMessage<'a> {
    message: &'a Message,
    id: Option<String>,
    is_pre_vote: bool,
    configurations: HashMap<usize, String>,
    snapshot_configuration: Option<String>,
}

impl<'a> From<&'a Message> for WireMessage<'a> {
    fn from(message: &'a Message) -> WireMessage<'a> {
        WireMessage { message, id: None, is_pre_vote: false, configurations: HashMap::new(), snapshot_configuration: None }
    }
}

impl Message {
    /// Gives a request an id, or a reply the id of its request. A request's id must be unique for its sender
    /// and receiver, also across restarts.
    pub fn with_id(&self, id: impl ToString) -> WireMessage<'_> {
        WireMessage { id: Some(id.to_string()), ..self.into() }
    }
}

impl WireMessage<'_> {
    /// Marks the request or the reply of a pre-vote.
    pub fn pre_vote(self) -> Self {
        WireMessage { is_pre_vote: true, ..self }
    }

    /// Says that `entries[position]` changes the voters. `new_voters` is for a joint phase.
    pub fn with_voters(mut self, position: usize, voters: &[&str], new_voters: Option<&[&str]>) -> Self {
        let joint = new_voters.map_or(String::new(), |new| format!(",\"newVoters\":{}", names_json(new)));
        self.configurations.insert(position, format!("{{\"voters\":{}{joint}}}", names_json(voters)));
        self
    }

    /// The same for any number of voter sets, the oldest first. A quorum has a majority of each.
    pub fn with_voter_sets<'n>(mut self, position: usize, sets: &[impl AsRef<[&'n str]>]) -> Self {
        self.configurations.insert(position, voter_sets_json(sets));
        self
    }

    /// Gives a snapshot its voters: one set, or several in a joint phase. They are compared with the log.
    pub fn with_snapshot_voters<'n>(self, sets: &[impl AsRef<[&'n str]>]) -> Self {
        WireMessage { snapshot_configuration: Some(voter_sets_json(sets)), ..self }
    }

    fn json(&self) -> String {
        let id = self.id.as_deref().map_or(String::new(), |id| format!(",\"id\":{}", text(id)));
        let pre_vote = if self.is_pre_vote { ",\"preVote\":true" } else { "" };
        let voters = self.snapshot_configuration.as_ref().map_or(String::new(), |it| format!(",\"configuration\":{it}"));
        format!("{{{}{id}{pre_vote}{voters}}}", message_fields(self.message, &self.configurations))
    }
}

/// A part of a write that has become durable.
#[derive(Clone, Debug)]
pub enum Stored<'a> {
    /// The current term.
    Term(u64),
    /// The vote, which belongs to the stored term.
    Vote(Option<&'a str>),
    /// The term of the vote, if the store keeps that apart.
    VoteTerm(u64),
    /// Appended entries: the index of the first, and the term of each.
    Entries { first: u64, terms: &'a [u64] },
    /// An appended entry that changes the voters: one set, or several in a joint phase.
    Voters { index: u64, term: u64, sets: &'a [Vec<&'a str>] },
    /// The entry at this index and all later ones are deleted.
    DeletedFrom(u64),
    /// The entry at this index and all earlier ones are deleted.
    DeletedTo(u64),
    /// A finished snapshot, with its last entry. `sets` are its voters, and may be empty.
    Snapshot { index: u64, term: u64, sets: &'a [Vec<&'a str>] },
}

impl Stored<'_> {
    fn json(&self) -> String {
        let voters = |sets: &[Vec<&str>]| if sets.is_empty() { String::new() } else { format!(",\"configuration\":{}", voter_sets_json(sets)) };
        let fields = match self {
            Stored::Term(term) => format!("\"term\":{term}"),
            Stored::Vote(vote) => format!("\"vote\":{}", text(vote.unwrap_or(""))),
            Stored::VoteTerm(term) => format!("\"voteTerm\":{term}"),
            Stored::Entries { first, terms } => format!("\"first\":{first},\"terms\":{}", list(terms.iter().map(u64::to_string))),
            Stored::Voters { index, term, sets } => format!("\"first\":{index},\"terms\":[{term}]{}", voters(sets)),
            Stored::DeletedFrom(index) => format!("\"deleteFrom\":{index}"),
            Stored::DeletedTo(index) => format!("\"deleteTo\":{index}"),
            Stored::Snapshot { index, term, sets } => format!("\"snapshot\":{index},\"snapshotTerm\":{term}{}", voters(sets)),
        };
        format!("{{{fields}}}")
    }
}

impl WireTrace {
    /// Opens a file, as `RaftTrace::open` does.
    pub fn open(path: &str, servers: &[&str], execution: Option<&str>) -> io::Result<WireTrace> {
        WireTrace::open_with_voters(path, servers, execution, servers)
    }

    /// The same, if only some of the servers vote at first.
    pub fn open_with_voters(path: &str, servers: &[&str], execution: Option<&str>, voters: &[&str]) -> io::Result<WireTrace> {
        let header = TraceHeader { execution: execution.map(String::from), ..TraceHeader::new(servers) };
        WireTrace::open_with(path, if voters == servers { header } else { header.voters(voters) })
    }

    /// The same, if the test changes the voters. It writes `votersChange`, which makes the check weaker.
    pub fn open_with_changing_voters(path: &str, servers: &[&str], execution: Option<&str>, voters: &[&str]) -> io::Result<WireTrace> {
        let header = TraceHeader { execution: execution.map(String::from), ..TraceHeader::new(servers) };
        WireTrace::open_with(path, header.voters(voters).voters_change())
    }

    /// The same, with any header.
    pub fn open_with(path: impl AsRef<Path>, header: TraceHeader) -> io::Result<WireTrace> {
        let (file, restarted) = TraceFile::open(path.as_ref(), "lockstep-raft-wire", header)?;
        Ok(WireTrace::new(Output::File(file), restarted))
    }

    /// The trace of a chaos test, whose plan writes the file.
    #[allow(dead_code)]
    pub(crate) fn to_sink(sink: Sink) -> WireTrace {
        WireTrace::new(Output::Sink(sink), HashSet::new())
    }

    fn new(output: Output, restarted: HashSet<String>) -> WireTrace {
        WireTrace(Mutex::new(WireFile { paused_at: None, output, restarted, lines: HashMap::new(), restarts: HashMap::new() }))
    }

    /// Opens a new file for one cluster of the current test. Give it the first voters, or a `TraceHeader`.
    /// Call it in the test's own thread, whose name the file gets. The file is in the folder that
    /// LOCKSTEP_TRACES names, or else in "traces". It is closed when the trace is dropped, also in a panic.
    pub fn record(header: impl Into<TraceHeader>) -> io::Result<WireTrace> {
        WireTrace::open_with(create_file_of_test()?, header.into())
    }

    /// The same in a file with this name: "log/election" gives "traces/log/election.ndjson". Any thread may call it.
    pub fn record_as(name: &str, header: impl Into<TraceHeader>) -> io::Result<WireTrace> {
        WireTrace::open_with(create_named_file(name)?, header.into())
    }

    /// Says that the test's set-up is over, which may have seeded logs or appointed a leader. It removes the
    /// lines so far, and the trace gets a late start. A second call removes nothing: it begins a further trace.
    pub fn end_set_up(&self) -> io::Result<()> {
        self.locked().end_set_up(None)
    }

    /// The same, if the set-up has changed the voters.
    pub fn end_set_up_with_voters(&self, voters: &[&str]) -> io::Result<()> {
        self.locked().end_set_up(Some(voters))
    }

    /// Logs a message. Call it before the message leaves.
    pub fn sent<'a>(&self, server: impl Into<Life>, message: impl Into<WireMessage<'a>>) -> io::Result<bool> {
        self.log(server.into(), "sent", &message.into().json())
    }

    /// Logs a message. Call it before the Raft gets the message.
    pub fn received<'a>(&self, server: impl Into<Life>, message: impl Into<WireMessage<'a>>) -> io::Result<bool> {
        self.log(server.into(), "received", &message.into().json())
    }

    /// As `sent`, for a message that is the text of a JSON object, such as serde_json gives.
    /// It needs the fields of the format, or a mapping.
    pub fn sent_json(&self, server: impl Into<Life>, message: &str) -> io::Result<bool> {
        self.log(server.into(), "sent", &object_on_one_line(message)?)
    }

    /// As `received`, for such a text.
    pub fn received_json(&self, server: impl Into<Life>, message: &str) -> io::Result<bool> {
        self.log(server.into(), "received", &object_on_one_line(message)?)
    }

    /// Logs that the state machine gets the command of the entry at this index.
    pub fn applied(&self, server: impl Into<Life>, index: u64, command: Option<&str>) -> io::Result<bool> {
        let command = command.map_or("null".into(), text);
        self.log(server.into(), "applied", &format!("{{\"index\":{index},\"command\":{command}}}"))
    }

    /// Logs a digest of the state machine after this index. Equal states need equal digests.
    pub fn digest(&self, server: impl Into<Life>, index: u64, digest: &str) -> io::Result<bool> {
        self.log(server.into(), "applied", &format!("{{\"index\":{index},\"stateDigest\":{}}}", text(digest)))
    }

    /// Logs one atomic write. Call it after the flush, and before the Raft hears that the write is done.
    /// The header must name the kinds that you log: see `TraceHeader::stores`.
    pub fn stored(&self, server: impl Into<Life>, changes: &[Stored]) -> io::Result<bool> {
        self.log(server.into(), "stored", &list(changes.iter().map(Stored::json)))
    }

    /// The current incarnation of a server.
    pub fn life(&self, server: &str) -> Life {
        self.locked().life(server)
    }

    /// Ends the incarnation of a server, and returns its next one. Call it before the new server
    /// reads the storage, and before you copy the storage for it.
    pub fn restarted(&self, server: impl Into<Life>) -> io::Result<Life> {
        let Life { server, .. } = server.into();
        let mut wire = self.locked();
        *wire.restarts.entry(server.clone()).or_default() += 1;
        wire.restarted.remove(&server);
        wire.write(&server, "restarted", "true")?;
        Ok(wire.life(&server))
    }

    /// Ends the trace before a step outside the protocol, such as a forced restore. Lines are left out from now on.
    pub fn begin_forced(&self) -> io::Result<()> {
        let mut wire = self.locked();
        wire.paused_at = wire.paused_at.or(Some(wire.file()?.size()?));
        // The check rejects this line, so that a step without its end cannot hide the rest of a test.
        wire.file()?.write_all(b"{\"server\":\"a forced step has begun, and has no end\"}\n")
    }

    /// Begins a trace with a late start after that step, in the same file. Name the voters that it has.
    pub fn end_forced(&self, voters: &[&str]) -> io::Result<()> {
        let mut wire = self.locked();
        wire.lines.clear();
        if let Some(size) = wire.paused_at.take() {
            wire.file()?.cut(size)?;
        }
        wire.file()?.begin_further(Some(voters))
    }

    fn log(&self, Life { server, restarts }: Life, event: &str, json: &str) -> io::Result<bool> {
        let mut wire = self.locked();
        if restarts.is_some() && restarts != wire.life(&server).restarts {
            return Ok(false);
        }
        if wire.restarted.remove(&server) {
            wire.write(&server, "restarted", "true")?;
        }
        wire.write(&server, event, json)
    }

    fn locked(&self) -> MutexGuard<'_, WireFile> {
        self.0.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }
}

impl WireFile {
    fn end_set_up(&mut self, voters: Option<&[&str]>) -> io::Result<()> {
        if self.paused_at.is_some() {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "a forced step has begun: call end_forced first"));
        }
        self.lines.clear();
        self.file()?.end_set_up(voters)
    }

    fn file(&mut self) -> io::Result<&mut TraceFile> {
        match &mut self.output {
            Output::File(file) => Ok(file),
            Output::Sink(_) => Err(io::Error::new(io::ErrorKind::Unsupported, "a chaos test has no set-up and no forced steps")),
        }
    }

    fn life(&self, server: &str) -> Life {
        Life { server: server.to_string(), restarts: Some(self.restarts.get(server).copied().unwrap_or(0)) }
    }

    fn write(&mut self, server: &str, event: &str, json: &str) -> io::Result<bool> {
        if self.paused_at.is_some() {
            return Ok(true);
        }
        let seq = self.lines.entry(server.to_string()).or_default();
        *seq += 1;
        let line = format!("{{\"server\":{},\"seq\":{seq},\"{event}\":{json}}}", text(server));
        match &mut self.output {
            Output::File(file) => file.write_all((line + "\n").as_bytes()).map(|()| true),
            Output::Sink(sink) => Ok(sink(server, event, &line)),
        }
    }
}

/// The file of a trace, and its latest header.
struct TraceFile {
    file: File,
    path: PathBuf,
    format: &'static str,
    header: TraceHeader,
    /// Where that header begins and ends.
    start: u64,
    end: u64,
    /// Whether the lines since the header may still turn out to be a set-up.
    is_in_set_up: bool,
}

impl TraceFile {
    /// Opens a file for appending, and gives the servers with lines of this execution in it.
    fn open(path: &Path, format: &'static str, header: TraceHeader) -> io::Result<(TraceFile, HashSet<String>)> {
        let mut file = OpenOptions::new().read(true).append(true).create(true).open(path)?;
        let lines = whole_lines(&mut file, path)?;
        let lines = String::from_utf8_lossy(&lines);
        let calls = header.execution.as_ref().and(lines.split_once(&header.line(format))).map(|(_, calls)| calls);
        // A test may change its folder.
        let path = path.canonicalize().unwrap_or_else(|_| path.to_path_buf());
        let mut opened = TraceFile { file, path, format, header, start: 0, end: 0, is_in_set_up: calls.is_none() };
        if calls.is_none() {
            opened.write_header()?;
        }
        Ok((opened, calls.unwrap_or("").lines().filter_map(parse_server).collect()))
    }

    fn write_all(&mut self, line: &[u8]) -> io::Result<()> {
        self.file.write_all(line)
    }

    fn size(&self) -> io::Result<u64> {
        Ok(self.file.metadata()?.len())
    }

    fn cut(&self, size: u64) -> io::Result<()> {
        // On Windows a file that is open for appending cannot be cut.
        OpenOptions::new().write(true).open(&self.path)?.set_len(size)
    }

    fn end_set_up(&mut self, voters: Option<&[&str]>) -> io::Result<()> {
        if !self.is_in_set_up && self.size()? > self.end {
            return self.begin_further(voters);
        }
        self.cut(self.start)?;
        self.begin_late(voters)
    }

    /// Begins another trace behind the lines so far.
    fn begin_further(&mut self, voters: Option<&[&str]>) -> io::Result<()> {
        self.header.execution = self.header.execution.take().map(|name| name + "+");
        self.begin_late(voters)
    }

    fn begin_late(&mut self, voters: Option<&[&str]>) -> io::Result<()> {
        if let Some(voters) = voters {
            self.header = self.header.clone().voters(voters);
        }
        self.header.is_late = true;
        self.is_in_set_up = false;
        self.write_header()
    }

    fn write_header(&mut self) -> io::Result<()> {
        self.start = self.size()?;
        self.file.write_all(self.header.line(self.format).as_bytes())?;
        self.end = self.size()?;
        Ok(())
    }
}

/// The server of a line that this logger has written.
fn parse_server(line: &str) -> Option<String> {
    let mut letters = line.strip_prefix("{\"server\":\"")?.chars();
    let mut name = String::new();
    loop {
        match letters.next()? {
            '"' => return Some(name),
            '\\' => name.push(letters.next()?),
            letter => name.push(letter),
        }
    }
}

/// JSON has line breaks and tabs only between its values. `lockstep check` reports any other fault of the text.
fn object_on_one_line(json: &str) -> io::Result<String> {
    let json = json.trim();
    if json.starts_with('{') && json.ends_with('}') {
        return Ok(json.replace(['\n', '\r', '\t'], " "));
    }
    let start: String = json.chars().take(60).collect();
    Err(io::Error::new(io::ErrorKind::InvalidInput, format!("a message must be the text of a JSON object, and this is not: {start}")))
}

fn create_named_file(name: &str) -> io::Result<PathBuf> {
    let parts: Vec<String> = name.split('/').map(file_name).filter(|part| !part.is_empty()).collect();
    match parts.split_last() {
        Some((name, folders)) => create_file(&folders.join("/"), name),
        None => Err(io::Error::new(io::ErrorKind::InvalidInput, "record_as needs a name first, such as \"log/election\"")),
    }
}

fn create_file_of_test() -> io::Result<PathBuf> {
    let program = std::env::current_exe()?;
    let program = program.file_stem().unwrap_or_default().to_string_lossy();
    // Cargo ends the name of a test's program with a hash.
    let program = program.rsplit_once('-').filter(|(_, hash)| hash.len() == 16).map_or(&*program, |(name, _)| name);
    create_file(&file_name(program), &file_name(std::thread::current().name().unwrap_or("cluster")))
}

/// Creates an empty file. It replaces none, because that may have a fault, or belong to a parallel test.
fn create_file(subfolder: &str, name: &str) -> io::Result<PathBuf> {
    let folder = std::env::var_os("LOCKSTEP_TRACES").filter(|name| !name.is_empty()).unwrap_or_else(|| "traces".into());
    // A test may change the directory, and nobody would check a trace there. Cargo starts it in this one.
    let package = std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default();
    let folder = Path::new(&package).join(folder).join(subfolder);
    std::fs::create_dir_all(&folder)?;
    let mut number = 1;
    loop {
        let path = folder.join(if number > 1 { format!("{name}-{number}.ndjson") } else { format!("{name}.ndjson") });
        match OpenOptions::new().write(true).create_new(true).open(&path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
            result => return result.map(|_| path),
        }
    }
}

fn file_name(name: &str) -> String {
    let words: Vec<&str> = name.split(|letter: char| !letter.is_alphanumeric() && letter != '_').filter(|word| !word.is_empty()).collect();
    let mut name = words.join("_");
    while name.len() > 200 {
        name.pop();
    }
    name
}

fn names_json(names: &[&str]) -> String {
    list(names.iter().map(|name| text(name)))
}

/// A server's log as the trace has it. A call compares the end of the log, the entries that the received
/// message names, and 8 older ones in turn. So its time does not grow with the log, and a change of an
/// old entry of a long log may be logged some calls late. `before_compaction` and `finish` compare
/// all. With LOCKSTEP_WHOLE_LOG=1, each call compares all.
struct LoggedLog {
    first: u64,
    committed: u64,
    entries: Vec<Entry>,
    turn: usize,
    per_call: usize,
}

impl LoggedLog {
    fn new(first: u64) -> LoggedLog {
        let is_whole = std::env::var("LOCKSTEP_WHOLE_LOG").as_deref() == Ok("1");
        LoggedLog { first, committed: 0, entries: Vec::new(), turn: 0, per_call: if is_whole { usize::MAX } else { 8 } }
    }

    /// Takes over the first overwritten entry, and gives its position. The call that compacts may already have
    /// replaced entries that were not committed with those of another term: its own line shows that.
    fn late_change(&mut self, log: &[Entry]) -> Option<usize> {
        let position = self.entries.iter().zip(log).position(|(known, entry)| known != entry)?;
        if self.first + position as u64 > self.committed && self.entries[position].term != log[position].term {
            return None;
        }
        self.entries[position] = log[position].clone();
        Some(position)
    }

    /// Takes over the log, and gives the position of its first changed entry.
    fn change(&mut self, log: &[Entry], received: Option<&Message>) -> usize {
        let mut count = log.len().min(self.entries.len());
        while count > 0 && log[count - 1] != self.entries[count - 1] {
            count -= 1;
        }
        let mut same = count;
        if let Some(Content::AppendEntriesRequest { prev_log_index, entries, .. }) = received.map(|it| &it.content) {
            // With room for indexes that count from 0.
            let start = prev_log_index.saturating_sub(self.first) as usize;
            let end = start.saturating_add(entries.len() + 3).min(count);
            same = (start..end).find(|&at| log[at] != self.entries[at]).unwrap_or(count);
        }
        for _ in 0..self.per_call.min(count) {
            self.turn = if self.turn > 0 && self.turn <= count { self.turn - 1 } else { count - 1 };
            if log[self.turn] != self.entries[self.turn] {
                same = same.min(self.turn);
            }
        }
        self.entries.truncate(same);
        self.entries.extend_from_slice(&log[same..]);
        same
    }
}

fn message_json(message: &Message) -> String {
    format!("{{{}}}", message_fields(message, &HashMap::new()))
}

/// `configurations` has the JSON of those entries that change the members, by their position in the message.
fn message_fields(message: &Message, configurations: &HashMap<usize, String>) -> String {
    let entry_at = |(position, entry): (usize, &Entry)| match configurations.get(&position) {
        Some(members) => format!("{{\"configuration\":{members},{}", &entry_json(entry)[1..]),
        None => entry_json(entry),
    };
    let (kind, fields) = match &message.content {
        Content::RequestVoteRequest { last_log_index, last_log_term } => {
            ("RequestVoteRequest", format!("\"lastLogIndex\":{last_log_index},\"lastLogTerm\":{last_log_term}"))
        }
        Content::RequestVoteResponse { vote_granted } => {
            ("RequestVoteResponse", format!("\"voteGranted\":{vote_granted}"))
        }
        Content::AppendEntriesRequest { prev_log_index, prev_log_term, entries, leader_commit } => (
            "AppendEntriesRequest",
            format!(
                "\"prevLogIndex\":{prev_log_index},\"prevLogTerm\":{prev_log_term},\"entries\":{},\"leaderCommit\":{leader_commit}",
                list(entries.iter().enumerate().map(entry_at))
            ),
        ),
        Content::AppendEntriesResponse { success, match_index } => {
            let match_index = match_index.map_or(String::new(), |index| format!(",\"matchIndex\":{index}"));
            ("AppendEntriesResponse", format!("\"success\":{success}{match_index}"))
        }
        Content::InstallSnapshotRequest { last_included_index, last_included_term } => (
            "InstallSnapshotRequest",
            format!("\"lastIncludedIndex\":{last_included_index},\"lastIncludedTerm\":{last_included_term}"),
        ),
    };
    let Message { from, to, term, .. } = message;
    format!("\"type\":\"{kind}\",\"from\":{},\"to\":{},\"term\":{term},{fields}", text(from), text(to))
}

fn voter_sets_json<'n>(sets: &[impl AsRef<[&'n str]>]) -> String {
    format!("{{\"voterSets\":{}}}", list(sets.iter().map(|set| names_json(set.as_ref()))))
}

/// The list that it belongs to, and its JSON.
fn client_json(client: &Client) -> (&'static str, String) {
    let (name, id, field) = match client {
        Client::Asked { id, command } => ("asked", id, format!("\"command\":{}", text(command))),
        Client::AskedToRead { id } => ("asked", id, "\"read\":true".to_string()),
        Client::Answered { id, index } => ("answered", id, format!("\"index\":{index}")),
        Client::Refused { id } => ("answered", id, "\"refused\":true".to_string()),
    };
    (name, format!("{{\"id\":{},{field}}}", text(id)))
}

/// The index of the entry at this position, and the entries from there on.
fn log_json(first: u64, log: &[Entry], position: usize) -> String {
    format!("[{},{}]", first + position as u64, list(log[position..].iter().map(entry_json)))
}

fn plain_name(name: &str) -> String {
    name.replace('_', "").to_lowercase()
}

fn entry_json(entry: &Entry) -> String {
    format!("{{\"term\":{},\"command\":{}}}", entry.term, command_json(&entry.command))
}

fn command_json(command: &Option<String>) -> String {
    command.as_deref().map_or("null".into(), text)
}

pub(crate) fn list(items: impl Iterator<Item = String>) -> String {
    let mut json = String::from("[");
    for (position, item) in items.enumerate() {
        json.extend([if position > 0 { "," } else { "" }, &item]);
    }
    json + "]"
}

/// A string as JSON has it.
pub(crate) fn text(value: &str) -> String {
    if !value.bytes().any(|byte| byte < 32 || byte == b'"' || byte == b'\\') {
        return ["\"", value, "\""].concat();
    }
    let mut json = String::from("\"");
    for letter in value.chars() {
        match letter {
            '"' | '\\' => json.extend(['\\', letter]),
            letter if (letter as u32) < 32 => json += &format!("\\u{:04x}", letter as u32),
            letter => json.push(letter),
        }
    }
    json + "\""
}

/// What is in a file, without a last line that a killed process did not finish: that is removed.
fn whole_lines(file: &mut File, path: &Path) -> io::Result<Vec<u8>> {
    let mut lines = Vec::new();
    file.read_to_end(&mut lines)?;
    let end = lines.iter().rposition(|&byte| byte == b'\n').map_or(0, |newline| newline + 1);
    if end < lines.len() {
        // On Windows a file that is open for appending cannot be cut.
        OpenOptions::new().write(true).open(path)?.set_len(end as u64)?;
        lines.truncate(end);
    }
    Ok(lines)
}
