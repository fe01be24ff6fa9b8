/**
 * A rolling upgrade. The earlier release is this code with the pings, pongs and `server.json` of
 * release 0.1.0; `test/server/released` upgrades the real ones.
 */
import {
  ByteWriter,
  beginFrame,
  endFrame,
  FRAME,
  FrameReader,
} from "../../../../server/codec/index.ts";
import { NO_HISTORY } from "../../../../server/history/history.ts";
import { openHistory } from "../../../../server/storage/history-file.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";

/** Lets the first servers run the earlier release. @returns the task that upgrades them */
export function beginWithEarlierRelease({ world, members }: Operator): Task {
  const earlier = new Set(members.map(({ id }) => id));
  world.network.filter = (bytes, from, to) => {
    if (earlier.has(to.name) && bytes.includes("§members ")) {
      world.fail(
        "CommandsKeepTheirRules",
        `${to.name} is sent members, which its release cannot read`,
      );
    }
    return earlier.has(from.name) || earlier.has(to.name) ? withBarePings(bytes) : bytes;
  };
  return {
    name: "upgrade one server after the other",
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

/** The same frames, but a ping or a pong has only its type, as in the earlier release. */
function withBarePings(bytes: Buffer): Buffer {
  const reader = new FrameReader(bytes.length);
  const writer = new ByteWriter(bytes.length);
  reader.push(bytes);
  for (let body = reader.next(); body !== null; body = reader.next()) {
    const start = beginFrame(writer);
    writer.bytes(body[0] === FRAME.ping || body[0] === FRAME.pong ? body.subarray(0, 1) : body);
    endFrame(writer, start);
  }
  return writer.written();
}
