/**
 * A message must have exactly the fields that the spec declares. The reader of a file checks that,
 * but the simulator gives its events to the spec in memory.
 */
import type { Message } from "../../../../core/index.ts";
import { withArticle } from "../../../../support/counted.ts";
import {
  type Form,
  fileOfModule,
  formOf,
  formsOf,
  MESSAGE,
  MESSAGE_INVARIANT,
  MESSAGES,
} from "../../../../trace/protocol/index.ts";
import type { Violation } from "../../../moves/violation.ts";
import type { StepRecord } from "../step-record.ts";

export const MESSAGE_IS_DECLARED = { property: "MessageIsDeclared" } as const;

const NAMES = new Map(MESSAGES.flatMap(formsOf).map((form) => [form, Object.keys(form)]));

/** The first message of a step that the spec cannot have. Null if there is none. */
export function checkMessageFields({ action, sent }: StepRecord): Violation | null {
  for (const message of sent) {
    const fault = findFault(message);
    if (fault === null) continue;
    const explanation = `${action} sends ${withArticle(String(message.type))}${fault}`;
    return { ...MESSAGE_IS_DECLARED, explanation };
  }
  return null;
}

function findFault(message: Message): string | null {
  if (!Object.hasOwn(MESSAGE, message.type)) return ", which no action of the spec sends";
  const form = formOf(message.type, message);
  for (const name of NAMES.get(form) ?? []) {
    if (Reflect.get(message, name) === undefined)
      return ` without ${name}, which ${locateType(message)} declares`;
  }
  for (const name in message) {
    if (!isKnown(name, form, message) && Reflect.get(message, name) !== undefined)
      return ` with ${name}, which ${locateType(message)} does not declare`;
  }
  return null;
}

/** No trace has the contents of a snapshot. */
function isKnown(name: string, form: Form, { type }: Message): boolean {
  if (name in form || name === "id" || name === "type") return true;
  return type === "InstallSnapshotRequest" && (name === "data" || name === "configuration");
}

function locateType({ type }: Message): string {
  const { name, line } = MESSAGE_INVARIANT[type];
  return `${name} (${fileOfModule(MESSAGE[type].module)}:${line})`;
}
