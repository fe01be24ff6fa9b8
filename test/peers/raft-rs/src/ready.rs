//! The crate's output, by its asynchronous interface: writes and applies may end in later calls.
use crate::choices::{self, hash};
use crate::store::{Machine, Update};
use crate::{flags, server::Server};
use raft::{GetEntriesContext, SnapshotStatus, prelude::*};
use serde_json::json;

pub enum Write {
    /// With the number of the Ready that it completes, and the messages that waited for it.
    Update(Update, Option<u64>, Vec<Message>),
    /// Not a write, but also work of the disk: entries that the leader wants to send.
    Fetch(GetEntriesContext),
}

pub enum Apply {
    Entries(Vec<Entry>),
    Snapshot(u64),
}

impl Server {
    /// Handles the output until all that is left waits for the simulator.
    pub fn settle(&mut self) {
        let writes_now = !flags::offers("writesLater") || self.choices.has(choices::WRITES_AT_ONCE);
        let applies_now = !flags::offers("appliesLater") || self.choices.has(choices::APPLIES_AT_ONCE);
        while !self.has_stopped {
            if !(self.take_ready() || writes_now && self.finish_write() || applies_now && self.finish_apply()) {
                return self.serve_reads();
            }
        }
    }

    fn take_ready(&mut self) -> bool {
        self.writes.extend(self.node.mut_store().fetches.take().into_iter().map(Write::Fetch));
        if !self.node.has_ready() {
            return false;
        }
        let mut ready = self.node.ready();
        let mut update = Update {
            snapshot: (!ready.snapshot().is_empty()).then(|| ready.snapshot().clone()),
            entries: ready.take_entries(),
            hard: ready.hs().cloned(),
            must_sync: ready.must_sync(),
        };
        self.node.mut_store().log.take(&update);
        if let Some(snapshot) = &update.snapshot {
            // raft uses the members of a snapshot at once, so older entries must not be applied after it.
            self.node.mut_store().machine = Machine::from(snapshot);
        }
        self.clients.confirmed.extend(ready.take_read_states());
        if !ready.committed_entries().is_empty() {
            self.applies.push_back(Apply::Entries(ready.take_committed_entries()));
        }
        let (number, mut now, mut after_write) =
            (ready.number(), ready.take_messages(), ready.take_persisted_messages());
        if self.leads_before_write() && flags::avoids("single-voter-sends-first") {
            after_write.append(&mut now);
        }
        self.node.advance_append_async(ready);
        let has_both = update.snapshot.is_none() && update.hard.is_some() && !update.entries.is_empty();
        if has_both && !self.leads_before_write() && self.choices.has(choices::TWO_WRITES) {
            // The crate's manual stores the entries first, and then the hard state.
            let first = Update {
                entries: std::mem::take(&mut update.entries),
                must_sync: update.must_sync,
                ..Update::default()
            };
            self.writes.push_back(Write::Update(first, None, vec![]));
        }
        if update.is_empty() && self.writes.is_empty() {
            self.node.on_persist_ready(number);
            self.send(after_write);
        } else if !update.is_empty() || !after_write.is_empty() {
            self.writes.push_back(Write::Update(update, Some(number), after_write));
        }
        self.send(now);
        true
    }

    /// A single voter wins at once, and sends entries to its learners. After a crash it can lead that term again.
    pub fn leads_before_write(&self) -> bool {
        self.node.raft.state == raft::StateRole::Leader && self.node.store().disk.hard.term < self.node.raft.term
    }

    pub fn finish_write(&mut self) -> bool {
        match self.writes.pop_front() {
            None => return false,
            // The crate leaves writes to the program, which must stop if one fails.
            Some(Write::Update(..)) if self.node.store().fails.take() => self.has_stopped = true,
            Some(Write::Update(update, number, messages)) => {
                if let Some(snapshot) = &update.snapshot {
                    self.applies.push_back(Apply::Snapshot(snapshot.get_metadata().index));
                }
                self.node.mut_store().write(update);
                if let Some(number) = number {
                    self.node.on_persist_ready(number);
                }
                self.send(messages);
            }
            Some(Write::Fetch(context)) => {
                self.node.mut_store().has_fetched = true;
                self.node.on_entries_fetched(context);
                self.node.mut_store().has_fetched = false;
            }
        }
        true
    }

    pub fn finish_apply(&mut self) -> bool {
        let index = match self.applies.pop_front() {
            None => return false,
            Some(Apply::Snapshot(index)) => index,
            Some(Apply::Entries(entries)) => {
                entries.iter().for_each(|entry| self.apply(entry));
                entries.last().unwrap().index
            }
        };
        if index > self.node.raft.raft_log.applied {
            self.node.advance_apply_to(index);
        }
        true
    }

    fn apply(&mut self, entry: &Entry) {
        if entry.index <= self.node.store().machine.index {
            return; // A snapshot has overtaken it.
        }
        self.output.applied.push(self.show_entry(entry));
        if entry.entry_type != EntryType::EntryNormal {
            self.apply_change(entry);
        }
        let machine = &mut self.node.mut_store().machine;
        (machine.index, machine.term) = (entry.index, entry.term);
        machine.hash = hash(machine.hash.into(), &entry.data) as u32;
        if let Some(id) = self.clients.commands.remove(&entry.data[..]) {
            self.output.answered.push(json!({"id": id, "index": entry.index}));
        }
    }

    fn send(&mut self, messages: Vec<Message>) {
        for message in messages {
            self.output.sent.push(self.show_message(&message));
            if message.msg_type == MessageType::MsgSnapshot {
                // The sender cannot know whether a snapshot arrives, so either report may be wrong.
                let fails = self.choices.by(self.ticks).one_in(4, "snapshot fails");
                self.node
                    .report_snapshot(message.to, if fails { SnapshotStatus::Failure } else { SnapshotStatus::Finish });
            }
        }
    }

    fn serve_reads(&mut self) {
        let applied = self.node.store().machine.index;
        self.clients.confirmed.retain(|read| {
            let id = String::from_utf8_lossy(&read.request_ctx);
            if read.index <= applied && self.clients.reads.remove(&*id) {
                self.output.answered.push(json!({"id": id, "index": applied}));
            }
            read.index > applied
        });
    }
}
