/** Messages by the forms that the spec gives them. */
import { MESSAGE, MESSAGES, type MessageName } from "./generated.ts";
import type { Domain, Domains } from "./values.ts";

/** The fields of one form of a message, with the type of each. */
export type FieldsOf<Form> = Form extends unknown
  ? { readonly [Field in keyof Form]: Form[Field] extends Domain ? Domains[Form[Field]] : never }
  : never;

/** What a message says: the fields of its type, and no id. */
export type MessageContent<Type extends MessageName = MessageName> = Type extends MessageName
  ? { readonly type: Type } & FieldsOf<(typeof MESSAGE)[Type]["forms"][number]>
  : never;

/** The fields of a message but its type, with what each may hold, in the order of the spec. */
export type Form = Readonly<Record<string, Domain>>;

/** The forms that messages of a type have. */
export function formsOf(type: MessageName): readonly Form[] {
  return MESSAGE[type].forms;
}

/** The form of a message. If its type has several, a field such as `success` selects one. */
export function formOf(type: MessageName, message: object): Form {
  const forms = formsOf(type);
  if (forms.length > 1) {
    for (const form of forms) if (isOfForm(message, form)) return form;
  }
  return forms[0] ?? {};
}

function isOfForm(message: object, form: Form): boolean {
  for (const { name, value } of FIXED.get(form) ?? [])
    if (Reflect.get(message, name) !== value) return false;
  return true;
}

/** The constant fields of each form. */
const FIXED = new Map(
  MESSAGES.flatMap(formsOf).map((form) => [
    form,
    Object.entries(form)
      .filter(([, domain]) => domain === "true" || domain === "false")
      .map(([name, domain]) => ({ name, value: domain === "true" })),
  ]),
);
