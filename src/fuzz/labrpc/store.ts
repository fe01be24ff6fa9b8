/** The state machine above a server's Raft: the store that Maelstrom's clients expect. */
import type { Body } from "../maelstrom/reading/body.ts";

const KEY_DOES_NOT_EXIST = { type: "error", code: 20 };
const PRECONDITION_FAILED = { type: "error", code: 22 };
export const NOT_LEADER = { type: "error", code: 11 };

/** Runs a read, a write or a cas. @returns the answer */
export function execute(store: Map<unknown, unknown>, request: Body): Body {
  const { type, key, value, from, to } = request;
  if (type !== "write" && !store.has(key)) return KEY_DOES_NOT_EXIST;
  if (type === "read") return { type: "read_ok", value: store.get(key) };
  if (type === "cas" && store.get(key) !== from) return PRECONDITION_FAILED;
  store.set(key, type === "cas" ? to : value);
  return { type: `${type}_ok` };
}
