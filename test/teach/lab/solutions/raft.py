"""A solution of the lab. It sends two entries at a time, and its leaders append no empty entry."""

from node import *

DURABLE = ["current_term", "voted_for", "log", "snapshot_index", "snapshot_term", "snapshot_data"]


class Raft(Node):
    def __init__(self, name, servers):
        super().__init__(name, servers)
        self.round = 0
        self.reads = []  # the id of each read that waits, with its round
        self.confirmed = {}  # by peer: the last round that it has answered

    def persist(self):
        self.save({name: getattr(self, name) for name in DURABLE})

    def on_restart(self, disk):
        vars(self).update(disk)
        self.load_snapshot()

    def load_snapshot(self):
        self.commit_index = self.last_applied = self.snapshot_index
        self.machine = self.snapshot_data

    def is_current(self, message):
        if message.term > self.current_term:
            self.current_term, self.voted_for, self.role = message.term, None, "Follower"
            self.persist()
            while self.reads:
                self.refuse_read(self.reads.pop()[0])
        return message.term == self.current_term

    def is_majority(self, count):
        return 2 * count > len(self.peers) + 1

    def on_election_timeout(self):
        self.current_term += 1
        self.role, self.voted_for, self.votes_granted = "Candidate", self.id, set()
        self.persist()
        for peer in self.peers:
            self.send(peer, RequestVoteRequest(self.current_term, self.last_index(), self.term_at(self.last_index())))
        self.count_vote(self.id)

    def on_request_vote(self, sender, request):
        own_end = (self.term_at(self.last_index()), self.last_index())
        is_up_to_date = (request.last_log_term, request.last_log_index) >= own_end
        grants = self.is_current(request) and self.voted_for in (None, sender) and is_up_to_date
        if grants:
            self.voted_for = sender
            self.persist()
            self.reset_election_timer()
        self.send(sender, RequestVoteResponse(self.current_term, grants))

    def on_request_vote_response(self, sender, response):
        if self.is_current(response) and self.role == "Candidate" and response.vote_granted:
            self.count_vote(sender)

    def count_vote(self, voter):
        self.votes_granted.add(voter)
        if self.is_majority(len(self.votes_granted)):
            self.role = "Leader"
            self.next_index = {peer: self.last_index() + 1 for peer in self.peers}
            self.match_index = {peer: 0 for peer in self.peers}
            self.confirmed = {}
            self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self):
        for peer in self.peers:
            self.replicate(peer)
            if self.reads:
                self.send(peer, ConfirmLeadershipRequest(self.current_term, self.round))

    def replicate(self, peer):
        term, previous = self.current_term, self.next_index[peer] - 1
        if previous < self.snapshot_index:
            self.send(peer, InstallSnapshotRequest(term, self.snapshot_index, self.snapshot_term, self.snapshot_data))
        else:
            entries = self.entries_from(previous + 1)[:2]
            self.send(peer, AppendEntriesRequest(term, previous, self.term_at(previous), entries, self.commit_index))

    def on_client_command(self, command):
        if self.role == "Leader":
            self.log.append(Entry(self.current_term, command))
            self.persist()
            self.advance_commit()
            self.on_heartbeat_timeout()

    def follows(self, request):
        if not self.is_current(request):
            return False
        self.role = "Follower"
        self.reset_election_timer()
        return True

    def has(self, index, term):
        return index <= self.snapshot_index or index <= self.last_index() and self.term_at(index) == term

    def answer(self, leader, success, index):
        self.send(leader, AppendEntriesResponse(self.current_term, success, index))

    def on_append_entries(self, sender, request):
        index = request.prev_log_index
        if not self.follows(request) or not self.has(index, request.prev_log_term):
            return self.answer(sender, False, min(index - 1, self.last_index()))
        for entry in request.entries:
            index += 1
            if not self.has(index, entry.term):
                self.truncate_from(index)
                self.log.append(entry)
                self.persist()
        self.commit(min(request.leader_commit, index))
        self.answer(sender, True, index)

    def on_append_entries_response(self, sender, response):
        if not self.is_current(response) or self.role != "Leader":
            return
        before = self.next_index[sender]
        if response.success:
            self.match_index[sender] = max(self.match_index[sender], response.match_index)
            self.next_index[sender] = max(before, response.match_index + 1)
            self.advance_commit()
        else:
            self.next_index[sender] = max(self.match_index[sender], min(before - 1, response.match_index)) + 1
        if before != self.next_index[sender] <= self.last_index():
            self.replicate(sender)

    def advance_commit(self):
        for index in range(self.commit_index + 1, self.last_index() + 1):
            if self.term_at(index) != self.current_term:
                continue
            if self.is_majority(1 + sum(match >= index for match in self.match_index.values())):
                self.commit(index)
        self.serve_reads()

    def commit(self, index):
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            self.apply(self.entry_at(self.last_applied))

    def keep_snapshot(self, index, term, data):
        self.log = self.entries_from(index + 1) if self.has(index, term) else []
        self.snapshot_index, self.snapshot_term, self.snapshot_data = index, term, data
        self.persist()

    def on_snapshot_due(self):
        self.keep_snapshot(self.last_applied, self.term_at(self.last_applied), self.machine)

    def on_install_snapshot(self, sender, request):
        follows = self.follows(request)
        if follows and request.last_included_index > self.commit_index:
            self.keep_snapshot(request.last_included_index, request.last_included_term, request.data)
            self.load_snapshot()
        self.answer(sender, follows, request.last_included_index)

    def on_client_read(self, read_id):
        if self.role != "Leader":
            return self.refuse_read(read_id)
        self.round += 1
        self.reads.append((read_id, self.round))
        for peer in self.peers:
            self.send(peer, ConfirmLeadershipRequest(self.current_term, self.round))

    def on_confirm_leadership(self, sender, request):
        # The rounds of an earlier term must not pass for those of this one.
        answered = request.round if self.is_current(request) else 0
        self.send(sender, ConfirmLeadershipResponse(self.current_term, answered))

    def on_confirm_leadership_response(self, sender, response):
        if self.is_current(response):
            self.confirmed[sender] = max(self.confirmed.get(sender, 0), response.round)
            self.serve_reads()

    def serve_reads(self):
        if self.term_at(self.commit_index) != self.current_term:
            return
        while self.reads and self.is_majority(1 + sum(last >= self.reads[0][1] for last in self.confirmed.values())):
            self.serve_read(self.reads.pop(0)[0])
