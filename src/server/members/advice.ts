import type { ServerId } from "../../core/index.ts";

/** What to do with a server that has lost data. */
export function replaceAdvice(server: ServerId): string {
  return `stop ${server}, start a server with a new name, an empty folder and --join, and run: lockstep client replace ${server} NEW=HOST:PORT`;
}

/** Why a server with data of its own is not added, and what to do. */
export function otherHistoryText(server: ServerId): string {
  return `${server} has another cluster identity: it was started without --join, or belongs to another cluster. Stop it, start it with an empty folder and --join, and ask again`;
}
