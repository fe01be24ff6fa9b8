/** Writes docs/reference/commands.md from the help of each command, and from its table of options. */
import { posix } from "node:path";
import type { Command, ListedCommand } from "../../../src/cli/command.ts";
import { fullHelp } from "../../../src/cli/help.ts";
import { optionsIn } from "../../../src/cli/option-table.ts";
import { layOutPage, PIPE_COLUMNS } from "../../../src/support/layout.ts";

type Option = ReturnType<typeof optionsIn>[number];

const INTRODUCTION = `# Commands

This page is made from the help of the commands. \`lockstep COMMAND --help --verbose\` prints the same. An option's default is in parentheses.

With \`--json\`, standard output is one JSON document, and progress goes to standard error. Commands create the missing folders of the files that they write.

These spellings mean the same in each command that has such an option:

- A duration may have units, as in \`500ms\`, \`90s\` or \`1h30m\`. \`--for\` and \`--seconds\` are one option.
- \`--format json\` prints JSON, and \`--report junit=FILE\` writes JUnit XML.
- \`-\` is standard output in \`--report FORMAT=-\`, and standard input as the trace of \`check\`, \`verify\`, \`replay\` or \`explore\`. It is a path if another report has standard output, or if a trace has that name and nothing is piped in.
- \`--minimize\` is \`--minimise\`, \`fuzz --list\` is \`--list-rules\`, and \`cluster --faults\` is \`--chaos\`.

| exit code | meaning |
|---|---|
| 0 | Everything holds, or is done. |
| 1 | Something that was checked or expected does not hold. |
| 2 | Bad usage or input. |
| 3 | The machine lacks something. |`;

/**
 * The whole page.
 *
 * @param inSingleFile the names of the commands that `lockstep.mjs` has
 */
export async function commandReference(
  commands: readonly ListedCommand[],
  inSingleFile: readonly string[],
): Promise<string> {
  const rows = commands.map(({ name, summary }) => {
    const isIncluded = inSingleFile.includes(name) ? "yes" : "no";
    return `| [\`${name}\`](#lockstep-${name}) | ${summary} | ${isIncluded} |`;
  });
  const overview = ["| command | does | in `lockstep.mjs` |", "|---|---|---|", ...rows].join("\n");
  const sections = await Promise.all(commands.map(async ({ load }) => section(await load())));
  return `${[INTRODUCTION, overview, ...sections].join("\n\n")}\n`;
}

/** Lines that belong together: the usage, indented lines, or a paragraph. */
const BLOCK = /^Usage: .*(\n .*)*|^ .*(\n .*)*|^\S.*(\n(?![A-Z][a-z]+( codes)?: )\S.*)*/gm;

function section(command: Command): string {
  const { name, options: table } = command;
  const help = layOutPage(fullHelp(command), PIPE_COLUMNS);
  const options = optionsIn(table);
  const blocks = [...help.matchAll(BLOCK)].map(([text]) => text);
  const parts = blocks.map((block) => {
    if (block.startsWith("Usage: ")) return code(block.replace(/^.{7}/gm, ""));
    if (!block.startsWith(" ")) return prose(block);
    const listed = optionsListedIn(block, options);
    return listed.length > 0 ? optionTable(listed) : code(block.replace(/^ {2}/gm, ""));
  });
  const listed = blocks.flatMap((block) => optionsListedIn(block, options));
  const others = options.filter((option) => !listed.includes(option));
  if (others.length > 0) parts.push("It also accepts:", optionTable(others));
  return [`## lockstep ${name}`, ...parts].join("\n\n");
}

function optionsListedIn(block: string, options: readonly Option[]): readonly Option[] {
  const names = [...block.matchAll(/^ {2}--([\w-]+)/gm)].map(([, name]) => name);
  return names.flatMap((name) => options.filter((option) => option.name === name));
}

function optionTable(options: readonly Option[]): string {
  const rows = options.map(({ usage, help }) => {
    const cells = [`\`${usage}\``, prose(help)].map((cell) => cell.replaceAll("|", "\\|"));
    return `| ${cells.join(" | ")} |`;
  });
  return ["| option | meaning |", "|---|---|", ...rows].join("\n");
}

function code(text: string): string {
  return `\`\`\`text\n${text}\n\`\`\``;
}

/** A page of the manual, text that is marked as code, an option, or a pattern of file names. */
const LITERAL = /\b(docs|spec)\/[\w-]+\.md|`[^`]+`|(?<![\w-])--[a-z][a-z0-9-]*|\*\.\w+/g;

/** Plain text as Markdown, in one line. */
function prose(text: string): string {
  return text.replaceAll("\n", " ").replace(LITERAL, (literal) => {
    if (/^(docs|spec)\//.test(literal))
      return `[${literal}](${posix.relative("docs/reference", literal)})`;
    return literal.startsWith("`") ? literal : `\`${literal}\``;
  });
}
