//! Logs what a Raft does, for `lockstep check`.
//!
//! [`RaftTrace`] logs the calls of handlers, and [`WireTrace`] only messages. [`Faults`] decides what a
//! test's network does to each message. [`check()`] gives the verdict inside the test.
//! [`chaos`] does all of that, and also plans restarts and failing writes.

#[path = "../raft_chaos.rs"]
pub mod chaos;
mod check;
mod faults;
#[path = "../raft_trace.rs"]
mod logger;

// A copy of raft_chaos.rs finds the logger by this name.
use logger as raft_trace;

pub use check::{check, check_allowing};
pub use faults::{Faults, Trip};
pub use logger::*;
