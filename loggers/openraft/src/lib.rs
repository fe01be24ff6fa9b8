//! Puts a test of openraft on a faulty network, and checks its messages with Lockstep.
//! Begin with [`Driver`] for a chaos test, or else with [`Network`]. The manual is `loggers/rust.md`.

mod calls;
mod driver;
mod log_store;
mod messages;
mod network;
mod state_machine;
mod transport;
mod writes;

pub use driver::{Driver, OFFERS};
pub use log_store::{LogReader, LogStore};
pub use messages::{NumberedLeader, Supported};
pub use network::{Network, Node};
pub use state_machine::{SnapshotBuilder, StateMachine};
pub use transport::{Client, Transport};
pub use writes::all_writes;
