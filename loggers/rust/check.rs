//! Runs `lockstep check` inside a test.

use crate::chaos::find_lockstep;
use std::io::{self, Write};
use std::path::Path;
use std::process::Command;

/// Checks a trace, or a folder of traces. It panics with the report unless they pass.
/// A pass prints the report too.
/// It runs the file that `LOCKSTEP` names, or else a `lockstep.mjs` in the current folder or above it.
#[track_caller]
pub fn check(path: impl AsRef<Path>) {
    check_allowing(path, &[])
}

/// Like [`check`], but it accepts these assumptions and rules, as `lockstep check --allow` does.
#[track_caller]
pub fn check_allowing(path: impl AsRef<Path>, names: &[&str]) {
    let path = path.as_ref();
    let mut command = Command::new("node");
    command.arg(find_lockstep()).args(["check", "--engine", "compiled"]);
    command.args(names.iter().map(|name| format!("--allow={name}"))).arg("--").arg(path);
    let output = command.output().expect("lockstep check needs Node on the PATH");
    let report = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "lockstep check {}: {}\n{report}", path.display(), output.status);
    // `cargo test` would hide a `print!` of a test that passes.
    let _ = write!(io::stdout(), "lockstep check: {report}");
}
