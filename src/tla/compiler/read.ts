/** From SANY's XML (tla2sany.xml.XMLExporter) to the intermediate form. */
import type { SourceLocation } from "../engine/errors.ts";
import { spanning } from "./spans.ts";
import {
  type Argument,
  type Bound,
  type Declaration,
  type Definition,
  type Expression,
  type Id,
  isBeyondTlc,
  type Operator,
  type Parameter,
  type SpecTree,
} from "./tree.ts";
import { child, numberOf, parseElements, requireChild, type XmlElement } from "./xml.ts";

/** SANY's number for the declaration of a variable. */
const KIND_OF_VARIABLE = 3;

const NOWHERE: SourceLocation = { module: "?", line: 0, column: 0 };

/** Readable names for unsupported constructs. SANY's names would mean nothing to a user. */
const UNCOVERED: ReadonlyMap<string, string> = new Map([
  ["$Nop", "the selection of a part with !"],
  ["$UnboundedChoose", "CHOOSE without a set"],
  ["$UnboundedExists", "\\E without a set"],
  ["$UnboundedForall", "\\A without a set"],
  ["TheoremDefRef", "the name of a theorem"],
  ["AssumeDefRef", "the name of an ASSUME"],
  ["DecimalNode", "a decimal number"],
]);

/** What a LET may define. An instance brings its named formulas, and `#named` replaces their uses. */
const IN_LET = ["UserDefinedOpKindRef", "ModuleInstanceKindRef", "AssumeDefRef", "TheoremDefRef"];

function unsupported(name: string, place: SourceLocation): Expression {
  return {
    kind: "unsupported",
    place,
    what: UNCOVERED.get(name) ?? name,
    ...(isBeyondTlc(name) && { isBeyondTlc: true }),
  };
}

function locationOf(element: XmlElement): SourceLocation {
  const location = child(element, "location");
  if (location === undefined) return NOWHERE;
  const [line, column] = [requireChild(location, "line"), requireChild(location, "column")];
  const place = {
    module: requireChild(location, "filename").text,
    line: numberOf(line, "begin"),
    column: numberOf(column, "begin"),
  };
  return spanning(place, { line: numberOf(line, "end"), column: numberOf(column, "end") });
}

/** The children, without the location and the level. */
function contents(element: XmlElement): readonly XmlElement[] {
  return element.children.filter((each) => each.name !== "location" && each.name !== "level");
}

/** What the children of a name refer to. */
function idsOf({ children }: XmlElement, name: string): readonly Id[] {
  return children.filter((each) => each.name === name).map((each) => numberOf(each, "UID"));
}

function firstContent(element: XmlElement): XmlElement {
  const first = contents(element)[0];
  if (first === undefined) throw new Error(`SANY's XML has an empty <${element.name}>.`);
  return first;
}

/**
 * Reads the XML of SANY's exporter. Throws if it has an unexpected form.
 *
 * @param isAxiom finds the assumptions to leave out. The XML does not tell AXIOM from ASSUME.
 */
export function readSpec(xml: string, isAxiom?: (place: SourceLocation) => boolean): SpecTree {
  return new SpecReader(parseElements(xml)).read(isAxiom);
}

/** A THEOREM or LEMMA, as it is stated. Its proof, if it has one, is not read. */
export interface Theorem {
  readonly name: string | null;
  readonly body: Expression;
}

/** Like `readSpec`, and also gives the theorems of the root module, and of each module …Theorem. */
export function readSpecWithTheorems(xml: string): SpecTree & { theorems: readonly Theorem[] } {
  const reader = new SpecReader(parseElements(xml));
  const tree = reader.read();
  return { ...tree, theorems: reader.theoremsOf(tree.rootModule) };
}

class SpecReader {
  readonly #root: XmlElement;
  readonly #entries = new Map<Id, XmlElement>();

  constructor(root: XmlElement) {
    this.#root = root;
    for (const entry of requireChild(root, "context").children) {
      const node = entry.children.find((each) => each.name !== "UID");
      if (node !== undefined) this.#entries.set(numberOf(entry, "UID"), node);
    }
  }

  read(isAxiom?: (place: SourceLocation) => boolean): SpecTree {
    const rootModule = requireChild(this.#root, "RootModule").text;
    const definitions = new Map<Id, Definition>();
    const declarations = new Map<Id, Declaration>();
    const parameters = new Map<Id, Parameter>();
    let module: XmlElement | undefined;
    for (const [id, node] of this.#entries) {
      if (node.name === "UserDefinedOpKind") definitions.set(id, this.#definition(id, node));
      if (node.name === "OpDeclNode") declarations.set(id, declaration(id, node));
      if (node.name === "FormalParamNode") parameters.set(id, parameter(id, node));
      if (node.name === "ModuleNode" && requireChild(node, "uniquename").text === rootModule)
        module = node;
    }
    if (module === undefined) throw new Error(`SANY's XML lacks the module ${rootModule}.`);
    return {
      rootModule,
      definitions,
      declarations,
      parameters,
      rootDeclarations: idsOf(module, "OpDeclNodeRef"),
      rootDefinitions: idsOf(module, "UserDefinedOpKindRef"),
      assumptions: idsOf(module, "AssumeNodeRef")
        .map((id) => this.#entry(id))
        .filter((node) => !isAxiom?.(locationOf(node)))
        .map((node) => this.#body(node)),
    };
  }

  theoremsOf(root: string): Theorem[] {
    const isStated = (module: string) => module === root || module.endsWith("Theorem");
    const isInRoot = ({ body }: Theorem) => Number(body.place.module === root);
    const nodes = [...this.#entries.values()].filter(
      (node) => node.name === "TheoremNode" && isStated(locationOf(node).module),
    );
    return nodes
      .map((node) => {
        const definition = child(node, "definition");
        const named = definition && this.#entry(numberOf(firstContent(definition), "UID"));
        return {
          name: named ? requireChild(named, "uniquename").text : null,
          body: this.#body(node),
        };
      })
      .sort((a, b) => isInRoot(a) - isInRoot(b) || a.body.place.line - b.body.place.line);
  }

  #body(node: XmlElement): Expression {
    return this.#expression(firstContent(requireChild(node, "body")));
  }

  #entry(id: Id): XmlElement {
    const node = this.#entries.get(id);
    if (node === undefined) throw new Error(`SANY's XML lacks the entry ${id}.`);
    return node;
  }

  #definition(id: Id, node: XmlElement): Definition {
    const parameters = child(node, "params")?.children ?? [];
    return {
      id,
      name: requireChild(node, "uniquename").text,
      place: locationOf(node),
      parameters: parameters.map((each) =>
        numberOf(requireChild(each, "FormalParamNodeRef"), "UID"),
      ),
      body: this.#body(node),
      isRecursive: child(node, "recursive") !== undefined,
    };
  }

  #expression(node: XmlElement): Expression {
    const place = locationOf(node);
    switch (node.name) {
      case "NumeralNode":
        return { kind: "number", place, value: numberOf(node, "IntValue") };
      case "StringNode":
        return {
          kind: "string",
          place,
          // OTHER of a CASE is "$Other", without an element of its own.
          value: (child(node, "StringValue") ?? node).text,
        };
      case "AtNode":
        return { kind: "at", place };
      case "LabelNode":
        return this.#body(node);
      case "LetInNode":
        return this.#let(node, place);
      case "SubstInNode":
      case "APSubstInNode":
        return this.#instantiated(node, place);
      case "OpApplNode":
        return this.#application(node, place);
      case "AssumeDefRef":
      case "TheoremDefRef":
        return this.#named(node, place);
      default:
        return unsupported(node.name, place);
    }
  }

  /** The name of an assumption or a theorem is replaced by its formula. */
  #named(node: XmlElement, place: SourceLocation): Expression {
    const target = this.#entry(numberOf(node, "UID"));
    const body = contents(target).find((each) => each.name !== "uniquename");
    if (body === undefined) return { kind: "unsupported", place, what: target.name };
    return this.#expression(body.name === "body" ? firstContent(body) : body);
  }

  #let(node: XmlElement, place: SourceLocation): Expression {
    const definitions = requireChild(node, "opDefs").children;
    const other = definitions.find((each) => !IN_LET.includes(each.name));
    if (other !== undefined) {
      return { kind: "unsupported", place, what: `LET ${other.name}` };
    }
    return {
      kind: "let",
      place,
      definitions: idsOf(requireChild(node, "opDefs"), "UserDefinedOpKindRef"),
      body: this.#body(node),
    };
  }

  #instantiated(node: XmlElement, place: SourceLocation): Expression {
    return {
      kind: "instantiated",
      place,
      substitutions: requireChild(node, "substs").children.map((each) => ({
        declaration: numberOf(requireChild(each, "OpDeclNodeRef"), "UID"),
        argument: this.#argument(each.children[1] ?? each),
      })),
      body: this.#body(node),
    };
  }

  #application(node: XmlElement, place: SourceLocation): Expression {
    const reference = firstContent(requireChild(node, "operator"));
    const operator = this.#operator(reference);
    if (operator === null) {
      const isFact = /^(Assume|Theorem)DefRef$/.test(reference.name);
      const hasOperands = requireChild(node, "operands").children.length > 0;
      return isFact && !hasOperands
        ? this.#named(reference, place)
        : unsupported(reference.name, place);
    }
    if (operator.kind === "builtin" && UNCOVERED.has(operator.name))
      return unsupported(operator.name, place);
    return {
      kind: "apply",
      place,
      operator,
      operands: requireChild(node, "operands").children.map((each) => this.#argument(each)),
      bounds: (child(node, "boundSymbols")?.children ?? []).map((each) => this.#bound(each)),
    };
  }

  #bound(node: XmlElement): Bound {
    const parts = contents(node);
    const domain = parts.find(
      (part) => part.name !== "FormalParamNodeRef" && part.name !== "tuple",
    );
    return {
      parameters: idsOf(node, "FormalParamNodeRef"),
      isTuple: parts.some((part) => part.name === "tuple"),
      domain: domain === undefined ? null : this.#expression(domain),
    };
  }

  #argument(node: XmlElement): Argument {
    if (node.name !== "OpArgNode") return this.#expression(node);
    const place = locationOf(node);
    const operator = this.#operator(firstContent(requireChild(node, "argument")));
    if (operator === null) return { kind: "unsupported", place, what: "operator argument" };
    return { kind: "operator", place, operator };
  }

  /** Null for a reference to anything else, such as a theorem. The caller marks it unsupported. */
  #operator(node: XmlElement): Operator | null {
    const id = numberOf(node, "UID");
    switch (node.name) {
      case "BuiltInKindRef":
        return { kind: "builtin", name: requireChild(this.#entry(id), "uniquename").text };
      case "UserDefinedOpKindRef":
        return { kind: "definition", id };
      case "OpDeclNodeRef":
        return { kind: "declaration", id };
      case "FormalParamNodeRef":
        return { kind: "parameter", id };
      default:
        return null;
    }
  }
}

function declaration(id: Id, node: XmlElement): Declaration {
  const { arity, ...named } = parameter(id, node);
  return {
    ...named,
    kind: numberOf(node, "kind") === KIND_OF_VARIABLE ? "variable" : "constant",
    arity,
  };
}

function parameter(id: Id, node: XmlElement): Parameter {
  const name = requireChild(node, "uniquename").text;
  return { id, name, place: locationOf(node), arity: numberOf(node, "arity") };
}
