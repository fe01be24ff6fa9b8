"""Python without a runner. runners.costly.test.ts describes it."""

import os

from raft_trace import WireTrace

trace = WireTrace(os.open("descriptor.ndjson", os.O_RDWR | os.O_CREAT), ["a"])
trace.restarted("a")
trace.close()

os.chdir("rafttrace")
WireTrace.record(["b"]).restarted("b")
