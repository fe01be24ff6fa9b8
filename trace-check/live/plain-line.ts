/**
 * JSON leaves out the getters of a class, and obeys `toJSON`. The running search does the opposite.
 * So both get the same plain copy of such an object, or the record could lack what broke a rule.
 */
import { KINDS, PLACES } from "../kernel/read/canonical.ts";
import { type Fields, isObject } from "../kernel/read/json.ts";

/** The format's fields of one kind of object, and the kinds of the objects in them. */
interface Shape {
  readonly fields: readonly string[];
  readonly parts?: Readonly<Record<string, Shape>>;
}

const configuration: Shape = { fields: PLACES.configuration };
const ENTRY: Shape = { fields: PLACES.entry, parts: { configuration } };
const MESSAGE: Shape = {
  fields: [...new Set(Object.values(KINDS).flat())],
  parts: { entries: ENTRY, configuration },
};
const LINE: Shape = {
  fields: PLACES.line,
  parts: {
    received: MESSAGE,
    sent: MESSAGE,
    state: { fields: PLACES.state, parts: { log: ENTRY } },
    asked: { fields: PLACES.asked },
    answered: { fields: PLACES.answered },
  },
};

/** The line itself, if it has only plain objects. Commands stay as they are. */
export function makePlain(value: unknown, shape: Shape = LINE): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => makePlain(item, shape));
    return items.every((item, at) => item === value[at]) ? value : items;
  }
  if (!isObject(value) || value instanceof Map || value instanceof Set) return value;

  const isPlain = Object.getPrototypeOf(value) === Object.prototype && value.toJSON === undefined;
  let object = isPlain ? value : copyFields(value, shape);
  for (const name in shape.parts) {
    const part = makePlain(object[name], shape.parts[name]);
    if (part !== object[name]) object = { ...object, [name]: part };
  }
  return object;
}

function copyFields(object: Fields, shape: Shape): Fields {
  const json: unknown = typeof object.toJSON === "function" ? object.toJSON() : object;
  // Each further field of an entry counts as a part of its command.
  const { toJSON: _, ...copy } = Object.assign({}, json, shape === ENTRY ? {} : object) as Fields;
  const named = shape.fields
    .map((name) => [name, object[name]])
    .filter(([, field]) => field !== undefined && typeof field !== "function");
  return Object.assign(copy, Object.fromEntries(named));
}
