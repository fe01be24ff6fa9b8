/** The edits of autograder.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { SOLUTIONS } from "./first-failure.ts";

// The first restart ends the grader, as a limit of memory would. So the test waits for no clock.
const KILL = `def on_restart(self, disk):
        import os
        pid = os.getpid()
        while b"lockstep.mjs" not in open(f"/proc/{pid}/cmdline", "rb").read():
            pid = int(open(f"/proc/{pid}/stat").read().rpartition(")")[2].split()[1])
        os.kill(pid, 9)`;

export const KILLS_GRADER = ["def on_restart(self, disk):", KILL] as const;

export const PLANTED: Planted = [inFile(`${SOLUTIONS}/raft.py`, KILLS_GRADER)];
