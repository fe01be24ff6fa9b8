from raft_trace import check

check("trace.ndjson")
