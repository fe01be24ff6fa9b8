/** Makes the edits of a guide in a copy of the clone, and runs its commands in order. */
import { expect } from "vitest";
import type { useCopiedClone } from "../tools/copied-clone.ts";
import { ELLIPSIS, readDocument } from "./documents.ts";

type Clone = Pick<ReturnType<typeof useCopiedClone>, "edit" | "lockstep">;

const GUIDES = ["docs/change-the-spec.md", "docs/models.md", "spec/extensions/IDEAS.md"]
  .map(readDocument)
  .join("\n");

/** The section whose title begins with these words, with its subsections. */
function readSection(title: string): string {
  const heading = new RegExp(`^(#+) ${title}`, "m").exec(GUIDES);
  if (heading === null) throw new Error(`no guide has the section "${title}"`);
  const rest = GUIDES.slice(heading.index + heading[0].length);
  return rest.split(new RegExp(`^#{1,${heading[1]?.length}} `, "m"))[0] ?? "";
}

/** Follows the sections with these titles. Gives the result of each command. */
export async function followGuide(clone: Clone, titles: readonly string[]) {
  const text = titles.map(readSection).join("");
  const results = [];
  for (const [, kind, block = ""] of text.matchAll(/^```(diff|console)\n(.*?)\n```$/gms)) {
    if (kind === "diff") for (const edit of readDiff(block.split("\n"))) clone.edit(...edit);
    else results.push(await runBlock(clone, block.split("\n")));
  }
  return results;
}

/** The edits of all diffs in these sections. */
export function listEdits(titles: readonly string[]) {
  const diffs = titles
    .map(readSection)
    .join("")
    .matchAll(/^```diff\n(.*?)\n```$/gms);
  return [...diffs].flatMap(([, block = ""]) => readDiff(block.split("\n")));
}

function readDiff([header = "", ...lines]: readonly string[]) {
  return lines
    .join("\n")
    .split("\n@@\n")
    .map((hunk) => {
      const without = (sign: string) =>
        hunk
          .split("\n")
          .flatMap((line) => (line.startsWith(sign) ? [] : line.slice(1)))
          .join("\n");
      return [header.replace("--- ", ""), without("+"), without("-")] as const;
    });
}

/** Runs the command of a block, which must print each piece that the block shows. */
async function runBlock({ lockstep }: Clone, [command = "", ...shown]: readonly string[]) {
  const result = await lockstep(command.replace(/^\$ (npx lockstep|npm) /, ""));
  for (const piece of shown.flatMap((line) => line.split(ELLIPSIS)))
    expect(result.stderr + result.stdout, command).toContain(piece);
  return result;
}
