import { readFileSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { HOST_CALLS } from "../../../src/prove/code-proof/host-contract.ts";
import { HOST_QUERIES } from "../../../src/prove/code-proof/host-queries.ts";
import type { Row } from "./rows.ts";
import type { Tagged } from "./tags.ts";

const PAGE = resolve(import.meta.dirname, "../../../spec/CLAIMS.md");

/** The marks between which the table stands, the first of which names its source. */
const BEGIN =
  "<!-- claims: written by UPDATE_README=1, from spec/data/claims.json and the tags @claim -->";
const END = "<!-- end of claims -->";

/** The claims as a table. Code and tests are named without links: the package has neither. */
export function claimsTable(rows: readonly Row[]): string {
  return [
    "| claim | § | in the specification | theorem, model or measurement | in the code | shown by |",
    "|---|---|---|---|---|---|",
    ...rows.map(({ claim, spec, code, tests }) => {
      const operators = spec.map(({ operator, module }) => `[\`${operator}\`](${module})`);
      const cells = [
        claim.claim,
        claim.section,
        operators.join(", "),
        evidenceOf(claim),
        code.map((each) => placeOf(each, claim)).join(", "),
        [...new Set(tests.map(({ file }) => relative("test", file)))].join(", "),
      ];
      return `| ${cells.join(" | ")} |`;
    }),
  ].join("\n");
}

function evidenceOf(claim: Row["claim"]): string {
  if (claim.measured === undefined) return describeProof(claim);
  const measured = `[measured](../docs/measurements.md#${claim.measured})`;
  return claim.proof === undefined ? measured : `${describeProof(claim)}; ${measured}`;
}

function describeProof({ proof, theorems = [], ofCode, model, onlyTested }: Row["claim"]): string {
  const listed = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(", ");
  if (proof !== undefined) return `[${proof}](proofs/${proof}Proof.tla): ${listed(theorems)}`;
  if (ofCode !== undefined) return `[Code](proofs/CodeLemmas.tla): ${listed(ofCode)}`;
  if (model !== undefined) return `model \`${model}\``;
  return onlyTested === undefined ? "none" : `none: ${onlyTested}`;
}

/** A function, with its file below src/, and with what `lockstep prove Code` adds to the claim. */
function placeOf({ symbol, file }: Tagged, { proof = "", measured }: Row["claim"]): string {
  const path = relative("src", file);
  const named = (mark: string) => `\`${symbol}\` (${path}, ${mark})`;
  // The proof of the code says nothing about progress.
  const isAboutProgress = proof.endsWith("Availability") || measured !== undefined;
  if (!path.startsWith("core/") || isAboutProgress) return named("only tested");
  const hasContract = Object.hasOwn(HOST_CALLS, symbol) || Object.hasOwn(HOST_QUERIES, symbol);
  return named(
    `[proved${hasContract ? "" : " inside its callers"}](../docs/theorems.md#the-proof-of-the-code)`,
  );
}

/** The table that the page has. */
export function tableInPage(): string {
  const { text, from, to } = find();
  return text.slice(from, to).trim();
}

export function updatePage(table: string): void {
  const { text, from, to } = find();
  writeFileSync(PAGE, `${text.slice(0, from)}\n\n${table}\n\n${text.slice(to)}`);
}

function find() {
  const text = readFileSync(PAGE, "utf8");
  const at = text.indexOf(BEGIN);
  const to = text.indexOf(END, at);
  if (at < 0 || to < 0) throw new Error(`${PAGE} has no place for the claims`);
  return { text, from: at + BEGIN.length, to };
}
