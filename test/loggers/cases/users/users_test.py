import os, tempfile, unittest
from raft_trace import RaftTrace, check


class Election(unittest.TestCase):
    def test_election(self):
        with tempfile.TemporaryDirectory() as folder:
            trace = RaftTrace(f"{folder}/trace.ndjson", ["a", "b", "c"], allow=os.environ["ALLOW"].split())
            trace.call("a", dict(current_term=0, voted_for=None, role="Follower", log=[]))
            role = "Leader" if os.environ["BUG"] else "Candidate"
            trace.call("a", dict(current_term=1, voted_for="a", role=role, log=[]))
            check(folder)
