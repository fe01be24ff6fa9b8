"""Your Raft. node.py has its state and helpers. The sections are those of "In Search of an
Understandable Consensus Algorithm (Extended Version)". Figure 2, "All Servers", applies to
every message. What you print appears beside the moves of a failure.
"""

from node import (
    AppendEntriesRequest,
    AppendEntriesResponse,
    ConfirmLeadershipRequest,
    ConfirmLeadershipResponse,
    Entry,
    InstallSnapshotRequest,
    Node,
    RequestVoteRequest,
    RequestVoteResponse,
)


class Raft(Node):
    def on_election_timeout(self):
        """§5.2; Figure 2, "Candidates". The election timer has elapsed. A leader never gets this call."""

    def on_request_vote(self, sender: str, request: RequestVoteRequest):
        """§5.2 and §5.4.1; Figure 2, "RequestVote RPC"."""

    def on_request_vote_response(self, sender: str, response: RequestVoteResponse):
        """§5.2; Figure 2, "Candidates". The response may be from an earlier election."""

    def on_heartbeat_timeout(self):
        """§5.2 and §5.3; Figure 2, "Leaders". Only a leader gets this call. Send each peer what it
        lacks, because earlier messages may be lost."""

    def on_append_entries(self, sender: str, request: AppendEntriesRequest):
        """§5.2 and §5.3; Figure 2, "AppendEntries RPC"."""

    def on_append_entries_response(self, sender: str, response: AppendEntriesResponse):
        """§5.3 and §5.4.2; Figure 2, "Leaders"."""

    def on_client_command(self, command: str):
        """§5.3. Any server may get this call. Only a leader accepts the command."""

    def on_restart(self, disk: dict):
        """Figure 2, "Persistent state". This server is new, and gets what it last gave to save."""

    def on_snapshot_due(self):
        """§7. Keep machine as snapshot_data, and drop the entries up to last_applied."""

    def on_install_snapshot(self, sender: str, request: InstallSnapshotRequest):
        """§7; Figure 13. The snapshot comes in one piece. Answer with an AppendEntriesResponse."""

    def on_client_read(self, read_id: str):
        """§8. Any server may get this call, also twice with one id. Call serve_read or
        refuse_read, now or in a later handler."""

    def on_confirm_leadership(self, sender: str, request: ConfirmLeadershipRequest):
        """§8. The paper confirms a leader with heartbeats. Here that has messages of its own."""

    def on_confirm_leadership_response(self, sender: str, response: ConfirmLeadershipResponse):
        """§8. The response may be older than the reads that wait."""
