"""Python without a runner. runners.costly.test.ts describes it."""

import os

from raft_trace import RaftTrace, WireTrace

trace = WireTrace(os.open("descriptor.ndjson", os.O_RDWR | os.O_CREAT), ["a"])
trace.restarted("a")
trace.close()

os.chdir("rafttrace")
WireTrace.record(["b"]).restarted("b")
WireTrace.record_as("/own/a name", ["c"]).restarted("c")
# No name leads out of the folder.
RaftTrace.record_as("../calls", ["c"]).close()
