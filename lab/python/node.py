"""The state, messages and helpers that your Raft builds on. You need not change this file."""

import json
from dataclasses import dataclass

encode = json.JSONEncoder(default=vars, separators=(",", ":"), check_circular=False).encode
# On the disk an entry has a mark, so that it comes back as an entry, and a dict as a dict.
encode_disk = json.JSONEncoder(default=lambda it: {"$entry": (it.term, it.command)} if isinstance(it, Entry) else vars(it), separators=(",", ":"), check_circular=False).encode
decode_disk = json.JSONDecoder(object_hook=lambda it: Entry(*it["$entry"]) if "$entry" in it else it).decode


@dataclass
class Entry:
    term: int
    command: str | None  # None in an empty entry, the no-op of chapter 6


@dataclass
class RequestVoteRequest:
    term: int
    last_log_index: int
    last_log_term: int


@dataclass
class RequestVoteResponse:
    term: int
    vote_granted: bool


@dataclass
class AppendEntriesRequest:
    term: int
    prev_log_index: int
    prev_log_term: int
    entries: list[Entry]
    leader_commit: int


@dataclass
class AppendEntriesResponse:
    term: int
    success: bool
    # The paper's caller knows which request a response belongs to. Here the response must say it.
    # On success: the last index that the request covered. On rejection: any conflict hint that you
    # like, such as the book's lastLogIndex. A conflict hint may lower the leader's next_index, and
    # never changes its match_index.
    match_index: int = 0


@dataclass
class InstallSnapshotRequest:
    term: int
    last_included_index: int
    last_included_term: int
    data: str


@dataclass
class ConfirmLeadershipRequest:
    """For reads: a leader asks a peer whether it is still in the leader's term."""

    term: int
    round: int  # any number that you like


@dataclass
class ConfirmLeadershipResponse:
    term: int
    round: int  # says which request this answers


class Node:
    def __init__(self, name, servers):
        self.id = name
        self.peers = [each for each in servers if each != name]
        self.role = "Follower"  # or "Candidate", or "Leader"
        self.current_term = 0
        self.voted_for = None
        self.log = []  # the entries after the snapshot; the first entry of all has index 1
        self.commit_index = 0
        self.last_applied = 0
        self.votes_granted = set()  # of a candidate
        self.next_index = {}  # of a leader, by peer
        self.match_index = {}
        self.snapshot_index = 0
        self.snapshot_term = 0
        self.snapshot_data = ""
        self.machine = ""  # the state machine as a string; set it only to load a snapshot
        self.effects = {"sent": [], "applied": [], "watched": [], "disks": []}  # for the adapter
        self.service_host = None  # for the adapter
        self.__saved_state = self.__saved_text = None  # at the last save

    def last_index(self):
        return self.snapshot_index + len(self.log)

    def term_at(self, index):
        """The term of an entry, also of the last one in the snapshot. It is 0 for index 0."""
        return self.snapshot_term if index == self.snapshot_index else self.entry_at(index).term

    def entry_at(self, index):
        return self.log[self._place(index, self.last_index())]

    def entries_from(self, index):
        return self.log[self._place(index, self.last_index() + 1) :]

    def truncate_from(self, index):
        """Removes this entry and all after it."""
        del self.log[self._place(index, self.last_index() + 1) :]

    def send(self, to, message):
        """The message leaves at once, so save first what it promises. It may be lost, repeated or delayed."""
        self.effects["watched"].append(self.__watch(message))
        self.effects["disks"].append(self.effects.get("disk"))
        self.effects["sent"].append({"type": type(message).__name__, "from": self.id, "to": to, **vars(message)})

    def reset_election_timer(self):
        self.effects["timerReset"] = True

    def apply(self, entry):
        """Gives an entry to the state machine. You raise last_applied."""
        self.effects["applied"].append(entry)
        self.service_host.apply(entry.command or "")

    def save(self, disk):
        """Replaces what the disk holds with a dict. Its values may be JSON values and entries. You need it
        from the stage restarts on."""
        text = self.effects["disk"] = encode_disk(disk)
        early = [at for at, was_early in enumerate(self.effects["watched"]) if was_early()]
        if early and text != self.__saved_text:
            self.effects["sentBeforeSave"] = early
        self.__saved_state, self.__saved_text = self.__durable_state(), text

    def serve_read(self, read_id):
        """Answers a read, from the state machine as it is at the end of this handler."""
        self.effects.setdefault("answered", []).append({"id": read_id})

    def refuse_read(self, read_id):
        """Rejects a read, so that the client asks another server."""
        self.effects.setdefault("answered", []).append({"id": read_id, "refused": True})

    def on_client_read(self, read_id):
        """Lets a Raft without reads run."""

    def _end_start(self):
        """For the adapter: the state after a start counts as saved."""
        self.__saved_state = self.__durable_state()

    def __durable_state(self):
        """It changes whenever the term, the vote or the log does."""
        return self.current_term, self.voted_for, self.last_index(), self.log[-1].term if self.log else self.snapshot_term

    def __watch(self, message):
        """Gives a function that says, at a later save, whether the disk lacked what the message promised."""
        index = message.match_index if getattr(message, "success", False) else None
        was_saved = self.__durable_state() == self.__saved_state
        vote, term = (self.current_term, self.voted_for), self.__term_if_known(index)
        return lambda: not was_saved or vote != (self.current_term, self.voted_for) or self.__term_if_known(index) not in (None, term)

    def __term_if_known(self, index):
        return self.term_at(index) if isinstance(index, int) and self.snapshot_index <= index <= self.last_index() else None

    def _place(self, index, last):
        if not self.snapshot_index < index <= last:
            raise IndexError(f"no entry {index}: snapshot_index is {self.snapshot_index}, last_index() is {self.last_index()}")
        return index - self.snapshot_index - 1
