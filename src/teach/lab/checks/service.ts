/** Checks a key-value service against a model that executes each committed request once. */

import { isObject } from "../../../fuzz/targets/adapter/protocol/answer.ts";
import { AdapterError } from "../../../fuzz/targets/adapter/protocol/protocol.ts";
import type { AdvisedViolation } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";
import { contrast } from "../../../support/contrast.ts";
import { excerpt } from "../../../support/text.ts";
import { parseRequest, type Reply, type ServiceClients } from "../clients.ts";

type Data = Readonly<Record<string, unknown>>;

export class ServiceChecker {
  readonly #clients: ServiceClients;
  /** By index: the data after that many entries. */
  readonly #data: Data[] = [{}];
  /** By client: the result of each request that has run, from number 1 on. */
  readonly #results = new Map<string, string[]>();
  /** The indexes of the entries whose request had run before. */
  readonly #repeats = new Set<number>();
  /**
   * By client: the latest entry with an earlier request, if it comes after its last new request.
   */
  readonly #lateCopies = new Map<string, { readonly index: number; readonly number: number }>();
  /** By server: its applied index when its data was last compared. */
  readonly #checked: number[] = [];

  constructor(clients: ServiceClients) {
    this.#clients = clients;
  }

  /**
   * Runs the newly committed entries in the model, and compares the server's data and replies with it.
   *
   * @param service that field of the adapter's answer
   * @param commands those of the server's log, by index
   */
  check(
    record: MoveRecord,
    service: unknown,
    commands: readonly (string | undefined)[],
  ): AdvisedViolation | null {
    const { data, replies } = readService(service);
    const { id, state } = record.host;
    while (this.#data.length <= state.commitIndex) this.#execute(commands[this.#data.length]);
    this.#clients.noteMove(record);
    if (replies.length > 0) record.remarks = replies.map(replyText);
    const wrongData = this.#checkData(record, data, commands);
    if (wrongData !== null) return wrongData;
    // A client ignores a reply to a request that it has finished.
    for (const reply of replies.filter((each) => this.#clients.isCurrent(each))) {
      const wrong = this.#checkReply(id, reply);
      if (wrong !== null) return wrong;
      this.#clients.noteReply(record.host, reply);
    }
    return null;
  }

  /** Adds the next entry to the model. An entry without a request, or a repeat, changes no data. */
  #execute(command = ""): void {
    // `#data[i]` is the data after entry i, so every path must push exactly once.
    const index = this.#data.length;
    const data = this.#data.at(-1) ?? {};
    const request = parseRequest(command);
    const results = this.#results.get(request?.client ?? "") ?? [];
    // A client numbers its requests from 1, and each that has run has a result. So `results.length`
    // is its latest request, and a lower number is a late copy.
    if (request === null || request.number <= results.length) {
      if (request !== null) this.#repeats.add(index);
      if (request !== null && request.number < results.length)
        this.#lateCopies.set(request.client, { index, number: request.number });
      this.#data.push(data);
      return;
    }
    const { client, operation, key, value } = request;
    // The result of a request is the value that its key had before.
    const previous = String(data[key] ?? "");
    this.#lateCopies.delete(client);
    this.#results.set(client, [...results, previous]);
    this.#data.push({ ...data, [key]: operation === "append" ? previous + value : value });
  }

  /** Any difference from the model fails. The cases only choose the likely cause, for the advice. */
  #checkData(
    { host, call, received }: MoveRecord,
    data: Data,
    commands: readonly (string | undefined)[],
  ): AdvisedViolation | null {
    const right = this.#data[host.applied] ?? {};
    const key = Object.keys({ ...right, ...data }).find((each) => data[each] !== right[each]);
    const lastChecked = this.#checked[host.serverIndex] ?? 0;
    this.#checked[host.serverIndex] = host.applied;
    if (key === undefined) return null;
    const [has, should] = showBoth(data[key], right[key]);
    const explanation = `after entry ${host.applied}, the key ${excerpt(key)} of ${host.id} is ${has}. It should be ${should}.`;
    // If the server has just loaded a snapshot and applied nothing since, the snapshot is the
    // cause.
    const isLoaded = call?.do === "start" || received?.type === "InstallSnapshotRequest";
    if (isLoaded && host.applied === host.state.snapshotIndex) {
      const advice =
        "{onSnapshot} must return all data, and {onRestore} must put it back (chapter 7b; §7).";
      return { property: "ServiceIsRestored", explanation, advice };
    }
    // The data was right at the last comparison, so only a repeat since then can be the cause.
    const repeat = [...this.#repeats].find((index) => index > lastChecked && index <= host.applied);
    if (repeat === undefined) {
      const advice =
        "Call {execute} in {onApply} and nowhere else, for each request that is new. Each client has its own numbers (chapter 8; §8).";
      return { property: "RequestsRun", explanation, advice };
    }
    return {
      property: "RequestsRunOnce",
      explanation: `${explanation} Entry ${repeat} repeats the request "${commands[repeat]}".`,
      advice:
        "Keep the last number of each client, and do not execute a request up to that number. Do this in {onApply}, and put these sessions into the snapshot (chapter 8; §8).",
    };
  }

  /**
   * A reply must have the result of its request in the model, which has none before the commit. If a
   * late copy of an earlier request has come since, that has probably overwritten the session.
   */
  #checkReply(server: string, reply: Reply): AdvisedViolation | null {
    const { client, number, result } = reply;
    const right = this.#results.get(client)?.[number - 1];
    if (result === right) return null;
    const [replied, due] = showBoth(result, right);
    const did = `${server} replied ${replied} to request ${number} of ${client}`;
    const late = this.#lateCopies.get(client);
    if (right !== undefined && late !== undefined) {
      return {
        property: "ReplyIsRight",
        explanation: `${did}. The result of that request was ${due}. Since then, entry ${late.index} has repeated the earlier request ${late.number}.`,
        advice:
          "In {onApply}, a request with a lower number must neither run nor change the session. A retry gets the result from the session (chapter 8; §8).",
      };
    }
    return right === undefined
      ? {
          property: "ReplyIsCommitted",
          explanation: `${did}, but that request is not committed.`,
          advice:
            "Reply only to a request that {onApply} has got. Another leader may put another request at the same index (chapter 8; §8).",
        }
      : {
          property: "ReplyIsRight",
          explanation: `${did}. The result of that request was ${due}.`,
          advice:
            "Keep the last result of each client in its session, and give it to a retry. Put it into the snapshot too (chapter 8; §8).",
        };
  }
}

const MAX_VALUE_LENGTH = 100;

function writeValue(value: unknown): string {
  return JSON.stringify(value) ?? "missing";
}

function shown(value: unknown): string {
  return excerpt(writeValue(value), MAX_VALUE_LENGTH);
}

function showBoth(one: unknown, other: unknown): readonly string[] {
  const texts = contrast(writeValue(one), writeValue(other), MAX_VALUE_LENGTH);
  return texts.map((text) => excerpt(text, MAX_VALUE_LENGTH));
}

function replyText({ client, number, result }: Reply): string {
  return `replies ${shown(result)} to ${excerpt(client, 20)} ${number}`;
}

/** The skeleton leaves the field out until the service is first used. */
function readService(value: unknown): { data: Data; replies: readonly Reply[] } {
  const service = value ?? {};
  // Any value but an object leaves both undefined, and so leads to the error.
  const [data, replies] = isObject(service) ? [service.data ?? {}, service.replies ?? []] : [];
  const isReply = (each: unknown): each is Reply =>
    isObject(each) && typeof each.client === "string" && Number.isSafeInteger(each.number);
  if (isObject(data) && Array.isArray(replies) && replies.every(isReply)) return { data, replies };
  throw new AdapterError(
    `"service" is ${shown(value)}. Give {"data":{"x":"a1"},"replies":[{"client":"alice","number":1,"result":""}]}.`,
  );
}
