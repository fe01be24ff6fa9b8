/** A healthy cluster that is only slow. Its clients must get their answers. */

import { encodeCommand } from "../../../store/index.ts";
import { errorText } from "../../../support/unknown.ts";
import { StoreClient } from "../../client/index.ts";
import { addressesOf } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";
import { giveCursor } from "./two-cursors.ts";

/** So many callers keep the servers three seconds behind. A client's attempt has two. */
const CALLERS = 20;
const APPLY_MILLISECONDS = 150;

/** Enough for a session and a command, and for a change of the leader between them. */
const CALL_MILLISECONDS = 30_000;

/** Each of its pieces comes within the time limit of the operator's backup, but not all of them. */
const CURSOR_MILLISECONDS = 5000;

export const STEADY_BACKLOG: Task = {
  name: "keep the state machines some seconds behind",
  async run(operator) {
    const { world, members } = operator;
    const load = { isOver: false };
    for (const computer of members) {
      computer.holdCall = (method) =>
        method === "apply" && !load.isOver ? world.clock.sleep(APPLY_MILLISECONDS) : null;
    }
    const callers = Array.from({ length: CALLERS }, () => keepOneWaiting(operator, load));
    await world.pause(1000, 4000);

    const servers = addressesOf(members);
    const client = new StoreClient({ servers, timeoutMilliseconds: CALL_MILLISECONDS });
    const key = `behind-${world.timeline.length}`;
    await demandAnswer(operator, `put ${key}`, () => client.put(key, key));
    operator.clients.acknowledged.push(key);
    if ((await demandAnswer(operator, `get ${key}`, () => client.get(key))) !== key)
      world.fail("Linearizable", `a read behind a backlog misses "${key}"`);
    client.close();

    load.isOver = true;
    await Promise.all(callers);
  },
};

export const LONG_CURSOR: Task = {
  name: "take a backup from a cursor that outlasts its time limit",
  async run(operator) {
    const { world, members } = operator;
    const before = members.map(({ cursorMilliseconds }) => cursorMilliseconds);
    for (const computer of members) await giveCursor(operator, computer);

    for (const computer of members) computer.cursorMilliseconds = CURSOR_MILLISECONDS;
    world.countFault("a cursor takes longer than the time limit of its backup");
    if ((await operator.backup()) === false)
      world.fail("SlowCallsAreAnswered", "a backup fails, although its cursor gives pieces");

    for (const [position, computer] of members.entries()) {
      await computer.stop();
      computer.cursorMilliseconds = before[position] ?? null;
      await computer.start();
    }
  },
};

async function keepOneWaiting(operator: Operator, load: { readonly isOver: boolean }) {
  const { world, members } = operator;
  const command = encodeCommand({ operation: { type: "delete", key: "load" } });
  while (!load.isOver) {
    const leader = members.find(({ server }) => server?.status().role === "Leader");
    const { process = null, server = null } = leader ?? {};
    if (process !== null && server !== null)
      await world.clock.call(process, () => server.execute(command));
    await world.clock.sleep(10);
  }
}

async function demandAnswer<Value>({ world }: Operator, what: string, call: () => Promise<Value>) {
  world.narrate(`client ${what}`);
  const begunAt = world.clock.now;
  try {
    const answer = await call();
    if (world.clock.now - begunAt > CALLERS * APPLY_MILLISECONDS * 0.8)
      world.countFault("an answer waits for seconds behind a backlog");
    return answer;
  } catch (error) {
    const reason = errorText(error);
    world.fail("SlowCallsAreAnswered", `no server has failed, but client ${what} does: ${reason}`);
    return null;
  }
}
