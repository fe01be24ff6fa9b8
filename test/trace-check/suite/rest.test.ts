/** An accepted stop hides no other cause in its trace, and the cut at that stop invents none. */
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { readDocument } from "../../docs/documents.ts";
import type { Line } from "../damage/correct-runs.ts";
import { change, EMPTY, entry, type Point, Script } from "../wire/script.ts";

/** A run of n1 as the leader, with one term for each episode. */
class Run {
  readonly script = new Script();
  #term = 0;
  #last: Point = EMPTY;

  constructor() {
    this.put();
  }

  get lines() {
    return this.script.lines;
  }

  /** n1 is elected, and copies an entry to both followers. */
  put(make: (term: number) => Line = entry): this {
    const term = ++this.#term;
    this.script.elect(1, "23", term, this.#last).copy(1, "23", term, this.#last, [make(term)]);
    this.#last = [this.#last[0] + 1, term];
    return this;
  }

  votesTwice(): this {
    const { script } = this;
    const term = ++this.#term;
    for (const candidate of [1, 3])
      script.agree(script.receive(script.ask(candidate, 2, term, this.#last)));
    return this.put();
  }

  /** n2 restarts without an entry, shows that, and then acknowledges the one behind it. */
  shortenedLog(): this {
    const { script } = this.put();
    const [index, term] = this.#last;
    script.receive(script.append(1, 2, term, this.#last, [entry(term)]));
    const preVote = { term: term + 1, preVote: true, lastLogIndex: index, lastLogTerm: term };
    script.restart(2).send(2, 3, { type: "RequestVoteRequest", ...preVote });
    script.copy(1, "2", term, [index + 1, term], [entry(term)]).commit(1, term, [index + 2, term]);
    script.copy(1, "3", term, this.#last, [entry(term), entry(term)]);
    this.#last = [index + 2, term];
    return this.put();
  }

  /** n1 receives an acknowledgement that no line sends. */
  unloggedSend(): this {
    const sentAt = this.put().lines.length + 2;
    const [index, term] = this.#last;
    this.script.copy(1, "23", term, this.#last, [entry(term)]).lines.splice(sentAt, 1);
    this.#last = [index + 1, term];
    this.script.copy(1, "2", term, this.#last, []);
    return this.put();
  }

  rejectedAfterAck(): this {
    const { script } = this.put();
    script.reject(script.receive(script.restart(2).append(1, 2, this.#term, this.#last)));
    return this.put();
  }

  unlistedServer(): this {
    this.put().script.append(1, 4, this.#term, this.#last);
    return this;
  }

  unmarkedChange(): this {
    return this.put((term) => entry(term, "add voter n3"));
  }
}

/** The causes of a trace that these names leave red. */
async function listOpen(
  trace: { lines: readonly Line[] },
  names: readonly string[],
  by = "expect",
) {
  const options = by === "expect" ? { expect: `* ${names.join()} # known` } : { allow: [...names] };
  const { accepted, rows } = await checkTraces({ lines: [...trace.lines] }, options);
  const causes = rows.flatMap((row) => row.causes.map(({ name, cause }) => cause ?? name));
  const open = causes.filter((it) => ![...names, "allowedRule"].includes(it));
  expect(accepted).toBe(open.length === 0);
  return open;
}

describe.each(["expect", "allow"])("with --%s", (by) => {
  test.each([
    "shortenedLog",
    "unloggedSend",
    "rejectedAfterAck",
    "unlistedServer",
    "unmarkedChange",
  ] as const)("%s before an accepted failure needs its own name", async (name) => {
    const run = new Run()[name]().votesTwice();
    expect(await listOpen(run, ["VoteIsFree"], by)).toEqual([name]);
    expect(await listOpen(run, ["VoteIsFree", name], by)).toEqual([]);
  });

  test.each(["shortenedLog", "rejectedAfterAck", "unlistedServer"] as const)(
    "%s behind three accepted failures needs its own name",
    async (name) => {
      const run = new Run().votesTwice().votesTwice().votesTwice();
      expect(await listOpen(run, ["VoteIsFree"], by)).toEqual([]);
      expect(await listOpen(run[name](), ["VoteIsFree"], by)).toEqual([name]);
    },
  );

  test("an accepted cause of UNCERTIFIED hides no later one", async () => {
    const run = new Run().unloggedSend().shortenedLog();
    expect(await listOpen(run, ["unloggedSend"], by)).toEqual(["shortenedLog"]);
  });
});

test("the check goes on behind 16 stops, and no further", async () => {
  const behind = (stops: number) => {
    const run = new Run();
    for (let count = 0; count < stops; count++) run.votesTwice();
    return listOpen(run.rejectedAfterAck(), ["VoteIsFree"]);
  };
  expect([await behind(16), await behind(17)]).toEqual([["rejectedAfterAck"], []]);
});

test.each(["unlistedServer", "unmarkedChange"] as const)(
  "a configuration behind the failure answers %s",
  async (name) => {
    const run = new Run()[name]().votesTwice();
    run.put((term) => change(term, "123"));
    expect(await listOpen(run, ["VoteIsFree"])).toEqual([]);
  },
);

describe.each([
  [{}, "unsentChange"],
  [{ votersChange: true }, "hiddenChange"],
])("a commit by two of four before a failure, with the header %o", (header, cause) => {
  /** n4 joins. n1 commits entry 3 with n2 alone, and has an entry 4. Then n4 votes twice. */
  function commitsByHalf(): Script {
    const script = new Script("1234", { voters: ["n1", "n2", "n3"], ...header })
      .elect(1, "2", 1)
      .copy(1, "23", 1, EMPTY, [entry(1)])
      .copy(1, "234", 1, EMPTY, [entry(1), change(1, "1234")], 1)
      .copy(1, "2", 1, [2, 1], [entry(1)], 2)
      .commit(1, 1, [3, 1])
      .commit(1, 1, [4, 1], 3);
    script.agree(script.receive(script.ask(2, 4, 2, [3, 1])));
    script.agree(script.receive(script.ask(3, 4, 2, [2, 1])));
    return script;
  }

  test("is red", async () => {
    expect(await listOpen(commitsByHalf(), ["VoteIsFree"])).toEqual([cause]);
  });

  test("is red if only a leader of a later term changes the voters", async () => {
    const script = commitsByHalf().elect(2, "34", 5, [3, 1]);
    script.copy(2, "34", 5, [2, 1], [entry(1), entry(5)]);
    script.append(2, 3, 5, [4, 5], [change(5, "234")], 4);
    expect(await listOpen(script, ["VoteIsFree"])).toEqual([cause]);
  });

  test("is green if a later line shows the change that explains it", async () => {
    const script = commitsByHalf();
    script.append(1, 2, 1, [3, 1], [change(1, "123")], 3);
    expect(await listOpen(script, ["VoteIsFree"])).toEqual([]);
  });
});

test.each(["cutOffSend", "cutOffCall", "cutOffApplied", "unseenEmptyEntry"])(
  "%s before an accepted failure needs its own name",
  async (name) => {
    const text = readDocument(`test/trace-check/assumptions/samples/${name}.ndjson`);
    const lines: Line[] = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    const [{ format, servers }] = lines as [{ format: string; servers: string[] }];
    const [server, to] = servers;
    const vote = { type: "RequestVoteResponse", term: 90, voteGranted: true, to };
    const { state } = lines.findLast((it) => it.server === server) as { state?: object };
    const last = format.endsWith("wire")
      ? { server, sent: vote }
      : { server, sent: [vote], state: { ...state, currentTerm: 90 } };
    const report = await checkTraces({ lines: [...lines, last] }, { expect: "t FAILED # known" });
    expect(report.assumptions?.map((it) => it.name)).toEqual([name]);
  },
);

test.each([
  ["needs no name in its server and term", 2, 1, []],
  ["needs its name in an earlier term", 2, 2, ["unexplainedLine"]],
  ["needs its name in another server", 3, 1, ["unexplainedLine"]],
])("a stop just before the failure %s", async (_, voter, term, expected) => {
  // n2 accepts a request behind an entry that it lacks.
  const script = new Script("1234").elect(1, "23", 1).copy(1, "23", 1, EMPTY, [entry(1)]);
  script.copy(1, "3", 1, [1, 1], [entry(1)]);
  script.agree(script.receive(script.append(1, 2, 1, [2, 1])), { matchIndex: 2 });

  if (term > 1) script.agree(script.receive(script.ask(1, voter, term, [2, 1])));
  script.agree(script.receive(script.ask(4, voter, term)));
  const { rows } = await checkTraces(script, { expect: "t FAILED # known" });
  const stops = rows[0]?.causes.flatMap(({ cause }) => cause ?? []);
  expect([rows[0]?.verdict, stops]).toEqual(["FAILED", expected]);
});

test("a later cause does not move the line of an earlier one", async () => {
  const stopOf = async ({ lines }: Run) => (await checkTraces({ lines })).uncertified[0];
  const alone = await stopOf(new Run().shortenedLog());
  expect(await stopOf(new Run().shortenedLog().unloggedSend())).toMatchObject({
    cause: "shortenedLog",
    line: alone?.line,
  });
});
