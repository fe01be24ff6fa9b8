/** A state machine whose snapshot comes from a stable cursor, as that of a database does. */
import type { AnyStateMachine, CursorStateMachine } from "../state-machine.ts";
import type { World } from "./world.ts";

/** A second cursor is reported after this time. So the loss that it causes can show first. */
const HARM_MILLISECONDS = 3000;

/**
 * The cursor opens as late as it may, at its first piece. All cursors share one connection, which
 * acts like that of SQLite: it keeps its view while any of them is open.
 *
 * @param duration how long the other pieces take, in milliseconds
 */
export function withStableCursor(
  machine: AnyStateMachine,
  world: World,
  duration: () => number,
): CursorStateMachine {
  let open = 0;
  let view: readonly string[] = [];
  const failForSecondCursor = () =>
    world.fail("MachineIsCalledAsStated", "snapshot was called beside an open cursor");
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
      await world.pause(0, 1, world.stream("cursors"));
      const latest = [...(await machine.snapshot())];
      if (open++ === 0) view = latest;
      else world.clock.after(HARM_MILLISECONDS, failForSecondCursor);
      const pieces = view;
      const step = duration() / pieces.length;
      try {
        for (const piece of pieces) {
          world.cursorPieceAt = world.clock.now;
          yield piece;
          if (step > 0) await world.clock.sleep(step);
        }
      } finally {
        open--;
      }
    },
  };
}
