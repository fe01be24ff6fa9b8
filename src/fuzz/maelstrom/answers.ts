/** What an answer of Maelstrom's workload `lin-kv` means, and how a report describes it. */

import { counted } from "../../support/counted.ts";
import type { HistoryOperation, Impossible } from "../history/linearizability.ts";
import type { Body } from "./reading/body.ts";

export const OPERATIONS = ["read", "write", "cas"] as const;
export type OperationType = (typeof OPERATIONS)[number];

type Operation = HistoryOperation["operation"];

/** Maelstrom's definite errors: the operation has not run, and never will. */
const DEFINITE_ERRORS = [1, 10, 11, 12, 14, 20, 21, 22, 30];
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

/** Why Maelstrom would not take this body as the answer to such a request; null if it would. */
export function malformation(type: OperationType, body: Body): string | null {
  if (body.type === "error") return null;
  if (body.type !== `${type}_ok`) return `The answer must be ${type}_ok or error`;
  if (type === "read" && !("value" in body)) return 'The answer needs "value", even if that is 0';
  return null;
}

/** The fields of a success that Maelstrom's schema does not have. */
export function extraFields(body: Body): readonly string[] {
  if (body.type === "error") return [];
  const known = ["type", "msg_id", "in_reply_to", ...(body.type === "read_ok" ? ["value"] : [])];
  return Object.keys(body).filter((name) => !known.includes(name));
}

/** @returns null if the operation may have run, or may still run */
export function answerOf(
  operation: Operation,
  body: Body,
): HistoryOperation["answer"] | "rejected" {
  const { type, code, value } = body;
  if (operation.type === "get") {
    if (type === "error" && code === KEY_DOES_NOT_EXIST) return { status: "done", value: null };
    if (type === "read_ok") return { status: "done", value: textOf(value) };
  } else if (operation.type === "compareAndSet") {
    // The value of an answer is the one before the operation. A write's answer does not show it.
    if (type === "cas_ok") return { status: "done", value: operation.expected };
    // Nodes mix these two codes up. Both say that the key does not have the expected value.
    if (type === "error" && (code === KEY_DOES_NOT_EXIST || code === PRECONDITION_FAILED))
      return { status: "different" };
  } else if (type === "write_ok") return { status: "done" };
  return type === "error" && DEFINITE_ERRORS.includes(code as number) ? "rejected" : null;
}

/** The value that a read returned, as JSON, so that "3" is not 3. Null if the key has no value. */
function textOf(value: unknown): string | null {
  return value === undefined || value === null ? null : JSON.stringify(value).slice(0, 200);
}

/** Explains in Maelstrom's words why no order of the operations gives an answer. */
export function explainAnswer({ failing, values, concurrent, all }: Impossible): string {
  const { client, operation, answer } = failing;
  const read = answer !== null && "value" in answer ? answer.value : null;
  const got = `c${client} sent ${requestText(operation)}, and got ${answerText(failing, read)}`;
  const isWritten = all.some((each) => "value" in each.operation && each.operation.value === read);
  if (operation.type === "get" && read !== null && !isWritten)
    return `${got}. Nobody wrote that value, or its write got a definite error`;
  const held = values.map((value) => value ?? "nothing").join(" or ");
  const others =
    concurrent === 0
      ? ""
      : `, and no order of ${counted(concurrent, "concurrent request")} explains it`;
  return `${got}. After the earlier answers the key held ${held}${others}`;
}

function requestText(operation: Operation): string {
  if (operation.type === "compareAndSet")
    return `a cas from ${operation.expected} to ${operation.value}`;
  return operation.type === "put" ? `a write of ${operation.value}` : "a read";
}

function answerText({ operation, answer }: HistoryOperation, read: string | null): string {
  if (operation.type === "get") return read === null ? "no value" : `read_ok with ${read}`;
  if (operation.type === "put") return "write_ok";
  return answer?.status === "done" ? "cas_ok" : "the error that the key has another value or none";
}
