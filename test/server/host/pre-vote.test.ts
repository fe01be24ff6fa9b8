/** Servers that ask each other at the same time whether they would win an election. */
import { expect, test } from "vitest";
import { createServer, electionTimeout, type ServerId } from "../../../src/core/index.ts";
import { HeardPeers } from "../../../src/server/host/heard-peers.ts";
import { PreVote } from "../../../src/server/host/pre-vote.ts";
import { HostCounters } from "../../../src/server/monitoring/metrics.ts";

const SERVERS = ["s1", "s2", "s3"];
const ELECTION_MILLISECONDS = 60_000;

/** The remaining servers, and the messages in flight between them. */
class Survivors {
  readonly #under: (() => void)[] = [];
  readonly #all = new Map<ServerId, PreVote>();
  readonly begun: ServerId[] = [];

  constructor(ids: readonly ServerId[]) {
    for (const id of ids) this.#add(id);
  }

  #add(id: ServerId): void {
    const core = createServer({ id, servers: SERVERS });
    const preVote = new PreVote({
      core,
      heard: new HeardPeers(core, ELECTION_MILLISECONDS),
      counters: new HostCounters(),
      electionTimeoutMs: ELECTION_MILLISECONDS,
      firstRound: 0,
      onWinnable: () => {
        electionTimeout(core);
        this.begun.push(id);
      },
    });
    preVote.start({
      send: () => {},
      close: async () => {},
      sendPreVote: (message) => this.#under.push(() => this.#all.get(message.to)?.receive(message)),
    });
    this.#all.set(id, preVote);
  }

  timeOut(id: ServerId): void {
    this.#all.get(id)?.begin();
  }

  askFromOutside(from: ServerId, to: ServerId): void {
    this.#all.get(to)?.wouldVote(from, { lastIndex: 0, lastTerm: 0 });
  }

  deliver(count = Infinity): void {
    for (let left = count; left > 0 && this.#under.length > 0; left--) this.#under.shift()?.();
  }
}

test.each([
  ["s1", "s2"],
  ["s2", "s1"],
])("%s and %s ask at the same time: one of them begins an election", (first, second) => {
  const survivors = new Survivors(["s1", "s2"]);
  survivors.timeOut(first);
  survivors.timeOut(second);
  survivors.deliver();
  expect(survivors.begun).toEqual(["s1"]);
});

test("a server that asks while another waits for votes lets that one win", () => {
  const survivors = new Survivors(["s1", "s2"]);
  survivors.timeOut("s2");
  survivors.deliver();
  survivors.timeOut("s1");
  survivors.deliver();
  expect(survivors.begun).toEqual(["s2"]);
});

test("a granted pre-vote counts only for its own question", () => {
  const survivors = new Survivors(["s1", "s2"]);
  survivors.timeOut("s1");
  survivors.timeOut("s1");
  // Both questions, and the first answer.
  survivors.deliver(3);
  expect(survivors.begun).toEqual([]);
  survivors.deliver();
  expect(survivors.begun).toEqual(["s1"]);
});

test("a deaf server that interrupts each pre-vote only delays the election", () => {
  const survivors = new Survivors(["s2", "s3"]);
  for (let round = 0; round < 4; round++) {
    survivors.timeOut("s2");
    survivors.askFromOutside("s1", "s2");
    survivors.deliver();
  }
  expect(survivors.begun).toEqual(["s2"]);
});
