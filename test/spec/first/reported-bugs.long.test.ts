import { expect } from "vitest";
import { thinned } from "../../sample.ts";
import { useEditedClone } from "./edited-clone.ts";
import { REPORTED_BUGS } from "./reported-bugs.ts";

const { answerFirst } = useEditedClone();

// The harm of the first one is the rarest. It needs five servers, and a backlog of old messages.
thinned(Object.entries(REPORTED_BUGS), ([name]) => name.startsWith("willemt/raft 97"), 3)(
  "UNSAFE: %s",
  { timeout: 1_800_000 },
  async (_, edit) => {
    expect((await answerFirst(edit)).answer).toBe("unsafe");
  },
);
