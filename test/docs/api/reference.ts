/** Writes docs/reference/api-reference.md from the declarations that the build gives to the package's users. */
import { resolve } from "node:path";
import { Node, Project, SyntaxKind } from "ts-morph";
import { ROOT, readDocument } from "../documents.ts";

const INTRODUCTION = `# API reference

This page is made from the declarations and doc comments in the code. [Embedding](../embedding.md) shows how to use the most important exports. [The chaos test](../chaos.md) describes \`lockstep-raft/chaos\`.`;

const UNEXPORTED = `## Constants that are not exported

Each entry point exports every type that its signatures lead to. Some of these types are derived from the following constants.`;

/** An export, or a type that one names. Overloads of a function are several declarations. */
export interface Described {
  readonly name: string;
  readonly declarations: readonly Node[];
}

/** The exports of each entry point, by the name under which it is imported. */
export function readExports(): ReadonlyMap<string, readonly Described[]> {
  const project = new Project({
    tsConfigFilePath: resolve(ROOT, "tsconfig.json"),
    skipAddingFilesFromTsConfig: true,
    // No doc comment comes from the types of the language, or of Node.
    skipLoadingLibFiles: true,
    compilerOptions: { types: [] },
  });
  const manifest = JSON.parse(readDocument("package.json"));
  const entries = Object.entries<{ types?: string }>(manifest.exports).flatMap(
    ([path, { types }]) =>
      types?.endsWith(".d.ts")
        ? { path, source: project.addSourceFileAtPath(resolve(ROOT, types)) }
        : [],
  );
  project.resolveSourceFileDependencies();
  return new Map(
    entries.map(({ path, source }) => {
      const exports = [...source.getExportedDeclarations()];
      const described = exports.map(([name, declarations]) => ({ name, declarations }));
      return [`${manifest.name}${path.slice(1)}`, described.sort(byName)];
    }),
  );
}

/** The whole page. */
export function apiReference(entries: ReadonlyMap<string, readonly Described[]>): string {
  const parts = [INTRODUCTION];
  const shown = new Set<Node | undefined>();
  for (const [entry, exports] of entries) {
    parts.push(`## ${entry}`);
    const again = exports.filter(
      ({ declarations: [first] }) => shown.has(first) || isOfOtherEntry(first, entry),
    );
    const names = again.map(nameWithOrigin).join(", ");
    if (again.length > 0)
      parts.push(`It also exports these, which another section describes: ${names}.`);
    const own = exports.filter((each) => !again.includes(each));
    parts.push(...own.map((each) => aliasSection(each, own) ?? section(each)));
    for (const { declarations } of own) shown.add(declarations[0]);
  }
  parts.push(UNEXPORTED, ...unexportedConstants([...entries.values()].flat()).map(section));
  return `${parts.join("\n\n")}\n`;
}

/** The doc comment without its tags, as Markdown. Empty where there is none. */
export function descriptionOf({ declarations: [first] }: Described): string {
  return linesOf(listDocs(first).at(-1)?.getDescription() ?? "");
}

function listDocs(declaration: Node | undefined) {
  const node = Node.isVariableDeclaration(declaration)
    ? declaration.getVariableStatement()
    : declaration;
  return Node.isJSDocable(node) ? node.getJsDocs() : [];
}

/** For a second name of an export, which needs no second description. */
function aliasSection({ name, declarations: [first] }: Described, all: readonly Described[]) {
  const declared = first !== undefined && Node.hasName(first) ? first.getName() : name;
  const isAlias = declared !== name && all.some((other) => other.name === declared);
  return isAlias ? `### ${name}\n\nAnother name of \`${declared}\`.` : undefined;
}

function section(described: Described): string {
  const signatures = described.declarations.map((each) => signatureOf(described.name, each));
  const code = `\`\`\`ts\n${signatures.join("\n")}\n\`\`\``;
  const parts = [`### ${described.name}`, descriptionOf(described), code, tagsOf(described)];
  return parts.filter((part) => part !== "").join("\n\n");
}

/** The declaration, with the doc comments of its members. */
function signatureOf(name: string, declaration: Node): string {
  let text = declaration.getText();
  const members = Node.isClassDeclaration(declaration) ? declaration.getMembers() : [];
  for (const member of members.filter(isHidden)) text = text.replace(member.getFullText(), "");
  if (Node.isVariableDeclaration(declaration)) text = `const ${text};`;
  return text
    .replace(/^(export )?(declare )?/, "")
    .replace(Node.hasName(declaration) ? declaration.getName() : name, name)
    .replaceAll(/import\("[^"]*"\)\./g, "")
    .replaceAll(/^( {4})+/gm, (indent) => " ".repeat(indent.length / 2));
}

function isHidden(member: Node): boolean {
  return /^(#|private )/.test(member.getText()) || member.getFullText().includes("@internal");
}

/** What `@param`, `@returns` and `@throws` say, as a list. Other tags are for the proof of the code. */
function tagsOf({ declarations }: Described): string {
  const docs = declarations.flatMap(listDocs);
  const items = docs.flatMap((doc) =>
    doc
      .getInnerText()
      .split(/(?:^|\s)@(?=\w+ )/)
      .slice(1),
  );
  return items
    .filter((item) => /^(param|returns|throws) /.test(item))
    .map(
      (item) =>
        `- ${item
          .replace(/^param (\w+)/, "`$1`:")
          .replaceAll(/\s+/g, " ")
          .trim()}`,
    )
    .join("\n");
}

/** The package's own constants that the signatures of the exports name, after `typeof`. */
function unexportedConstants(exports: readonly Described[]): readonly Described[] {
  const exported = exports.flatMap(({ declarations }) => declarations);
  return [...new Set(exported.flatMap(declarationsNamedBy))]
    .filter((declaration) => !exported.includes(declaration))
    .flatMap((each) => (Node.hasName(each) ? { name: each.getName(), declarations: [each] } : []))
    .sort(byName);
}

/** The types that the exports of one entry point lead to, step by step, and that it does not export. */
export function typesMissingFrom(exports: readonly Described[]): readonly string[] {
  const exported = exports.flatMap(({ declarations }) => declarations);
  const reached = new Set(exported);
  // A set also visits what is added during the loop.
  for (const node of reached) {
    for (const named of declarationsNamedBy(node)) reached.add(named);
  }
  return (
    [...reached]
      .filter((declaration) => !exported.includes(declaration))
      // A constant after `typeof` is not a type.
      .filter((declaration) => !Node.isVariableDeclaration(declaration))
      .map((each) => (Node.hasName(each) ? each.getName() : each.getText()))
      .sort()
  );
}

/** Whether the entry point of the declaration's own folder is another one. That one describes it. */
function isOfOtherEntry(declaration: Node | undefined, entry: string): boolean {
  const [, folder] =
    /\/dist\/src(\/core|\/trace)\//.exec(declaration?.getSourceFile().getFilePath() ?? "") ?? [];
  return folder !== undefined && !entry.endsWith(folder);
}

/** The exported name, and the declared one if it differs. */
function nameWithOrigin({ name, declarations: [first] }: Described): string {
  const declared = first !== undefined && Node.hasName(first) ? first.getName() : name;
  return declared === name ? `\`${name}\`` : `\`${declared}\` as \`${name}\``;
}

function declarationsNamedBy(node: Node): readonly Node[] {
  return node
    .getDescendantsOfKind(SyntaxKind.Identifier)
    .filter(
      (name) => name.getFirstAncestor((it) => isHiddenMember(it) || Node.isJSDoc(it)) === undefined,
    )
    .flatMap((name) => name.getSymbol() ?? [])
    .flatMap((symbol) => (symbol.getAliasedSymbol() ?? symbol).getDeclarations())
    .filter((it) => Node.isStatement(it) || Node.isVariableDeclaration(it));
}

function isHiddenMember(node: Node): boolean {
  return Node.isClassDeclaration(node.getParent()) && isHidden(node);
}

/** Joins the lines of each paragraph. Lists and code keep theirs. */
function linesOf(comment: string): string {
  const parts = comment.trim().split(/(```[\s\S]*?```)/);
  const joined = (text: string) => text.replaceAll(/(?<=\S)\n(?![\n-]|\d+\. |$) */g, " ");
  return parts.map((part) => (part.startsWith("```") ? part : joined(part))).join("");
}

function byName(one: Described, other: Described): number {
  return one.name.localeCompare(other.name, "en");
}
