//! Chaos tests of small_raft.rs, for `rustc --test`. Those in `planted` must be red.
#![allow(dead_code)]
#[path = "../raft_chaos.rs"]
mod raft_chaos;
#[path = "../raft_trace.rs"]
mod raft_trace;
mod small_raft;

use raft_chaos::{ChaosRun, ChaosTest, Links, Step};
use raft_trace::{Content, Message};
use small_raft::{Disk, Server};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::{env, thread};

type Run = ChaosRun<&'static str>;

fn prepare(links: Links) -> ChaosTest<&'static str> {
    ChaosTest::new(links, ["n1", "n2", "n3", "n4", "n5"]).offers(&["inspect"])
}

#[derive(Clone, Copy, PartialEq)]
enum Variant {
    Correct,
    /// It asks `may_send` and `may_reject`, ignores the result of `sent`, and goes on after a failed write.
    AsksFirst,
    AnswersEarly,
}

/// One incarnation, with its state machine and its clients.
struct Host {
    server: Server,
    applied: u64,
    state: Vec<String>,
    waiting: BTreeSet<String>,
}

struct Cluster {
    run: Run,
    variant: Variant,
    hosts: BTreeMap<&'static str, Host>,
    disks: BTreeMap<&'static str, Disk>,
    due: VecDeque<Message>,
}

impl Cluster {
    fn take(&mut self, step: Step<&'static str>, number: u64) {
        let (run, variant) = (self.run.clone(), self.variant);
        match step {
            Step::Start(name) => {
                let before_write = Box::new(move || run.before_write(name, variant == Variant::AsksFirst));
                let disk = self.disks.remove(name).unwrap_or_default();
                let server = Server::new(name, &self.run.servers, disk, number, before_write);
                self.hosts.insert(name, Host { server, applied: 0, state: vec![], waiting: BTreeSet::new() });
            }
            Step::Stop(name) => drop(self.disks.insert(name, self.hosts.remove(name).unwrap().server.disk)),
            Step::Propose(name, command) => self.act(name, |host| {
                host.waiting.insert(command.clone());
                match host.server.propose(Some(command.clone()))? {
                    false => run.refused(&command),
                    true if variant == Variant::AnswersEarly => run.answered(&command),
                    true => {}
                }
                Ok(())
            }),
            Step::Inspect(name, id) => run.answered_with(&id, &self.hosts[name].state),
            _ => run.servers.iter().for_each(|name| self.act(name, |host| host.server.tick())),
        }
        while let Some(message) = self.due.pop_front() {
            self.run.trace.received(&message.to, &message).unwrap();
            self.act(&message.to.clone(), |host| host.server.handle(message));
        }
    }

    /// Lets a server act if it runs. Then it applies what is committed, and its messages leave.
    fn act(&mut self, name: &str, action: impl FnOnce(&mut Host) -> std::io::Result<()>) {
        let Some(host) = self.hosts.get_mut(name) else { return };
        if let (Err(error), false) = (action(host), self.variant == Variant::AsksFirst) {
            self.run.report(error);
        }
        for index in std::mem::replace(&mut host.applied, host.server.commit)..host.server.commit {
            let command = host.server.disk.log[index as usize].command.clone();
            self.run.applied(name, index + 1, command.as_deref()).unwrap();
            command.iter().filter(|it| host.waiting.remove(*it)).for_each(|it| self.run.answered(it));
            host.state.extend(command);
        }
        for message in std::mem::take(&mut host.server.outbox) {
            if self.log_sent(&message) {
                self.due.extend(self.run.arrivals(name, &message.to, message.clone()));
            }
        }
    }

    fn log_sent(&self, message @ Message { from, term, content, .. }: &Message) -> bool {
        if self.variant != Variant::AsksFirst {
            return self.run.trace.sent(from, message).unwrap();
        }
        let is_rejection = matches!(content, Content::AppendEntriesResponse { success: false, .. });
        let is_append = matches!(content, Content::AppendEntriesRequest { .. });
        let may_leave = self.run.may_send(from, *term, is_append) && (!is_rejection || self.run.may_reject(from));
        may_leave && self.run.trace.sent(from, message).is_ok()
    }
}

fn play(run: Run, variant: Variant) {
    let (hosts, disks, due) = Default::default();
    let mut cluster = Cluster { run: run.clone(), variant, hosts, disks, due };
    run.steps().zip(1..).for_each(|(step, number)| cluster.take(step, number));
}

#[test]
fn unordered() {
    prepare(Links::Unordered).test(|run| play(run, Variant::Correct))
}

#[test]
fn ordered() {
    prepare(Links::Ordered).header(|header| header.first_index(1)).test(|run| play(run, Variant::Correct))
}

#[test]
fn asks_first() {
    prepare(Links::Unordered).test(|run| play(run, Variant::AsksFirst))
}

/// Each run waits for the others of its round, so this blocks unless they play at once.
#[test]
fn together() {
    let barrier = std::sync::Barrier::new(3);
    prepare(Links::Unordered).together(3).test(|run| {
        barrier.wait();
        play(run, Variant::Correct)
    })
}

/// The panic of another test in the same process is not an error of the Raft.
mod neighbours {
    use super::*;
    static MEETING: std::sync::Barrier = std::sync::Barrier::new(2);

    #[test]
    fn chaos() {
        prepare(Links::Unordered).test(|run| {
            if run.seed == 1 {
                (MEETING.wait(), MEETING.wait());
            }
            play(run, Variant::Correct)
        })
    }

    #[test]
    fn panics() {
        MEETING.wait();
        assert!(std::panic::catch_unwind(|| panic!("as expected")).is_err());
        MEETING.wait();
    }
}

#[test]
fn answers_early() {
    prepare(Links::Unordered).test(|run| play(run, Variant::AnswersEarly))
}

#[test]
fn echo() {
    prepare(Links::Unordered).test(|run| {
        run.note("n1", run.voters.join(","));
        run.trace.stored("n2", &[raft_trace::Stored::Term(5)]).unwrap();
        run.unknown("c1");
        run.report_at("n2", &std::io::Error::other("the planted bug"));
    })
}

#[test]
fn wrong_option() {
    prepare(Links::Unordered).offers(&["tea"]).test(|_| {})
}

#[test]
fn blocks() {
    prepare(Links::Unordered).test(|run| run.steps().for_each(|_| loop { thread::park() }))
}

/// A server in its own process, which the test starts by this name. It campaigns once, and waits to be killed.
#[test]
fn process() {
    let (run, name) = ChaosRun::join(&env::var("ADDRESS").unwrap()).unwrap();
    let content = Content::RequestVoteRequest { last_log_index: 0, last_log_term: 0 };
    let (to, term) = (run.servers.iter().find(|peer| **peer != name).unwrap().clone(), env::var("TERM").unwrap());
    run.trace.sent(&name, &Message { from: name.clone(), to, term: term.parse().unwrap(), content }).unwrap();
    if env::var("PANICS").is_ok() {
        let _ = thread::spawn(|| panic!("planted crash")).join();
    }
    eprintln!("ready");
    std::io::stdin().lines().for_each(drop);
}

fn play_with_processes(run: Run, variables: &[(&str, &str)]) {
    let mut children: BTreeMap<&str, Child> = BTreeMap::new();
    for (step, number) in run.steps().zip(1..) {
        if let Step::Start(name) = step {
            let mut command = Command::new(env::current_exe().unwrap());
            command.args(["--exact", "--nocapture", "process"]).envs(variables.iter().copied());
            command.env("ADDRESS", run.address(name)).env("TERM", format!("{number}"));
            let mut child = command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
            BufReader::new(child.stderr.as_mut().unwrap()).lines().find(|line| line.as_ref().unwrap() == "ready");
            children.insert(name, child);
        } else if let Step::Stop(name) = step {
            let mut child = children.remove(name).unwrap();
            child.kill().and_then(|()| child.wait()).unwrap();
        }
    }
}

#[test]
fn processes() {
    prepare(Links::Unordered).test(|run| play_with_processes(run, &[]))
}

mod planted {
    use super::*;

    fn crash() {
        panic!("planted crash")
    }

    #[test]
    fn caught_in_play() {
        prepare(Links::Unordered).test(|run| {
            drop(std::panic::catch_unwind(crash));
            play(run, Variant::Correct)
        })
    }

    #[test]
    fn in_thread_of_several_runs() {
        prepare(Links::Unordered).runs(2).together(2).test(|run| {
            drop(thread::spawn(crash).join());
            play(run, Variant::Correct)
        })
    }

    #[test]
    fn in_process() {
        prepare(Links::Unordered).test(|run| play_with_processes(run, &[("PANICS", "1")]))
    }

    #[test]
    fn reported_after_its_run() {
        let mut earlier: Option<Run> = None;
        prepare(Links::Unordered).test(|run| {
            earlier.replace(run.clone()).inspect(|earlier| earlier.report("planted crash"));
            play(run, Variant::Correct)
        })
    }
}
