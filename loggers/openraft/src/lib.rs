//! Puts a test of openraft on a faulty network, and checks its messages with Lockstep.
//! Begin with [`Network`]. The manual is `loggers/rust.md`.

mod calls;
mod messages;
mod network;
mod state_machine;
mod transport;

pub use messages::{NumberedLeader, Supported};
pub use network::{Network, Node};
pub use state_machine::StateMachine;
pub use transport::{Client, Transport};
