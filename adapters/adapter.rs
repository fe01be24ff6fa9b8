//! Connects your Raft to Lockstep: one line of JSON in, one line out. docs/reference/adapters.md has the protocol.
//!
//! Try it as it is, as `src/bin/adapter.rs`:
//!     cargo add serde_json && cargo build --release --bin adapter
//!     npx lockstep fuzz --exec target/release/adapter --servers 1
//! Then replace the inside of `Server` with calls of your Raft, and leave out --servers.
//! Standard output carries the answers, so print with `eprintln!`.
use serde_json::{Value, json};
use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind, set_hook, take_hook};
use std::sync::Mutex;

/// Add the offers of docs/reference/adapters.md one by one: snapshots, members, handover, reads, ticks and more.
/// Turn storageFails on once each write and load of your Raft goes through `use_storage`.
/// With pre-votes, turn preVotes on, and stickyLeader if a server that hears its leader rejects them.
/// With writesLater, add stalledDisks. With members, add answersChanges. List any witnesses, as in ["s3"].
fn offers() -> Value {
    json!({
        "seed": true, "longSeries": true, "storageFails": false,
        "preVotes": false, "stickyLeader": false, "witnesses": [],
    })
}

/// The server stops, because its storage has failed.
struct Stopped;

/// A stand-in that works only in a cluster of one.
/// Use no clock, no thread and no random number but from the seed.
struct Server {
    name: String,
    peers: Vec<Value>,
    role: &'static str,
    current_term: u64,
    voted_for: Option<String>,
    log: Vec<Value>,
    commit_index: usize,
    sent: Vec<Value>,
    storage_fails: bool,
}

impl Server {
    /// `disk` is null at a first start. After a crash, keep nothing but the disk.
    fn start(name: &str, servers: &[Value], disk: &Value, _seed: u64) -> Self {
        Server {
            name: name.to_owned(),
            peers: servers.iter().filter(|it| *it != name).cloned().collect(),
            role: "Follower",
            current_term: disk["currentTerm"].as_u64().unwrap_or(0),
            voted_for: disk["votedFor"].as_str().map(str::to_owned),
            log: disk["log"].as_array().cloned().unwrap_or_default(),
            commit_index: 0,
            sent: Vec::new(),
            storage_fails: false,
        }
    }

    /// Comes before each write or load. Give your Raft its own error here, and stop only if it does.
    fn use_storage(&mut self) -> Result<(), Stopped> {
        if std::mem::take(&mut self.storage_fails) {
            return Err(Stopped);
        }
        Ok(())
    }

    fn election_timeout(&mut self) -> Result<(), Stopped> {
        self.use_storage()?;
        self.current_term += 1;
        self.voted_for = Some(self.name.clone());
        self.role = match self.peers.len() {
            0 => "Leader",
            _ => "Candidate",
        };
        let last_term = self.log.last().map_or(json!(0), |it| it["term"].clone());
        // A message may also have a field "wire" with your own encoding. It comes back unchanged.
        for peer in &self.peers {
            self.sent.push(json!({
                "type": "RequestVoteRequest", "from": self.name, "to": peer,
                "term": self.current_term, "lastLogIndex": self.log.len(), "lastLogTerm": last_term,
            }));
        }
        Ok(())
    }

    fn heartbeat_timeout(&mut self) -> Result<(), Stopped> {
        // Let your leader send its heartbeats.
        Ok(())
    }

    fn receive(&mut self, _message: &Value) -> Result<(), Stopped> {
        // Give the message to your Raft.
        Ok(())
    }

    fn propose(&mut self, command: &str) -> Result<(), Stopped> {
        if self.role == "Leader" {
            self.use_storage()?;
            let entry = json!({ "term": self.current_term, "command": command });
            self.log.push(entry);
            self.commit_index = self.log.len();
        }
        Ok(())
    }

    /// The state after a call, what the call sent, and what is durable.
    fn answer(&mut self) -> Value {
        let disk = json!({
            "currentTerm": self.current_term, "votedFor": self.voted_for, "log": self.log,
        });
        let mut state = disk.clone();
        state["role"] = json!(self.role);
        state["commitIndex"] = json!(self.commit_index);
        json!({ "state": state, "sent": std::mem::take(&mut self.sent), "disk": disk })
    }
}

fn handle(servers: &mut HashMap<String, Server>, call: &Value) -> Value {
    let text = |field: &str| call[field].as_str().expect(field);
    let name = text("server");
    if text("do") == "start" {
        let all = call["servers"].as_array().expect("servers");
        let seed = call["seed"].as_u64().unwrap_or(0);
        let mut server = Server::start(name, all, &call["disk"], seed);
        let mut answer = server.answer();
        answer["offers"] = offers();
        servers.insert(name.to_owned(), server);
        return answer;
    }
    let server = servers.get_mut(name).expect("a server that has started");
    let result = match text("do") {
        "timeout" => server.election_timeout(),
        "heartbeat" => server.heartbeat_timeout(),
        "receive" => server.receive(&call["message"]),
        "propose" => server.propose(text("command")),
        "failStorage" => {
            server.storage_fails = true;
            Ok(())
        }
        other => panic!("the adapter does not handle {other} yet"),
    };
    match result {
        Ok(()) => server.answer(),
        Err(Stopped) => json!({ "stopped": true }),
    }
}

static PLACE_OF_PANIC: Mutex<String> = Mutex::new(String::new());

/// With --keep-going, each text and each place gets its own row.
fn describe_panic(panic: &dyn std::any::Any) -> String {
    let formatted = panic.downcast_ref::<String>().map(String::as_str);
    let text = formatted.or(panic.downcast_ref::<&str>().copied());
    let place = PLACE_OF_PANIC.lock().unwrap();
    format!("a panic: {}{place}", text.unwrap_or("without a text"))
}

fn main() -> std::io::Result<()> {
    let print_panic = take_hook();
    set_hook(Box::new(move |panic| {
        if let Some(place) = panic.location() {
            *PLACE_OF_PANIC.lock().unwrap() = format!("\n  at {place}");
        }
        print_panic(panic);
    }));
    let mut servers = HashMap::new();
    for line in std::io::stdin().lines() {
        let call: Value = serde_json::from_str(&line?)?;
        let answer = catch_unwind(AssertUnwindSafe(|| handle(&mut servers, &call)))
            .unwrap_or_else(|panic| json!({ "error": describe_panic(&*panic) }));
        println!("{answer}");
    }
    Ok(())
}
