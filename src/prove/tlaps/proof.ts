/** The modules of a TLAPS proof: which of them need a check, and what they state and assume. */
import { createHash } from "node:crypto";
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { splitTokens } from "../../tla/edits/outline.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { foldersAround, specFolders } from "../../tla/setup/spec-folders.ts";

export const TLAPS_FOLDER = join(packageFolder(), "spec", "tlaps");

/** The top module of each proof of the package. */
export const TLAPS_PROOFS: ReadonlyMap<string, string> = new Map([
  ["Raft", join(TLAPS_FOLDER, "raft", "RaftSafety.tla")],
  ["SafeRaft", join(TLAPS_FOLDER, "safe-raft", "SafeRaftSafety.tla")],
]);

/** A theorem without its proof, or an assumption. */
export interface Statement {
  readonly name: string;
  readonly line: number;
  readonly text: string;
}

export interface ProofModule {
  readonly name: string;
  readonly file: string;
  readonly text: string;
  /** The SHA-256 of its text, and of all modules that it extends. */
  readonly digest: string;
  readonly theorems: readonly Statement[];
  readonly assumptions: readonly Statement[];
  /** tlapm believes the theorems and the USEs of a module that it only extends. */
  readonly needsCheck: boolean;
}

const THEOREM = /^(THEOREM|LEMMA|PROPOSITION|COROLLARY)$/;
const ASSUMPTION = /^(ASSUME|ASSUMPTION|AXIOM)$/;
const COMMENT = /\\\*.*|\(\*[\s\S]*?\*\)/g;
/** The start of a proof, or of another theorem. */
const END_OF_THEOREM = /\b(PROOF|BY|OBVIOUS|OMITTED)\b|(?<!<)<(\d+|[+*])>|\n(THEOREM|LEMMA|={4})|$/;
/** A line that begins with a definition, a keyword or a rule. */
const END_OF_ASSUMPTION = /\n(\w+(\(.*?\))?\s*==|[A-Z]{3,}\b|[-=]{4})|$/;

/** All modules of a proof but TLAPS's library. Each comes after those that it extends. */
export function readTlapsProof(file: string): ProofModule[] {
  const folder = realpathSync(dirname(file));
  const home = dirname(dirname(folder));
  // In a copy of `spec/`, the proof is about that copy.
  const isInCopy = basename(dirname(folder)) === "tlaps" && existsSync(join(home, "Raft.tla"));
  const folders = [
    folder,
    ...(isInCopy ? specFolders(home) : foldersAround(folder)),
    ...specFolders(),
    ...[...TLAPS_PROOFS.values()].map((top) => dirname(top)),
  ];
  const all = readModules(basename(file, ".tla"), folders);
  // Projects keep a copy of it for TLC. Its theorems name the back ends, and have no proofs.
  all.delete("TLAPS");
  return [...all]
    .map(([name, module]) => {
      const names = [...readModules(name, folders).keys()].sort();
      return { name, module, texts: names.flatMap((each) => all.get(each)?.text ?? []) };
    })
    .sort((one, other) => one.texts.length - other.texts.length)
    .map(({ name, module, texts }) => {
      const digest = createHash("sha256").update(JSON.stringify(texts)).digest("hex");
      return { name, file: module.file, text: module.text, digest, ...readStatements(module.text) };
    });
}

/** What a module states and assumes. */
export function readStatements(text: string) {
  const tokens = splitTokens(text);
  const lines = text.split("\n");
  const theorems: Statement[] = [];
  const assumptions: Statement[] = [];
  for (const [at, { text: word, line, column }] of tokens.entries()) {
    // An ASSUME with a PROVE belongs to a theorem or a step.
    if (word === "PROVE") assumptions.pop();
    if (!THEOREM.test(word) && !ASSUMPTION.test(word)) continue;
    const name = tokens[at + 2]?.text === "==" ? (tokens[at + 1]?.text ?? "") : "";
    const isTheorem = THEOREM.test(word);
    const from = [lines[line - 1]?.slice(column), ...lines.slice(line)].join("\n");
    const code = from.replace(COMMENT, "");
    const statement = {
      name,
      line,
      text: code.slice(0, code.search(isTheorem ? END_OF_THEOREM : END_OF_ASSUMPTION)).trimEnd(),
    };
    (isTheorem ? theorems : assumptions).push(statement);
  }
  const needsCheck = theorems.length > 0 || tokens.some((token) => token.text === "USE");
  return { theorems, assumptions, needsCheck };
}
