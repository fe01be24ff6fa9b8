import { withArticle } from "../support/counted.ts";
import { suggestion } from "../support/suggest.ts";
import { FormatError } from "./error.ts";
import { type Form, formOf, formsOf, MESSAGES, type MessageName } from "./protocol/index.ts";
import {
  asObject,
  type Check,
  checkElements,
  checkShape,
  describeValue,
  oneOf,
  type Shape,
  shape,
} from "./shape.ts";
import type { TraceForm } from "./trace-form.ts";
import { checkOf } from "./values.ts";

/** Fields that no message of a trace has, and why. */
const MISPLACED = {
  data: "A snapshot's state is not traced: lastIncludedIndex and lastIncludedTerm name it",
};

/** The shape of each form that a message can have. */
const shapes: ReadonlyMap<Form, Shape<TraceForm>> = new Map(
  MESSAGES.flatMap((type) => formsOf(type).map((form) => [form, shapeOfForm(type, form)])),
);

function shapeOfForm(type: MessageName, form: Form): Shape<TraceForm> {
  const checks = Object.entries(form).map(([name, domain]) => [name, checkOf(name, domain)]);
  // `checkMessage` checks the id and the type itself.
  const fields = { id: () => {}, type: () => {}, ...Object.fromEntries(checks) };
  const others = formsOf(type).filter((each) => each !== form);
  const elsewhere = others.flatMap((other) =>
    Object.keys(other).map((name) => [
      name,
      `Only ${withArticle(type)} with ${fixedFieldsText(other)} has it`,
    ]),
  );
  return shape<TraceForm>(
    others.length === 0 ? withArticle(type) : `${withArticle(type)} with ${fixedFieldsText(form)}`,
    fields,
    Object.keys(fields),
    { ...MISPLACED, ...Object.fromEntries(elsewhere) },
  );
}

/** The fields that distinguish a form from the others of its type, such as `"success":false`. */
function fixedFieldsText(form: Form): string {
  const fixed = Object.entries(form).filter(
    ([, domain]) => domain === "true" || domain === "false",
  );
  return fixed.map(([name, value]) => `"${name}":${value}`).join();
}

/** Checks the messages of an event's `sent`. Each id must match the message's position. */
export const checkSent: Check<TraceForm> = (value, form) => {
  let number = 0;
  checkElements(
    value,
    "the messages sent",
    (message) => {
      number++;
      checkMessage(message, number, form);
    },
    form,
  );
};

function checkMessage(value: unknown, number: number, form: TraceForm): void {
  const message = asObject(value, "a message");
  const shape = shapes.get(formOf(checkType(message.type), message));
  if (shape !== undefined) checkShape(value, shape, form);
  checkFromAndTo(message, form);
  const id = `${form.server}:${form.seq}:${number}`;
  if (message.id !== id) {
    throw new FormatError(
      "id",
      `${describeValue(message.id)} is not this message's id, ${describeValue(id)}`,
      "An id is server:seq:k, for the k-th message, from 1, that the event seq of the server sent",
    );
  }
}

function checkType(type: unknown): MessageName {
  if (type === undefined) {
    throw new FormatError(
      "type",
      "the field is missing from a message",
      `Write one of ${MESSAGES.join(", ")}`,
    );
  }
  try {
    oneOf(type, MESSAGES, "a type of message");
    return type as MessageName;
  } catch (error) {
    throw error instanceof FormatError ? error.inside("type") : error;
  }
}

function checkFromAndTo(message: Readonly<Record<string, unknown>>, form: TraceForm): void {
  const { from, to } = message;
  if (from !== form.server) {
    throw new FormatError(
      "from",
      `${describeValue(from)} is not the server of this event, ${describeValue(form.server)}`,
      "A server sends in its own name; log a message in the event of the server that sends it",
    );
  }
  if (typeof to !== "string" || !form.servers.has(to)) {
    const guess = typeof to === "string" ? suggestion(to, form.servers) : "";
    throw new FormatError(
      "to",
      `${describeValue(to)} is not in the cluster${guess}`,
      `Name one of the header's servers: ${[...form.servers].join(", ")}`,
    );
  }
  if (to === from) {
    throw new FormatError(
      "to",
      "the message is to its own sender",
      "Log no messages of a server to itself: a candidate's vote for itself is part of Timeout, a leader counts itself",
    );
  }
}
