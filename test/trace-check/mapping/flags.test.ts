import { expect, test } from "vitest";
import type { Line } from "../damage/correct-runs.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { check } from "./outcome.ts";

const script = new Script()
  .elect(1, "2", 1)
  .copy(1, "2", 1, EMPTY, [entry(1)])
  .copy(1, "2", 1, [1, 1], [], 1);
script.receive(
  script.agree(script.receive(script.append(1, 3, 1, [1, 1], [entry(1)], 1)), { success: false }),
);

const wrap =
  (append: string, suffix: string) =>
  ({ type, id, from, to, success, ...others }: Line) => {
    const name = type
      .replace(/Request$/, "")
      .replace("Response", suffix)
      .replace("AppendEntries", append);
    return { type: "raft", id, from, to, [name]: { ...others, accepted: success } };
  };
const addCount = ({ success, ...others }: Line) =>
  success === undefined ? others : { ...others, rejected: !success, matched_count: 0 };

test.each([
  ["in syncOk", wrap("sync", "Ok")],
  ["in syncResponse", wrap("sync", "Response")],
  ["in AppendEntriesAck", wrap("AppendEntries", "Ack")],
  ["beside matched_count", addCount],
])("a correct trace whose flag is %s keeps its exit code 0", async (_, convert) => {
  const lines = script.lines.map(({ sent, received, ...others }) => ({
    ...others,
    sent: sent && convert(sent),
    received: received && convert(received),
  }));
  const { verdict, proposal } = await check(lines);
  expect(verdict).toBe("uncertified");
  expect((await check(lines, proposal)).verdict).toBe("certified");
});
