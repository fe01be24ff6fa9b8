/**
 * The types that the source declares, without their aliases. A type that is not listed here is an
 * error that names its field.
 */
import { ts } from "ts-morph";
import { declarationIn, declaresType, type TypeDeclaration } from "./declarations.ts";
import { memberNameOf, notUnderstood, placeOf } from "./source.ts";

const K = ts.SyntaxKind;

export type Type =
  /** A keyword such as `number`, or one of `MEANINGFUL`. */
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "literal"; readonly value: string | boolean }
  | { readonly kind: "union"; readonly parts: readonly Type[] }
  | { readonly kind: "array"; readonly of: Type; readonly isReadonly: boolean }
  | { readonly kind: "Set" | "Map"; readonly of: readonly Type[] }
  | { readonly kind: "function"; readonly result: Type }
  | ObjectType
  | { readonly kind: "other" };

export interface ObjectType {
  readonly kind: "object";
  readonly name: string;
  readonly node: ts.InterfaceDeclaration | ts.TypeLiteralNode | ts.ClassDeclaration;
}

export interface Field {
  readonly name: string;
  readonly type: Type;
  readonly isReadonly: boolean;
  readonly node: ts.Node;
}

/** These names say more than their declarations, so they are not unfolded. */
const MEANINGFUL = ["ServerId", "Command", "Observer", "Entries", "Rules", "Page"];

const KEYWORDS = [
  K.NumberKeyword,
  K.BooleanKeyword,
  K.StringKeyword,
  K.UndefinedKeyword,
  K.VoidKeyword,
];

const named = (name: string): Type => ({ kind: "name", name });

/** A union without unions in it. */
export function unionOf(types: readonly Type[]): Type {
  const parts = types.flatMap((each) => (each.kind === "union" ? each.parts : [each]));
  return parts.length === 1 && parts[0] ? parts[0] : { kind: "union", parts };
}

/** Whether a type is the keyword, or the meaningful name. */
export function isNamed(type: Type | undefined, name: string): boolean {
  return type?.kind === "name" && type.name === name;
}

/** Reads the types of some files. */
export class Types {
  readonly #files: readonly ts.SourceFile[];

  constructor(files: readonly ts.SourceFile[]) {
    this.#files = files;
  }

  /** The type that a node writes. Its names are those of `file`. */
  of(node: ts.TypeNode, file = node.getSourceFile()): Type {
    const of = (inner: ts.TypeNode) => this.of(inner, file);
    if (KEYWORDS.includes(node.kind)) return named(node.getText());
    if (ts.isParenthesizedTypeNode(node)) return of(node.type);
    if (ts.isUnionTypeNode(node)) return unionOf(node.types.map(of));
    if (ts.isFunctionTypeNode(node)) return { kind: "function", result: of(node.type) };
    if (ts.isTypeLiteralNode(node)) return { kind: "object", name: "", node };
    if (ts.isArrayTypeNode(node)) {
      return { kind: "array", of: of(node.elementType), isReadonly: false };
    }
    if (ts.isTypeOperatorNode(node) && node.operator === K.ReadonlyKeyword) {
      const inner = of(node.type);
      if (inner.kind === "array") return { ...inner, isReadonly: true };
    }
    if (ts.isLiteralTypeNode(node)) {
      const { literal } = node;
      if (literal.kind === K.NullKeyword) return named("null");
      if (ts.isStringLiteral(literal)) return { kind: "literal", value: literal.text };
      if (literal.kind === K.TrueKeyword) return { kind: "literal", value: true };
      if (literal.kind === K.FalseKeyword) return { kind: "literal", value: false };
    }
    if (!ts.isTypeReferenceNode(node)) return { kind: "other" };
    return this.named(node.typeName.getText(), file, (node.typeArguments ?? []).map(of));
  }

  /** The type that has this name in a file. */
  named(name: string, file: ts.SourceFile, parameters: readonly Type[] = []): Type {
    const node = declarationIn(this.#files, file, name);
    if (node !== undefined) return declaresType(node) ? this.declaredBy(node) : { kind: "other" };
    const [first] = parameters;
    if (first === undefined) return MEANINGFUL.includes(name) ? named(name) : { kind: "other" };
    if (name === "Set" || name === "Map") return { kind: name, of: parameters };
    if (name !== "Array" && name !== "ReadonlyArray") return { kind: "other" };
    return { kind: "array", of: first, isReadonly: name === "ReadonlyArray" };
  }

  /** The type of a declaration. */
  declaredBy(node: TypeDeclaration): Type {
    const name = node.name?.text ?? "";
    if (MEANINGFUL.includes(name)) return named(name);
    if (node.typeParameters !== undefined) return { kind: "other" };
    if (!ts.isTypeAliasDeclaration(node)) return { kind: "object", name, node };
    const type = this.of(node.type);
    return type.kind === "object" && type.name === "" ? { ...type, name } : type;
  }

  /** All fields of an object, also the inherited ones. @throws RefusedError for any other member */
  fieldsOf({ name, node }: ObjectType): Field[] {
    const reject = (member: ts.Node): never => {
      const advice = "declare each field by its name and its type";
      throw notUnderstood(`${member.getText()} in ${name}: ${advice}`, placeOf(member));
    };
    // The methods of a class are code, and no part of its state. `classOf` checks its base.
    if (ts.isClassDeclaration(node)) {
      const fields = node.members.filter(ts.isPropertyDeclaration);
      return fields.map((each) => this.#fieldOf(each) ?? reject(each));
    }
    const bases = ts.isInterfaceDeclaration(node) ? (node.heritageClauses?.[0]?.types ?? []) : [];
    const inherited = bases.flatMap((base) => {
      const type = this.named(base.getText(), node.getSourceFile());
      return type.kind === "object" ? this.fieldsOf(type) : reject(base);
    });
    const own = node.members.map(
      (each) => (ts.isPropertySignature(each) ? this.#fieldOf(each) : undefined) ?? reject(each),
    );
    return [...new Map([...inherited, ...own].map((each) => [each.name, each])).values()];
  }

  #fieldOf(node: ts.PropertyDeclaration | ts.PropertySignature): Field | undefined {
    const initializer = ts.isPropertyDeclaration(node) ? node.initializer : undefined;
    const type = node.type ? this.of(node.type) : typeOfLiteral(initializer);
    if (type === undefined || !ts.isMemberName(node.name)) return undefined;
    return {
      name: memberNameOf(node.name),
      type: node.questionToken ? unionOf([type, named("undefined")]) : type,
      isReadonly: node.modifiers?.some(({ kind }) => kind === K.ReadonlyKeyword) === true,
      node,
    };
  }
}

/** The type that TypeScript infers for `#count = 0` or `#isOpen = false`. */
function typeOfLiteral(node: ts.Expression | undefined): Type | undefined {
  if (node && ts.isNumericLiteral(node)) return named("number");
  const isBoolean = node?.kind === K.TrueKeyword || node?.kind === K.FalseKeyword;
  return isBoolean ? named("boolean") : undefined;
}
