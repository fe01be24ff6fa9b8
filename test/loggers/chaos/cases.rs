//! Prints plan.tsv with the answers of the plan in Rust, and then how chaos tests without a Raft end.
#![allow(dead_code)]
mod raft_chaos;
mod raft_trace;

use raft_chaos::{ChaosRun, ChaosTest, Links, Plan, Step};
use std::{collections::BTreeSet, fs, panic, sync::mpsc, thread};

fn main() {
    print_table();
    panic::set_hook(Box::new(|_| {}));
    print_failure(idle);
    print_failure(|_| {});
    print_failure(|run| run.steps().zip(1..).for_each(|(_, number)| drop(run.applied(1, number, None))));
    print_failure(|run| {
        let seed = run.seed;
        let _ = thread::spawn(move || 1 / (2 - seed)).join();
        idle(run)
    });
    for links in [Links::Unordered, Links::Ordered] {
        let mut seen = BTreeSet::new();
        ChaosTest::new(links, [1, 2, 3, 4, 5]).runs(6).test(|run| send(run, &mut seen));
        println!("{links:?} {seen:?}");
    }
}

fn idle(run: ChaosRun<u8>) {
    run.steps().for_each(drop)
}

fn print_failure(play: fn(ChaosRun<u8>)) {
    let result = panic::catch_unwind(|| ChaosTest::new(Links::Unordered, [1, 2, 3, 4, 5]).runs(2).test(play));
    println!("{}", result.unwrap_err().downcast::<String>().unwrap());
}

/// Server 1 writes and then sends to server 2, in each wait.
fn send(run: ChaosRun<u8>, seen: &mut BTreeSet<&str>) {
    let mut last = 0;
    for (number, _) in run.steps().enumerate().filter(|(_, step)| *step == Step::Wait) {
        if run.before_write(1, false).is_err() {
            let is_heard = run.may_send(1, 0, false) || !run.choose_delays(1, 2).is_empty();
            seen.insert(if is_heard { "sentAfterCrash" } else { "crash" });
        }
        for each in run.arrivals(1, 2, number) {
            seen.insert(if std::mem::replace(&mut last, each) < each { "arrives" } else { "outOfOrder" });
        }
        run.applied(1, number as u64, None).unwrap();
    }
}

/// table.ts explains the inputs.
fn print_table() {
    let (mut plan, (sender, log)) = (Plan::default(), mpsc::channel());
    let split = |text: &str| text.split(',').map(String::from).collect::<Vec<_>>();
    for line in fs::read_to_string("plan.tsv").unwrap().lines() {
        let input = line.split('\t').next().unwrap();
        let words: Vec<&str> = input.split(' ').collect();
        if let ["plan", seed, links, offers] = words[..] {
            let sender = sender.clone();
            let note = Box::new(move |text| sender.send(text).unwrap());
            plan = Plan::new(seed.parse().unwrap(), &split("a,b,c,d,e"), links == "ordered", &split(offers), note);
        }
        let first = answer(&mut plan, &words);
        println!("{input}\t{}", log.try_iter().fold(first, |all, text| all + "; " + &text));
    }
}

fn answer(plan: &mut Plan, words: &[&str]) -> String {
    let size = plan.names.len();
    match *words {
        ["waits", count] => {
            let end = plan.now + count.parse::<u32>().unwrap();
            while plan.now < end && plan.next().is_some() {}
            return plan.now.to_string();
        }
        ["delays"] => {
            let all = (0..size * size).map(|link| format!("{:?}", plan.choose_delays(link / size, link % size)));
            return all.collect::<Vec<_>>().join(" ").replace("[]", "-").replace(", ", "+").replace(['[', ']'], "");
        }
        ["writes", kind] => {
            return (0..3 * size).map(|turn| if plan.allows_write(turn / 3, kind == "mayFail") { '1' } else { '0' }).collect()
        }
        ["rejections"] => return (0..2 * size).map(|turn| if plan.allows_rejection(turn / 2) { '1' } else { '0' }).collect(),
        ["sent", server, term, role] => plan.note_sent(server.parse().unwrap(), term.parse().unwrap(), role == "leader"),
        ["applied", index] => plan.note_applied(index.parse().unwrap()),
        _ => {}
    }
    if plan.has_committed { "committed" } else { "ok" }.into()
}
