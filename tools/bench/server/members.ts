import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { StoreClient } from "../../../src/server/client/index.ts";
import { DEFAULT_SEGMENT_BYTES } from "../../../src/server/settings/options.ts";
import { foundFolder } from "../../../src/server/storage/found-folder.ts";
import { nodeFiles } from "../../../src/server/storage/node-files.ts";
import { writeStore } from "../../../src/store/store-text.ts";
import type { Pair } from "../../../src/store/values.ts";
import { type Benchmark, figure } from "../benchmark.ts";
import { medianOf } from "../measuring.ts";
import { ClosedLoop } from "./closed-loop.ts";
import { lockstepPeer } from "./cluster/peers.ts";
import { Cluster } from "./cluster/processes.ts";

const CLIENTS = 64;

/** The default size of the state that a new server must fetch. */
const MEGABYTES = 1000;
/** It is made of values of this length. */
const VALUE = "v".repeat(64 * 1024);

const WARMUP_SECONDS = 6;
const SECONDS = 10;

/**
 * One of three servers is killed for good under the load of 64 clients, and one command replaces
 * it. This measures the cost to the clients.
 */
export const membersBenchmark: Benchmark = {
  name: "members",
  summary: "a dead server of three is replaced under load: throughput before and meanwhile",
  isOnRequest: true,
  async measure(bench) {
    const { seconds = SECONDS, megabytes = MEGABYTES, progress, closeAtEnd } = bench;
    const cluster = await Cluster.of(lockstepPeer(), bench);
    const { servers, folder, spare } = cluster;
    // Each server reads its state first.
    const client = closeAtEnd(new StoreClient({ servers, timeoutMilliseconds: 300_000 }));
    const load = closeAtEnd(new ClosedLoop(servers, CLIENTS));
    progress(`${megabytes} MB of state`);
    await found(folder, Object.keys(servers), megabytes);
    cluster.startAll();
    await client.get("1");
    load.start();
    await wait(1000 * WARMUP_SECONDS);
    const before = medianOf(await load.rates(wait(1000 * seconds)));
    const { leader, members } = await client.members();
    const { currentTerm } = await client.status(leader ?? "");
    const dead = members.find(({ id }) => id !== leader)?.id ?? "";
    cluster.signal(dead, "SIGKILL");
    cluster.start(spare);
    const { id, address } = spare;
    const begin = performance.now();
    const onProgress = ({ text }: { readonly text: string }) => progress(text);
    const change = { type: "replace", old: dead, id, address } as const;
    const took = { vote: 0, state: 0 };
    const changing = client.changeMembers(change, { onProgress }).then(async () => {
      took.vote = (performance.now() - begin) / 1000;
      await untilExecuting(id, closeAtEnd(new StoreClient({ servers: { [id]: address } })));
      took.state = (performance.now() - begin) / 1000;
    });
    const meanwhile = medianOf(await load.rates(changing));
    await changing;
    const after = await client.status((await client.members()).leader ?? "");
    return [
      figure("commands while all three run", before, "a second"),
      figure("commands while one is replaced", meanwhile, "a second"),
      figure("of the throughput before", meanwhile / before, "times", { least: 0.8 }),
      figure("elections caused", after.currentTerm - currentTerm, "elections", { most: 0 }),
      figure("until the new server votes", took.vote, "s"),
      figure("until it has the state", took.state, "s"),
    ];
  },
};

/**
 * Makes the folders of the servers as `lockstep restore` does, since that many writes would take long.
 * Each gets its own snapshot file, because a server rejects the file of another one.
 */
async function found(folder: string, servers: readonly string[], megabytes: number): Promise<void> {
  const count = Math.ceil((megabytes * 1e6) / VALUE.length);
  for (const id of servers) {
    await foundFolder({
      files: nodeFiles,
      folder: join(folder, id),
      segmentBytes: DEFAULT_SEGMENT_BYTES,
      own: { clusterId: "bench", id, servers, restoredFrom: "the benchmark" },
      snapshot: { lastIncludedIndex: count, lastIncludedTerm: 1 },
      pieces: writeStore(pairs(count), [], []),
    });
  }
}

/**
 * Waits until a server has executed nearly all that it knows to be committed. The load continues,
 * so it never has all.
 */
async function untilExecuting(id: string, client: StoreClient): Promise<void> {
  for (;;) {
    const { lastApplied, commitIndex } = await client.status(id);
    if (lastApplied > 0 && commitIndex - lastApplied < CLIENTS) return;
    await wait(100);
  }
}

function* pairs(count: number): Generator<Pair> {
  for (let number = 1; number <= count; number++) yield [String(number), VALUE];
}
