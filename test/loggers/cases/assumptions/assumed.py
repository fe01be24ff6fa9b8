import sys
from raft_trace import check

check("trace.ndjson", **{"no_assumptions" if sys.argv[1] == "reject" else "require_certificate": True})
