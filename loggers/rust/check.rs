//! Runs `lockstep check` inside a test.

use std::env;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

const PLACES: [&str; 3] =
    ["lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"];

/// Checks a trace, or a folder of traces. It panics with the report unless the verdict is PASSED.
/// A pass prints its verdict, and what it has assumed.
/// It runs the file that `LOCKSTEP` names, or else a `lockstep.mjs` in the current folder or above it.
#[track_caller]
pub fn check_certified(path: impl AsRef<Path>) {
    run_check(path.as_ref(), &["--require-certificate"])
}

/// Like [`check_certified`], but it also panics if the pass needs a named assumption.
#[track_caller]
pub fn check_without_assumptions(path: impl AsRef<Path>) {
    run_check(path.as_ref(), &["--no-assumptions"])
}

/// Like [`check_certified`], but the verdict UNCERTIFIED is only printed.
#[track_caller]
pub fn check(path: impl AsRef<Path>) {
    run_check(path.as_ref(), &[])
}

#[track_caller]
fn run_check(path: &Path, options: &[&str]) {
    let program =
        find_lockstep().expect("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.");
    let mut command = Command::new("node");
    command.arg(program).args(["check", "--engine", "compiled"]).args(options).arg("--").arg(path);
    let output = command.output().expect("lockstep check needs Node on the PATH");
    let report = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "lockstep check {}: {}\n{report}", path.display(), output.status);
    let is_passed = report.lines().any(|line| line.starts_with("PASSED"));
    let mut is_shown = false;
    let summary = report.lines().filter(|line| {
        // An indented line continues the one before it.
        is_shown = line.starts_with("PASSED") || line.starts_with("assumed") || (is_shown && line.starts_with(' '));
        is_shown
    });
    for text in if is_passed { summary.collect() } else { vec![&*report] } {
        // `cargo test` would hide a `println!` of a test that passes.
        let _ = writeln!(io::stdout(), "lockstep check: {text}");
    }
}

fn find_lockstep() -> Option<PathBuf> {
    if let Some(named) = env::var_os("LOCKSTEP").filter(|named| !named.is_empty()) {
        return Some(named.into());
    }
    env::current_dir()
        .ok()?
        .ancestors()
        .flat_map(|folder| PLACES.map(|place| folder.join(place)))
        .find(|path| path.is_file())
}
