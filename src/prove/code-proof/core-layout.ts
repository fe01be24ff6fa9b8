/**
 * What a server of the core, its messages and the arguments of its functions look like in memory.
 * The layouts come from the types in the source. So a new field is any value of its type, and a
 * type that has no layout is an error that names the field.
 */
import { ts } from "ts-morph";
import { RefusedError } from "../../tla/engine/errors.ts";
import { declaresType, exportOf } from "./declarations.ts";
import * as L from "./layout.ts";
import { bool, call, string, TRUE } from "./logic.ts";
import { merge } from "./machine.ts";
import type { Program } from "./program.ts";
import { INDEX, notUnderstood, placeOf } from "./source.ts";
import * as S from "./special-layouts.ts";
import { type Field, isNamed, type ObjectType, type Type, Types, unionOf } from "./types.ts";
import { NULL, UNDEFINED } from "./values.ts";

/**
 * Only the parts of a server may change. An argument, or an element of an array, is frozen:
 * others may have the same object.
 */
type Place = "server" | "frozen";

const SIMPLE: Readonly<Record<string, L.Layout>> = {
  number: L.number,
  boolean: L.boolean,
  string: L.text,
  void: S.literal(UNDEFINED),
  ServerId: L.server,
  Command: L.command,
  Observer: S.observer,
};

/** In these, null is a value of the term's own sort. */
const WITH_NULL: Readonly<Record<string, L.Layout>> = {
  ServerId: L.serverOrNull,
  Command: L.commandOrNull,
};

/** The layouts name unknowns of their own so. A field with such a name would share one with them. */
const RESERVED = ["isSet", "isNull", "length", "generation"];

/** A field that is absent or an object, as `hostData` takes it. */
const OPTIONAL_OBJECT = /\?: Readonly<Record<\w+, \w+>>;?$/;

const ADVICE =
  "use a number, a boolean, a string, a ServerId, or an array or object of these. A server may also have a Set<ServerId> or a Map<ServerId, number>";

/** The layouts of one program. */
export class Layouts {
  readonly server: L.Layout;
  readonly output: L.Layout;
  readonly configuration: L.Layout;
  readonly entry: L.Layout;
  /** By the field `type`. */
  readonly messages: ReadonlyMap<string, L.Layout>;
  readonly #files: readonly ts.SourceFile[];
  readonly #types: Types;
  readonly #simple: Readonly<Record<string, L.Layout>>;
  /**
   * The objects whose layout is being derived, so that a type that contains itself is unsupported.
   */
  readonly #open = new Set<ts.Node>();

  /** @param more the layouts of names that the files do not declare */
  constructor(files: readonly ts.SourceFile[], more: Readonly<Record<string, L.Layout>> = {}) {
    this.#files = files;
    this.#types = new Types(files);
    this.#simple = { ...SIMPLE, ...more };
    this.server = this.#exported("Server", "server");
    this.output = this.#exported("Output", "server");
    this.configuration = this.#exported("Configuration", "frozen");
    this.entry = this.#exported("Entry", "frozen");
    const forms = this.#formsOf(this.#typeOf("Message"));
    const types = new Set(forms.map((each) => this.#messageTypeOf(each)));
    this.messages = new Map(
      [...types].map((name) => {
        const ofName = unionOf(forms.filter((each) => this.#messageTypeOf(each) === name));
        const layout = this.#derive(ofName, "frozen");
        if (name !== undefined && layout !== undefined) return [name, layout];
        throw new RefusedError(
          "The proof of the code needs a field `type` with one string in each Message. Two of one type must differ in a field that is true or false.",
        );
      }),
    );
  }

  /**
   * The layout of a parameter or a result. `type` is how the source writes it, and for a message
   * its field `type`.
   *
   * @param file whose names the node uses
   * @throws RefusedError if there is none
   */
  of(node: ts.TypeNode, file = node.getSourceFile()): { type: string; layout: L.Layout } {
    const text = node.getText();
    if (text === "Server") return { type: text, layout: this.server };
    if (text === "Output") return { type: text, layout: this.output };
    const type = this.#types.of(node, file);
    const [name, other] = new Set(this.#formsOf(type).map((each) => this.#messageTypeOf(each)));
    const message = other === undefined ? this.messages.get(name ?? "") : undefined;
    if (name !== undefined && message !== undefined) return { type: name, layout: message };
    if (text === "Read") return { type: text, layout: this.#read() };
    if (text === "Read | null") return { type: text, layout: L.maybe(this.#read()) };
    const layout = this.#derive(type, "frozen");
    if (layout === undefined) throw notUnderstood(`the type ${text}: ${ADVICE}`, placeOf(node));
    return { type: text, layout };
  }

  /** The layout of a class whose objects may change. */
  ofClass(node: ts.ClassDeclaration): L.Layout {
    return this.#object({ kind: "object", name: node.name?.text ?? "", node }, "server");
  }

  /** A read that may be one of any state of the server. */
  #read(): L.Layout {
    return S.waiting(this.#exported("Read", "frozen"), (name, numbers) =>
      // An argument or a result has one generation. Each element of an array has its own.
      call(`${name}.generation`, "Int", numbers[0]?.args ?? []),
    );
  }

  #typeOf(name: string): Type {
    const node = exportOf(this.#files, INDEX, name);
    if (node !== undefined && declaresType(node)) return this.#types.declaredBy(node);
    throw new RefusedError(
      `The proof of the code needs the type ${name}. Export it from ${INDEX}.`,
    );
  }

  #exported(name: string, place: Place): L.Layout {
    const type = this.#typeOf(name);
    if (type.kind === "object") return this.#object(type, place);
    throw new RefusedError(`The proof of the code needs ${name} as an interface.`);
  }

  #formsOf(type: Type): readonly Type[] {
    return type.kind === "union" ? type.parts : [type];
  }

  /** The value of a field whose type is one string or one boolean. */
  #literalIn(type: Type, name: string): string | boolean | undefined {
    const fields = type.kind === "object" ? this.#types.fieldsOf(type) : [];
    const found = fields.find((each) => each.name === name)?.type;
    return found?.kind === "literal" ? found.value : undefined;
  }

  #messageTypeOf(type: Type): string | undefined {
    const value = this.#literalIn(type, "type");
    return typeof value === "string" ? value : undefined;
  }

  /** The layout of a type. Undefined if it has none. */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  #derive(type: Type, place: Place): L.Layout | undefined {
    switch (type.kind) {
      case "name":
        if (type.name === "Entries") return this.#derive(this.#typeOf("EntryArray"), place);
        return this.#simple[type.name];
      case "literal":
        return S.literal(typeof type.value === "string" ? string(type.value) : bool(type.value));
      case "union":
        return this.#union(type.parts, place);
      case "array": {
        if (isNamed(type.of, "ServerId")) return L.list;
        // An array in an array would share the name of its length with the outer one.
        const of = type.of.kind === "array" ? undefined : this.#derive(type.of, "frozen");
        return of && L.array(of, { mayChange: place === "server" && !type.isReadonly });
      }
      case "Set":
      case "Map": {
        const [key, value] = type.of;
        if (place !== "server" || !isNamed(key, "ServerId")) return undefined;
        return type.kind === "Set" ? L.set : isNamed(value, "number") ? L.map : undefined;
      }
      case "function":
        return type.result.kind === "name" ? S.CALLBACKS[type.result.name] : undefined;
      case "object":
        // The methods of a frozen object could still read what a step has changed.
        if (ts.isClassDeclaration(type.node) && place !== "server") return undefined;
        return this.#open.has(type.node) ? undefined : this.#object(type, place);
      case "other":
        return undefined;
    }
  }

  #union(parts: readonly Type[], place: Place): L.Layout | undefined {
    const has = (name: string) => parts.some((each) => isNamed(each, name));
    const rest = parts.filter((each) => !isNamed(each, "null") && !isNamed(each, "undefined"));
    const [first, second, third] = rest;
    if (first === undefined) return undefined;
    if (rest.length < parts.length) {
      const withNull = first.kind === "name" && !second && has("null") && WITH_NULL[first.name];
      if (withNull) return has("undefined") ? L.optional(withNull) : withNull;
      const layout = this.#derive(unionOf(rest), place);
      const nones = [...(has("null") ? [NULL] : []), ...(has("undefined") ? [UNDEFINED] : [])];
      return layout && L.maybe(layout, nones);
    }
    // Any string stands for these few, which covers more values than there are.
    if (rest.every((each) => each.kind === "literal" && typeof each.value === "string")) {
      return L.text;
    }
    return first.kind === "object" && second && !third ? this.#twoForms(first, second) : undefined;
  }

  /** Two objects that differ in a field that is true in one and false in the other. */
  #twoForms(one: ObjectType, other: Type): L.Layout | undefined {
    const flag = this.#types.fieldsOf(one).find(({ name }) => {
      const values = [one, other].map((each) => this.#literalIn(each, name));
      return values.includes(true) && values.includes(false);
    })?.name;
    if (flag === undefined) return undefined;
    const [yes, no] = (this.#literalIn(one, flag) ? [one, other] : [other, one]).map((each) =>
      this.#derive(each, "frozen"),
    );
    if (yes === undefined || no === undefined) return undefined;
    return {
      // Only one form is there at a time, so a field with one layout in both is one unknown.
      make(memory, name, args) {
        const isYes = memory.unknown(this, `${name}.${flag}`, "Bool", args);
        return merge(isYes, memory.make(yes, name, args), memory.make(no, name, args));
      },
      view(memory, value, path, guard) {
        const isYes = value.kind === "object" && value.fields.get(flag) === TRUE;
        return (isYes ? yes : no).view(memory, value, path, guard);
      },
    };
  }

  #object(type: ObjectType, place: Place): L.Layout {
    const { name, node } = type;
    const fields = this.#types.fieldsOf(type);
    checkFields(type, fields);
    this.#open.add(node);
    const layouts = fields.map((field) => {
      const layout = this.#special(name, field) ?? this.#derive(field.type, place);
      if (layout && (place === "server" || !layout.mayChange)) return [field.name, layout] as const;
      throw notUnderstood(`the type of ${name}.${field.name}: ${ADVICE}`, placeOf(field.node));
    });
    this.#open.delete(node);
    const isClass = ts.isClassDeclaration(node);
    // The execution does not look into a frozen object for parts that change.
    const mayChange =
      isClass ||
      fields.some(({ isReadonly }) => !isReadonly) ||
      layouts.some(([, layout]) => layout.mayChange);
    return L.object(Object.fromEntries(layouts), {
      mayChange: place === "server" && mayChange,
      ...(isClass && { of: [node.getSourceFile().fileName, name] }),
    });
  }

  /**
   * The fields of which the proof knows more than their types say. Each call must leave those of a
   * server so. The contract of a host says it of the others.
   */
  #special(owner: string, { name, node }: Field): L.Layout | undefined {
    const isOfHost = ["Configuration", "Members"].includes(owner) && name === "addresses";
    if (isOfHost && OPTIONAL_OBJECT.test(node.getText())) return S.hostData;
    switch (`${owner}.${name}`) {
      case "ServerOptions.rules":
        return S.literal(UNDEFINED);
      case "ServerOptions.makeEntries":
        return L.optional(S.makeEntries);
      case "Server.rules":
        return L.exactly((program) => program.find("rules.ts", "raftRules"));
      case "Server.voterSets":
        return L.maybe(S.voterSets);
      case "Output.messages":
        return L.outbox;
      case "Output.answeredReads":
      case "Output.droppedReads":
        return L.array(this.#read());
      case "Server.reads": {
        const read = S.waiting(this.#exported("Read", "frozen"), (path, numbers) =>
          S.generationOf(path.replace(/\.reads$/, ""), numbers),
        );
        return L.array(read, { mayChange: true });
      }
      case "EntryArray.#entries":
        return L.array(this.#exported("Entry", "frozen"), {
          mayChange: true,
          base: S.snapshotIndexOf,
        });
      default:
        return undefined;
    }
  }
}

/** @throws RefusedError for a field that the proof would confuse with another */
function checkFields({ name: owner }: ObjectType, fields: readonly Field[]): void {
  const names = fields.map(({ name }) => name);
  for (const { name, node } of fields) {
    // `#x` and `x` would have the same unknowns.
    if (RESERVED.includes(name.replace("#", "")) || names.includes(`#${name}`)) {
      throw notUnderstood(`the field ${owner}.${name}: give it another name`, placeOf(node));
    }
  }
}

const known = new WeakMap<Program, Layouts>();

/** The layouts of a core. @throws RefusedError for a type that has none */
export function layoutsOf(program: Program): Layouts {
  const layouts = known.getOrInsertComputed(program, () => new Layouts(program.files));
  return layouts;
}
