/** The arguments and the messages of the code, as those of the spec. */
import { anyValue, type Shape } from "../prover/shapes.ts";
import * as V from "../prover/values.ts";
import { commandOfConfiguration } from "./commands.ts";
import type { Contracts, Parameter } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import type { Memory } from "./layout.ts";
import { and, type Term, TRUE } from "./logic.ts";
import { cases } from "./machine.ts";
import { type BagRef, UNDEFINED, type Value } from "./values.ts";

/** What a message of the code has, and one of the spec does not. */
const OF_CODE = ["id", "data", "configuration"];

/** A record without some fields. */
export function without(record: V.Value, names: readonly string[]): V.RecordValue {
  const fields = [...V.as("record", record).fields].filter(([name]) => !names.includes(name));
  return { kind: "record", fields: new Map(fields) };
}

/** A field that a record has. */
export function field(record: V.Value, name: string): V.Value {
  return V.fieldOf(V.as("record", record), name).value;
}

const ENTRIES: Shape = {
  kind: "sequence",
  of: {
    kind: "record",
    fields: [
      { name: "term", isOptional: false, of: { kind: "term", sort: "Int" } },
      { name: "command", isOptional: false, of: { kind: "term", sort: "Cmd" } },
    ],
  },
};

/** A message of the code, and the message of the spec for which it stands. */
export interface Received {
  readonly ofCode: V.Value;
  readonly ofSpec: V.Value;
}

/** In the spec a snapshot is the entries that made it. The code has its `data` in their place. */
function received(ofCode: V.Value, name: string): Received {
  const { fields } = without(ofCode, OF_CODE);
  if (!V.as("record", ofCode).fields.has("data"))
    return { ofCode, ofSpec: { kind: "record", fields } };
  const included = { present: TRUE, value: anyValue(ENTRIES, `${name}-included`) };
  return { ofCode, ofSpec: { kind: "record", fields: new Map(fields).set("included", included) } };
}

export interface SpecArguments {
  /** All arguments of the action after its server, in their order. */
  readonly values: readonly V.Value[];
  /** The messages among them. */
  readonly received: readonly Received[];
  /** The reads among them. */
  readonly reads: readonly V.Value[];
}

/**
 * The arguments of a function as those of the spec's action. The server is left out, and so is the
 * data of a snapshot, which the spec does not have. A configuration becomes its command.
 */
export function specArguments(
  contracts: Contracts,
  parameters: readonly Parameter[],
  args: readonly Value[],
): SpecArguments {
  const all = { values: [] as V.Value[], received: [] as Received[], reads: [] as V.Value[] };
  for (const [index, { name, type, layout }] of parameters.entries()) {
    if (type === "Server") continue;
    const argument = contracts.having(layout, args[index] ?? UNDEFINED);
    const view = contracts.view(layout, argument, name);
    if (layoutsOf(contracts.program).messages.has(type)) {
      const message = received(view, "received");
      all.received.push(message);
      all.values.push(message.ofSpec);
    } else if (type === "Read") {
      // A read's history is what ReadFacts makes it.
      const readIndex = field(view, "index");
      const read = V.record([
        ["round", field(view, "round")],
        ["index", readIndex],
        ["committedBefore", readIndex],
      ]);
      all.reads.push(read);
      all.values.push(read);
    } else if (type === "Configuration") all.values.push(commandOfConfiguration(argument));
    else if (type !== "SnapshotData") all.values.push(view);
  }
  return all;
}

/** The messages that were added to an output, where the guard holds. */
export function sentBy(outbox: BagRef | undefined, memory: Memory, guard: Term): V.Part[] {
  return (outbox?.added ?? []).flatMap(({ vars, guard: pushed, value }) =>
    cases(value, pushed).flatMap(([where, each]) => {
      const type = each.kind === "object" ? each.fields.get("type") : undefined;
      const name = type?.kind === "term" ? `${type.literal}` : "";
      const layout = layoutsOf(memory.program).messages.get(name);
      if (layout !== undefined) {
        return { vars, guard: where, value: memory.view(layout, each, "sent", and(guard, where)) };
      }
      memory.misfit(and(guard, where), "a message has no known type");
      return [];
    }),
  );
}

/** Whether a message of the code and one of the spec agree in the fields that both have. */
export function agree(ofCode: V.Value, ofSpec: V.Value): Term {
  return V.equal(without(ofCode, OF_CODE), without(ofSpec, ["included"]));
}
