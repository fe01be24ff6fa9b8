/** Each place of docs/chaos.md in which a Raft in Rust can have an error. Tokio's tasks are in libraries.long.test.ts. */
import { type ErrorRow, ONLY_STOPS } from "./row.ts";

const PLACES = {
  "the test's own step": "crash()",
  "a thread": "drop(std::thread::spawn(crash).join())",
  "a named thread": `drop(std::thread::Builder::new().name("raft-1".into()).spawn(crash).unwrap().join())`,
  "a reported error": `run.report("the planted bug")`,
  "an exit with 0": "drop(std::thread::spawn(|| std::process::exit(0)).join())",
  "no Raft, and a failed write as a source": `#[derive(Debug)] struct NoRoom(std::io::Error);
        impl std::fmt::Display for NoRoom { fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result { out.write_str("no room") } }
        impl std::error::Error for NoRoom { fn source(&self) -> Option<&(dyn std::error::Error + 'static)> { Some(&self.0) } }
        for _ in run.steps().filter(|it| *it == raft_chaos::Step::Wait) {
            if let Err(error) = run.before_write(1, false) { eprintln!("a write has failed"); run.report_at(1, &NoRoom(error)) }
        }`,
  "a thread with the name of a test": `drop(std::thread::Builder::new().name("raft".into()).spawn(crash).unwrap().join())`,
};

const RUNNERS = {
  "cargo test": ["#[test] fn chaos()", "cargo test --offline --target-dir target"],
  "cargo run": ["fn main()", "cargo run --offline --target-dir target"],
  "strip = true": [
    "#[test] fn chaos()",
    "cargo test --offline --target-dir target --config profile.test.strip=true",
  ],
  "panic = abort": [
    "fn main()",
    'cargo run --offline --target-dir target --config profile.dev.panic="abort"',
  ],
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
  toRow("a thread with the name of a test", "strip = true"),
  toRow("a thread", "panic = abort"),
  { ...toRow("an exit with 0", "cargo test"), says: /ended before the last run/ },
  { ...toRow("no Raft, and a failed write as a source", "cargo run"), says: ONLY_STOPS },
];
