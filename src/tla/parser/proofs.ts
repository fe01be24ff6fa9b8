/**
 * Removes TLAPS proofs from the tokens of a module. No model depends on a proof, so this only finds
 * where each one ends. TLAPS reports the mistakes inside it.
 */
import { unread } from "./mistake.ts";
import { POSTFIX } from "./operator-table.ts";
import type { Token } from "./tokens.ts";

const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

const THEOREMS = words("THEOREM LEMMA PROPOSITION COROLLARY");
const PROOF_WORDS = words("PROOF BY OBVIOUS OMITTED");
const OPENERS = words("( [ { << LET");
const CLOSERS = words(") ] ]_ } >> >>_ IN");
/** The keywords that can follow an operand inside an expression. */
const CONTINUERS = words("THEN ELSE");
/** After `!`, these select a part of a formula. */
const SELECTORS = words(": << >>");

/**
 * The tokens without proofs, USE and HIDE. A theorem of the form ASSUME … PROVE is removed too,
 * because only a proof can refer to it.
 *
 * @throws UnreadError for a proof whose end is not found
 */
export function removeProofs(tokens: readonly Token[]): readonly Token[] {
  return new ProofRemover(tokens).run();
}

class ProofRemover {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  run(): readonly Token[] {
    const kept: Token[] = [];
    for (let token = this.#token; token !== undefined; token = this.#token) {
      const start = this.#at++;
      if (THEOREMS.has(token.text)) {
        if (this.#tokens[this.#at + 1]?.text === "==") this.#at += 2;
        const hasAssumptions = this.#skip("ASSUME");
        if (hasAssumptions) this.#skipPast("PROVE", token);
        this.#skipExpressions();
        if (!hasAssumptions) kept.push(...this.#tokens.slice(start, this.#at));
        this.#skipProof(token);
      } else if (token.text === "USE" || token.text === "HIDE") this.#skipFacts();
      else if (token.kind === "step" || PROOF_WORDS.has(token.text))
        unread("a proof that follows no theorem", token.place);
      else kept.push(token);
    }
    return kept;
  }

  get #token(): Token | undefined {
    return this.#tokens[this.#at];
  }

  #skip(text: string): boolean {
    const isThere = this.#token?.text === text;
    if (isThere) this.#at++;
    return isThere;
  }

  /** Each level of steps ends with QED. So a proof ends at a QED after whose proof no step follows. */
  #skipProof(theorem: Token): void {
    for (;;) {
      this.#skip("PROOF");
      if (this.#skip("BY")) this.#skipFacts();
      else if (!this.#skip("OBVIOUS")) this.#skip("OMITTED");
      if (this.#token?.kind !== "step") return;
      this.#skipPast("QED", theorem);
    }
  }

  #skipPast(word: "PROVE" | "QED", theorem: Token): void {
    while (!this.#skip(word)) {
      const token = this.#tokens[this.#at++];
      if (token === undefined || THEOREMS.has(token.text))
        unread(`a theorem that lacks its ${word}`, theorem.place);
      if (token.text === "ASSUME") this.#skipPast("PROVE", theorem);
    }
  }

  /** What follows BY, USE or HIDE. */
  #skipFacts(): void {
    this.#skip("ONLY");
    if (!/^DEFS?$/.test(this.#token?.text ?? "")) this.#skipExpressions();
    if (!this.#skip("DEF") && !this.#skip("DEFS")) return;
    do {
      this.#skip("MODULE");
      this.#at++;
    } while (this.#skip(",") || this.#skip("!"));
  }

  /** Outside brackets, a list of expressions ends where no operator or comma follows an operand. */
  #skipExpressions(): void {
    let depth = 0;
    let isAfterOperand = false;
    for (let token = this.#token; token !== undefined; token = this.#tokens[++this.#at]) {
      const { kind, text } = token;
      // `-.` only begins the definition of the prefix minus.
      const continues = (kind === "symbol" && text !== "-.") || CONTINUERS.has(text);
      if (depth === 0 && isAfterOperand && !continues) return;
      if (kind === "end" || kind === "rule" || THEOREMS.has(text)) return;
      const isSelector = SELECTORS.has(text) && this.#tokens[this.#at - 1]?.text === "!";
      if (!isSelector) depth += Number(OPENERS.has(text)) - Number(CLOSERS.has(text));
      isAfterOperand = isSelector || endsOperand(token);
    }
  }
}

function endsOperand({ kind, text }: Token): boolean {
  return kind === "symbol" ? /^([)\]}@]|>>)$/.test(text) || POSTFIX.has(text) : kind !== "keyword";
}
