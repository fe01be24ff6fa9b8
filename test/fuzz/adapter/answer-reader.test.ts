import { describe, expect, test } from "vitest";
import { readAnswer } from "../../../src/fuzz/targets/adapter/protocol/answer.ts";
import { AnswerReader } from "../../../src/fuzz/targets/adapter/protocol/answer-reader.ts";
import { Random } from "../../../src/support/random.ts";

const LINES = [
  '{"state":{"term":1,"log":[{"term":1,"command":"a,b"}]},"sent":[],"disk":"}\\",\\\\"}',
  '{ "State": {"term": 2}, "pending_writes": 1, "applied": ["]", "{"] }',
  '{"disk":{"big":12345678901234567890},"coverage":[1,"€"]}',
  '{"disk":{"term":1,"state":2},"state":{"term":1,"sent":3}}',
  '{"disk":1,"disk":2}',
  '{"disk":1,"Disk":2}',
  '{"state":{"term":1,"term":2}}',
  '{"sent":[],"snet":[]}',
  '{"sent":[],}',
  '{"disk":"\\}',
  '{"__proto__":{"error":"x"}}',
  "{}",
  "[]",
];

function outcomeOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    return String(error);
  }
}

describe("the reader of answers", () => {
  test("parses a field once while its text stays the same", () => {
    const reader = new AnswerReader();
    const first = reader.read('{"disk":{"log":[1,2]},"state":{"term":1}}');
    const second = reader.read('{"disk":{"log":[1,2]},"state":{"term":2}}');
    expect(second.disk).toBe(first.disk);
    expect(second.state).toEqual({ term: 2 });
  });

  test("gives the results and errors of a whole parse, also for damaged lines", () => {
    const random = new Random(1);
    const characters = [...'{}[],:"\\ 1a', ""];
    const damaged = (line: string) => {
      const at = random.below(line.length);
      return line.slice(0, at) + random.pick(characters) + line.slice(at + random.below(2));
    };
    const others = Array.from({ length: 3000 }, () => damaged(random.pick(LINES)));
    let errors = 0;
    for (const line of [...LINES, ...others]) {
      const expected = outcomeOf(() => readAnswer(line));
      const reader = new AnswerReader();
      reader.read(random.pick(LINES.slice(0, 3)));
      const actual = outcomeOf(() => reader.read(line));
      expect(actual, line).toEqual(expected);
      if (typeof expected === "string") errors++;
    }
    expect(errors).toBeGreaterThan(300);
    expect(errors).toBeLessThan(2850);
  });
});
