/** The body of a message between two nodes, and the type under which a run logs it. */
import {
  findRpc,
  isReplyName,
  joinLastNames,
  listFieldsIn,
  spells,
} from "../../../../trace-check/index.ts";
import { isObject } from "../../../support/unknown.ts";

/** A JSON object. */
export type Body = Readonly<Record<string, unknown>>;
export type Leaves = readonly (readonly [path: string, value: unknown])[];

/** A field that names the type of a message inside a wrapper. */
export const TAG = /^(msg|message|rpc)?(type|kind|tag|method)$/;
const MAX_DEPTH = 6;
export const MAX_NAME_LENGTH = 80;

/** Whether a type is that of a client's request or answer, which a node passes on. */
export const isForClient = (type: string) =>
  /forward|proxy|proxied|client|redirect|^(read|write|cas|error)[\W_]?(ok)?$/i.test(type);

/** The values in nested objects. It does not enter a field that `whole` matches. */
export function flatten(object: object, whole?: RegExp, depth = 1): Leaves {
  return listFieldsIn(object).flatMap(([name, value]): Leaves => {
    if (!isObject(value) || depth >= MAX_DEPTH || whole?.test(joinLastNames(name)))
      return [[name, value]];
    return flatten(value, whole, depth + 1).map(([path, it]) => [`${name}.${path}`, it]);
  });
}

/**
 * Extends a type that stands for several messages, as in `raft/Vote`, `vote/reply` or `ok/vote/reply`.
 *
 * @param request the type of Raft's request that `in_reply_to` names
 */
export function extendType(type: string, body: Body, leaves: Leaves, request?: string): string {
  const paths = leaves.map(([path]) => path);
  const has = (...fields: string[]) => fields.some((field) => spells(field, paths));
  let name = type;
  if (!findRpc(type) && has("term")) {
    // A wrapper, as in {"type":"raft","rpc":{"kind":"vote"}} or {"type":"raft","Vote":{}}.
    const tags = leaves.flatMap(([path, value]) => {
      const isTag = TAG.test(joinLastNames(path)) && typeof value === "string";
      return [...path.split(".").slice(0, -1), ...(isTag ? [value.slice(0, MAX_NAME_LENGTH)] : [])];
    });
    name = [type, ...new Set(tags.filter(findRpc))].join("/");
  }
  const asks = has("prevLogTerm", "lastLogTerm");
  // An answer that is passed on has its client's id, which a request of Raft may have too.
  const followsRequest = request !== undefined && !asks && !isForClient(type);
  if (followsRequest && !findRpc(name)) return `${name}/${request}/reply`;
  if (isReplyName(name)) return name;
  // A body with the fields of both a request and a reply is a reply only if it names a request.
  const isReply = body.in_reply_to
    ? has("success", "voteGranted") || (followsRequest && !has("entries", "lastIncludedIndex"))
    : has("success", "voteGranted") && !asks;
  return isReply ? `${name}/reply` : name;
}
