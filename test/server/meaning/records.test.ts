import { expect, test } from "vitest";
import { KeyValueMachine, SessionMachine, SettingError } from "../../../src/index.ts";
import { timeOf } from "../../../src/server/host/timestamps.ts";
import { readOpening, writeLimit } from "../../../src/server/meaning/session-limit.ts";
import { readRecord, writeRecord } from "../../../src/server/meaning/wrapper-record.ts";
import { Register } from "../cluster.ts";

const OPENING = '{"type":"register","secret":"s"}';

test.each(["aGk=", "not base64", "", "§time 001 x"])("each record of %j is read back", (sent) => {
  for (const needsSessions of [true, false]) {
    for (const hasBytes of [true, false, null]) {
      const stored = writeRecord(sent, 1700, { needsSessions, hasBytes });
      expect(readRecord(stored)).toEqual({ needsSessions, hasBytes });
      expect(timeOf(stored)).toEqual([sent, 1700]);
    }
  }
});

test.each([
  OPENING,
  `§session ${OPENING} \n`,
  '{"type":"\\u0072egister","secret":"}"}',
  '{"type":"register","secret":"s","maxSessions":1,"endsAllExcess":true}',
])("the leader's limit counts in %j", (opening) => {
  const limit = { maxSessions: 7, endsAllExcess: false };
  expect(readOpening(writeLimit(opening, limit))?.limit).toEqual(limit);
});

test("a value that looks like an opening is none", () => {
  expect(readOpening('{"operation":{"type":"put","key":"type","value":"register"}}')).toBeNull();
});

test.each([
  [true, 2],
  [false, 5],
])("with endsAllExcess %s, a lowered limit leaves %i sessions", (endsAllExcess, left) => {
  const store = new KeyValueMachine();
  for (let index = 1; index <= 5; index++) store.apply(OPENING, index, false);
  store.apply(writeLimit(OPENING, { maxSessions: 2, endsAllExcess }), 6, false);
  expect(JSON.parse([...store.snapshot()].join("")).sessions).toHaveLength(left);
});

test.each([10, { maxSessions: 10 }, { SessionMachine: 0 }])(
  "sessionLimits %j is invalid",
  (value) => {
    const machine = Object.assign(new Register(), { sessionLimits: value as never });
    expect(() => new SessionMachine(machine)).toThrow(SettingError);
  },
);
