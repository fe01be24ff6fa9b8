/** What the key-value store holds after the commands of the lessons: `x=1`, `open:A`, `A1:x=1`. */
import { type Entry, isOfMembers } from "../../../core/index.ts";
import {
  encodeCommand,
  encodeQuery,
  KeyValueStore,
  type StoreCommand,
} from "../../../store/index.ts";

const PUT = /^(?:([A-Z])(\d+):)?(\w+)=(\w+)$/;
const OPEN = /^open:([A-Z])$/;

/**
 * The contents of Lockstep's key-value store after it has applied some entries.
 *
 * @returns null if a command is not for the store
 */
export function storeAfter(entries: readonly Entry[]): ReadonlyMap<string, string> | null {
  const store = new KeyValueStore();
  const sessions = new Map<string, number>();
  const keys = new Set<string>();
  for (const [offset, { command }] of entries.entries()) {
    // The lessons' commands: `open:A` opens the session A, `A1:x=v` is its first put, and `x=v` is
    // a put without a session.
    const opened = OPEN.exec(command ?? "")?.[1];
    const [, name, number, key, value] = PUT.exec(command ?? "") ?? [];
    let encoded: StoreCommand | null = null;
    if (opened !== undefined) {
      // A session's number is the index of the entry that opens it.
      sessions.set(opened, offset + 1);
      encoded = { type: "register", secret: opened };
    } else if (key !== undefined && value !== undefined) {
      keys.add(key);
      const operation = { type: "put", key, value } as const;
      const session = sessions.get(name ?? "");
      encoded =
        name === undefined || session === undefined
          ? { operation }
          : { session, secret: name, sequence: Number(number), operation };
    } else if (command !== null && !isOfMembers(command)) return null;
    // A no-op or a change of the members is applied as an entry without a command.
    store.apply(offset + 1, encoded === null ? null : encodeCommand(encoded));
  }
  return new Map(
    [...keys].flatMap((key) => {
      const answer = store.query(encodeQuery({ type: "get", key }));
      const value = "value" in answer ? answer.value : null;
      return value === null ? [] : [[key, value] as const];
    }),
  );
}
