/**
 * A rolling upgrade. The earlier release is this code with the pings, pongs and `server.json` of
 * release 0.1.0; `test/server/released` upgrades the real ones.
 */
import { FRAME } from "../../../../server/codec/index.ts";
import { NO_HISTORY } from "../../../../server/history/history.ts";
import { openHistory } from "../../../../server/storage/history-file.ts";
import { mapFrames } from "../frames.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";

export const UPGRADE = "upgrade one server after the other";

/** Lets the first servers run the earlier release. @returns the task that upgrades them */
export function beginWithEarlierRelease({ world, members }: Operator): Task {
  const earlier = new Set(members.map(({ id }) => id));
  world.elections.isPromised = false;
  world.network.filter = (bytes, from, to) => {
    if (earlier.has(to.name) && bytes.includes("§members ")) {
      world.fail(
        "CommandsKeepTheirRules",
        `${to.name} is sent members, which its release cannot read`,
      );
    }
    return earlier.has(from.name) || earlier.has(to.name) ? mapFrames(bytes, cutPing) : bytes;
  };
  return {
    name: UPGRADE,
    async run(operator) {
      for (const computer of world.shuffled(members)) {
        world.narrate(`${computer.id} is upgraded`);
        await computer.stop();
        await (await openHistory(computer.files, computer.folder)).save(NO_HISTORY);
        earlier.delete(computer.id);
        await computer.start();
        await operator.underFaults(() => world.pause(0, 500));
        // When only one server has the earlier release, and at least two have this one, the operator
        // asks for a change of members. The filter above fails the run if that server is sent it.
        const upgraded = members.length - earlier.size;
        if (earlier.size !== 1 || upgraded === 1) continue;
        await operator.expectService();
        const { id, address } = computer;
        await operator.tryChange({
          type: "move",
          id,
          address: address.replace("127.0.0.1", "localhost"),
        });
      }
    },
  };
}

/** In the earlier release, a ping or a pong has only its type. */
function cutPing(body: Buffer): Buffer {
  return body[0] === FRAME.ping || body[0] === FRAME.pong ? body.subarray(0, 1) : body;
}
