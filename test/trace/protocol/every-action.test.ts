/** Checks that every table of actions has every action. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { raftRules } from "../../../src/core/index.ts";
import { TraceReplay } from "../../../src/fuzz/replay/replay-trace.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { checkEvent } from "../../../src/trace/event.ts";
import { readTrace } from "../../../src/trace/index.ts";
import {
  ACTION,
  ACTION_WORDS,
  ACTIONS,
  type ActionName,
  EVENT_FIELDS,
  messageToPeer,
} from "../../../src/trace/protocol/index.ts";
import { traceForm } from "../../../src/trace/trace-form.ts";

const examples = join(packageFolder(), "spec", "examples");
const traces = await Promise.all(
  readdirSync(examples)
    .filter((name) => name.endsWith(".ndjson"))
    .map((name) => readTrace(join(examples, name))),
);

/** A worked execution that has the action, up to its first event of it. */
function upTo(action: ActionName) {
  for (const { header, events } of traces) {
    const position = events.findIndex((event) => event.action === action);
    const event = events[position];
    if (event !== undefined) return { header, event, before: events.slice(0, position) };
  }
  throw new RangeError(`spec/examples has no ${action}`);
}

describe.each(ACTIONS)("%s", (action) => {
  const { header, event, before } = upTo(action);

  test("is read, with the fields of its parameters", () => {
    const form = traceForm(header);
    for (const each of before) checkEvent(each, form);
    expect(checkEvent(event, form)).toEqual(event);
    expect(Object.keys(event)).toEqual(expect.arrayContaining(Object.keys(EVENT_FIELDS[action])));
    const type = messageToPeer(action);
    if (type !== null) expect(event.sent?.map((message) => message.type)).toEqual([type]);
  });

  test("changes and sends what the spec says that it may", () => {
    const { writes, sends } = ACTION[action];
    expect(writes).toEqual(expect.arrayContaining(Object.keys(event.changed ?? {})));
    expect(sends).toEqual(expect.arrayContaining((event.sent ?? []).map(({ type }) => type)));
  });

  test("is taken by the core's function of its name", () => {
    const replay = new TraceReplay(header, { rules: raftRules });
    for (const each of [...before, event]) replay.take(each, { file: "example", line: each.seq });
    expect(replay.result()).toMatchObject({ divergence: null });
    expect(replay.result().actions.at(-1)).toBe(action);
  });

  test("has words", () => {
    const { section, sentence, explanation, mark } = ACTION_WORDS[action];
    for (const text of [section, sentence, explanation, mark]) expect(text).not.toBe("");
  });
});

test("Guards in spec/traces/TraceRaft.tla has every action that can be rejected", () => {
  const module = readFileSync(specFile("TraceRaft.tla"), "utf8");
  const guards = /^Guards\(e, s\) ==.*?OTHER/ms.exec(module)?.[0] ?? "";
  const without = ACTIONS.filter((action) => !guards.includes(`e.action = "${action}"`));
  expect(without).toEqual(["Restart"]);
});
