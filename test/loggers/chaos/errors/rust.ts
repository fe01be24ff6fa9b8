/** Each place of docs/chaos.md in which a Raft in Rust can have an error. Tokio's tasks are in libraries.long.test.ts. */
import type { ErrorRow } from "./row.ts";

const PLACES = {
  "the test's own step": "crash()",
  "a thread": "drop(std::thread::spawn(crash).join())",
  "a named thread": `drop(std::thread::Builder::new().name("raft-1".into()).spawn(crash).unwrap().join())`,
  "a reported error": `run.report("the planted bug")`,
};

const RUNNERS = {
  "cargo test": ["#[test] fn chaos()", "cargo test --offline --target-dir target"],
  "cargo run": ["fn main()", "cargo run --offline --target-dir target"],
} as const;

const MANIFEST = `[package]
name = "it"
edition = "2024"
rust-version = "1.100"
version = "0.0.0"

[[bin]]
name = "it"
path = "it.rs"
`;

function toRow(place: keyof typeof PLACES, runner: keyof typeof RUNNERS): ErrorRow {
  const [opening, command] = RUNNERS[runner];
  const source = `#![allow(dead_code)]
mod raft_chaos;
mod raft_trace;

fn crash() { panic!("the planted bug") }

${opening} {
    raft_chaos::ChaosTest::new(raft_chaos::Links::Unordered, [1, 2, 3, 4, 5]).test(|run| {
        ${PLACES[place]};
        run.steps().for_each(drop)
    })
}`;
  const files = { "Cargo.toml": MANIFEST, "it.rs": source };
  return { name: `Rust, ${runner}: ${place}`, needs: ["cargo"], files, commands: [command] };
}

export const RUST: readonly ErrorRow[] = [
  toRow("the test's own step", "cargo test"),
  toRow("a thread", "cargo test"),
  toRow("a named thread", "cargo test"),
  toRow("a reported error", "cargo test"),
  toRow("a thread", "cargo run"),
];
