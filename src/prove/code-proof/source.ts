/** The text of the code: its files, its places, and the tags in its comments that the proof reads. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { RefusedError } from "../../tla/engine/errors.ts";
import { digest } from "../prover/terms.ts";

/** The text of each file, by its name. */
export type Sources = ReadonlyMap<string, string>;

/** The file from which a host imports. */
export const INDEX = "index.ts";

/** The error for code that the proof does not understand. */
export function notUnderstood(what: string, place: string): RefusedError {
  return new RefusedError(`The proof of the code does not understand ${what} (${place}).`);
}

/** The TypeScript files of a folder. */
export function readSources(folder: string): Map<string, string> {
  const names = readdirSync(folder).filter((name) => name.endsWith(".ts"));
  return new Map(names.sort().map((name) => [name, readFileSync(join(folder, name), "utf8")]));
}

/** Parses a file. */
export function parseFile(name: string, text: string): ts.SourceFile {
  const setParentNodes = true;
  return ts.createSourceFile(name, text, ts.ScriptTarget.Latest, setParentNodes);
}

/** The first error of syntax in a file, with its place. */
export function syntaxErrorOf(file: ts.SourceFile): string | undefined {
  const { parseDiagnostics } = file as unknown as { parseDiagnostics: ts.DiagnosticWithLocation[] };
  const [first] = parseDiagnostics;
  if (first === undefined) return undefined;
  const { line } = file.getLineAndCharacterOfPosition(first.start);
  return `${ts.flattenDiagnosticMessageText(first.messageText, " ")} (${file.fileName}:${line + 1})`;
}

/** Whether a node is a loop of any kind. A label around a loop is not. */
export function isLoop(node: ts.Node): node is ts.IterationStatement {
  const lookInLabeledStatements = false;
  return ts.isIterationStatement(node, lookInLabeledStatements);
}

/** The file and the line of a node. */
export function placeOf(node: ts.Node): string {
  const file = node.getSourceFile();
  return `${file.fileName}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}`;
}

/**
 * The name of a member. A private field that a getter returns goes by the getter's name, so
 * Code.tla need not change when the field is renamed. No two members of a class get one name.
 */
export function memberNameOf(node: ts.MemberName): string {
  const owner = ts.isPrivateIdentifier(node) && ts.findAncestor(node, ts.isClassDeclaration);
  if (!owner) return node.text;
  const count = (name: string) =>
    owner.members.filter((each) => each.name?.getText() === name).length;
  const [name, other] = owner.members.filter(ts.isGetAccessor).flatMap(({ name, body }) => {
    const [first] = body?.statements ?? [];
    const returned = first && ts.isReturnStatement(first) ? first.expression?.getText() : undefined;
    return returned === `this.${node.text}` && ts.isIdentifier(name) ? [name.text] : [];
  });
  const isFree = name !== undefined && count(name) === 1 && count(`#${name}`) === 0;
  return isFree && other === undefined ? `#${name}` : node.text;
}

const TAGS = ["action", "step", "requires", "ensures", "invariant", "trusted", "proves"] as const;

export type Tag = (typeof TAGS)[number];

/** A tag begins a line of a comment. Its text goes on in lines that are indented further. */
const TAG = /^[ \t]*(?:\/\*\*|\*|\/\/) @(\w+)(.*(?:\r?\n[ \t]*(?:\*|\/\/) {3}.*)*)/gm;

/** A tag in a comment, with its text on one line. */
export interface PlacedTag {
  readonly name: string;
  readonly text: string;
  /** Where its `@` stands in the file. */
  readonly position: number;
}

const tagsByNode = new WeakMap<ts.Node, PlacedTag[]>();

/** The tags in the comments before a node. */
export function placedTagsOf(node: ts.Node): PlacedTag[] {
  const known = tagsByNode.get(node);
  if (known !== undefined) return known;
  const start = node.getFullStart();
  const comments = node.getSourceFile().text.slice(start, node.getStart());
  const tags = [...comments.matchAll(TAG)].map(({ 0: all, 1: name = "", 2: text = "", index }) => {
    const words = text.replace(/\*\/.*/s, "").replace(/\r?\n[ \t]*(\*|\/\/) +/g, " ");
    return { name, text: words.trim(), position: start + index + all.indexOf("@") };
  });
  tagsByNode.set(node, tags);
  return tags;
}

/** The texts of a tag in the comments before a node. */
export function tagsOf(node: ts.Node, tag: Tag): string[] {
  return placedTagsOf(node).flatMap(({ name, text }) => (name === tag ? [text] : []));
}

/** The action of the spec that a function takes. `@proves` names Init or Stuttering in its place. */
export function actionOf(node: ts.Node): string | undefined {
  return [...tagsOf(node, "action"), ...tagsOf(node, "proves")][0]?.split(" ")[0];
}

/** Whether a function has a proof of its own, which its callers may use in place of its body. */
export function isProvedAlone(node: ts.Node): boolean {
  const tags = [...tagsOf(node, "step"), ...tagsOf(node, "ensures")];
  return actionOf(node) !== undefined || tags.length > 0;
}

/** A digest of all that the proof reads. Layout and comments have no part in it, except the tags. */
export function digestOfSources(sources: Sources): string {
  const words = [...sources].flatMap(([name, text]) => {
    const file = parseFile(name, text);
    return [name, syntaxErrorOf(file) ?? "", digestOfNode(file)];
  });
  return digest(words.join(" "));
}

/**
 * The digest of a part of a file, without the nodes in `skipped`. It must change with all that can
 * change an execution, or a stale record would pass.
 */
export function digestOfNode(top: ts.Node, skipped?: ReadonlySet<ts.Node>): string {
  const words: string[] = [];
  const walk = (node: ts.Node): void => {
    if (skipped?.has(node)) {
      words.push("()");
      return;
    }
    // The flags tell `let` from `const`. The brackets keep the shape of the tree.
    words.push(`(${node.kind} ${node.flags & ts.NodeFlags.BlockScoped}`);
    if (ts.isFunctionLike(node) || isLoop(node)) {
      const contract = (["requires", "ensures", "invariant"] as const).map((tag) =>
        tagsOf(node, tag),
      );
      // Only the presence of these tags counts, so their text may be reworded without a new proof.
      const marks = (["step", "trusted"] as const).map((tag) => tagsOf(node, tag).length);
      words.push(JSON.stringify([actionOf(node), contract, marks]));
    }
    // The rest are properties of a node and not children, so `forEachChild` would miss them.
    if ("operator" in node) words.push(`${node.operator}`);
    if (ts.isHeritageClause(node)) words.push(`${node.token}`);
    if (ts.isImportClause(node)) words.push(`${node.phaseModifier}`);
    if ("isTypeOnly" in node) words.push(`${node.isTypeOnly}`);
    if ("text" in node && !ts.isSourceFile(node)) words.push(JSON.stringify(node.text));
    node.forEachChild(walk);
    words.push(")");
  };
  walk(top);
  return digest(words.join(" "));
}
