import { describe, expect, test } from "vitest";
import { replayEvents } from "../../../src/teach/explorer/model/replay.ts";
import { newSession } from "../../../src/teach/explorer/model/session.ts";
import type { Sources } from "../../../src/teach/explorer/model/sources.ts";
import { parseTrace } from "../../../src/trace/reader.ts";
import { readSources } from "../../../tools/build/page.ts";

const sources: Sources = readSources();

describe("TLC’s counterexample without each rule, taken by the spec and the code of the page", () => {
  const rules = sources.rules.filter(({ name }) => `Forget${name}` in sources.counterexamples);

  test.each(rules.map((rule) => [rule.name, rule] as const))("%s", (name, rule) => {
    const text = sources.counterexamples[`Forget${name}`] ?? "";
    const { header, events } = parseTrace(text, name);
    const session = replayEvents(newSession(header.servers.length), events, name);
    if (typeof session === "string") throw new Error(session);
    const { path } = session;
    expect(path.divergesAt).toBeNull();
    expect([...path.violatedAt(path.length - 1).keys()]).toContain(rule.lost);
  });
});
