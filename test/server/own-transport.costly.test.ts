/** Pre-votes through a transport of the user's. */
import { expect, onTestFinished, test } from "vitest";
import type { Message } from "../../src/core/index.ts";
import type { PreVoteMessage, Transport } from "../../src/index.ts";
import { LocalCluster, until } from "./cluster.ts";

type Carry = (message: Message | PreVoteMessage) => void;

async function startCluster(
  makeMethods: (carry: Carry) => Omit<Transport, "close">,
  { patient = [] as string[] } = {},
) {
  const cluster = new LocalCluster(3, { traceFile: null });
  onTestFinished(() => cluster.remove());
  const receivers = new Map<string, Carry>();
  const lost: string[] = [];
  const carry: Carry = (message) => {
    const text = JSON.stringify(message);
    if (!cluster.passes(message.from, message.to)) lost.push(`${message.from} ${message.type}`);
    else setImmediate(() => receivers.get(message.to)?.(JSON.parse(text)));
  };
  for (const id of cluster.names) {
    const openTransport = async (onMessage: Carry) => {
      receivers.set(id, onMessage);
      return { ...makeMethods(carry), async close() {} };
    };
    await cluster.start(id, {
      openTransport,
      ...(patient.includes(id) && { timing: { electionTimeoutMs: 600_000 } }),
    });
  }
  return { cluster, lost };
}

test("with sendPreVote, a server that is cut off begins no election", async () => {
  const { cluster, lost } = await startCluster((send) => ({ send, sendPreVote: send }));
  await cluster.execute("x");
  const { id } = (await cluster.leader()).status();
  cluster.passes = (...ends) => !ends.includes(id);
  await until(() => lost.filter((what) => what === `${id} PreVoteRequest`).length >= 4 || null);
  expect(lost).not.toContain(`${id} RequestVoteRequest`);
  expect((await cluster.execute("y")).status).toBe("executed");
});

test("a server without sendPreVote answers one that has got it first", async () => {
  let started = 0;
  const { cluster } = await startCluster(
    (send) => (started++ === 0 ? { send, sendPreVote: send } : { send }),
    { patient: ["s2", "s3"] },
  );
  expect((await cluster.leader()).status().id).toBe("s1");
});
