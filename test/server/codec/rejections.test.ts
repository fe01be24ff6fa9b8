/** Released servers send these very texts, and no code. So they are written out here. */
import { expect, test } from "vitest";
import { decodeRejection } from "../../../src/server/codec/client.ts";

test.each([
  ["the server is stopping", "stopping"],
  ["the state machine's store is full: it takes 9 bytes", "storeIsFull"],
  [
    "the state machine's object is not a SessionMachine: wrap it in one on all servers. If it hides one, name that in its snapshotWrappers",
    "noSessions",
  ],
  ["no part was read for 60 s: begin the backup again", "idleBackup"],
  ["the state machine's query threw an error", "final"],
  ["the command is longer than 10 characters", "final"],
  ["the answer is too long to be sent", "final"],
  ["no backup has begun", "final"],
  ["a snapshot is being written: try again", undefined],
])("the reason %j has the code %s", (reason, code) => {
  expect(decodeRejection(reason)).toBe(code);
});
