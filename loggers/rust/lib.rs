//! Logs what a Raft does, for `lockstep check`.
//!
//! [`RaftTrace`] logs the calls of handlers, and [`WireTrace`] only messages. [`Faults`] decides what a
//! test's network does to each message. [`check_without_assumptions`] gives the verdict inside the test.

mod check;
mod faults;
#[path = "../raft_trace.rs"]
mod logger;

pub use check::{check, check_certified, check_without_assumptions};
pub use faults::{Faults, Trip};
pub use logger::*;
