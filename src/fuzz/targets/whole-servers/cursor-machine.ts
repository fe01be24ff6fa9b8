/** A state machine whose snapshot comes from a stable cursor, as that of a database does. */
import type { AnyStateMachine, CursorStateMachine } from "../../../server/state-machine.ts";
import type { World } from "./world.ts";

/**
 * The cursor opens as late as it may, at its first piece.
 *
 * @param duration how long the other pieces take, in milliseconds
 */
export function withStableCursor(
  machine: AnyStateMachine,
  world: World,
  duration: () => number,
): CursorStateMachine {
  let open = 0;
  return {
    ...machine,
    snapshotIsCopy: false,
    cursorIsStable: true,
    apply(...given) {
      if (open > 0) world.monitor.count("a command is applied while a cursor is read");
      return machine.apply(...given);
    },
    restore(text) {
      if (open > 0)
        world.fail("MachineIsCalledAsStated", "restore is called beside an open cursor");
      return machine.restore(text);
    },
    async *snapshot() {
      await world.pause(0, 1);
      const pieces = [...(await machine.snapshot())];
      const step = duration() / pieces.length;
      open++;
      try {
        for (const piece of pieces) {
          yield piece;
          if (step > 0) await world.clock.sleep(step);
        }
      } finally {
        open--;
      }
    },
  };
}
