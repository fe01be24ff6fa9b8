/** The operator symbols of TLA+, with SANY's names and precedences. */

export interface OperatorSymbol {
  /** The name that stands for all of its spellings. */
  readonly name: string;
  /** Two operators need parentheses if these ranges overlap. */
  readonly low: number;
  readonly high: number;
  /** Whether `a op b op c` means `(a op b) op c`. Otherwise it needs parentheses. */
  readonly isLeftAssociative: boolean;
}

/** Each row has a range, "left" or "none", and operators. Commas separate an operator's spellings. */
function table(rows: string): ReadonlyMap<string, OperatorSymbol> {
  const symbols = new Map<string, OperatorSymbol>();
  for (const row of rows.trim().split("\n")) {
    const [low, high, side, ...operators] = row.trim().split(/\s+/);
    const range = { low: Number(low), high: Number(high), isLeftAssociative: side === "left" };
    for (const spellings of operators.map((each) => each.split(","))) {
      const symbol = { name: spellings[0] ?? "", ...range };
      for (const spelling of spellings) symbols.set(spelling, symbol);
    }
  }
  return symbols;
}

export const PREFIX = table(String.raw`
   4  4 none \lnot,~,\neg
   4 15 none [] <> ENABLED UNCHANGED
  10 13 none SUBSET UNION DOMAIN
  12 12 none -.,-`);

export const INFIX = table(String.raw`
   1  1 none =>
   2  2 none ~> \equiv,<=> -+->
   3  3 left \land,/\ \lor,\/
   5  5 none = /=,# < > \leq,<=,=< \geq,>= \in \notin \subseteq \subset \supset \supseteq
   5  5 none |- |= -| =| := ::= \prec \succ \preceq \succeq \sim \simeq \ll \gg \asymp \approx
   5  5 none \cong \sqsubset \sqsubseteq \sqsupset \sqsupseteq \doteq \propto
   5 14 left \cdot
   6  6 left @@
   7  7 none <: :>
   8  8 none ${"\\"}
   8  8 left \intersect,\cap \union,\cup
   9  9 none .. ...
   9 13 left $$ $ ?? ## \uplus \sqcap \sqcup
   9 13 none !!
   9 14 none \wr
  10 10 left + ++ \oplus,(+)
  10 11 left | || %%
  10 11 none %
  10 13 left \times,\X
  11 11 left - -- \ominus,(-)
  13 13 left * ** & && \odot,(.) \otimes,(\X) \star \o,\circ \bigcirc \bullet
  13 13 none / // \div \oslash,(/)
  14 14 none ^ ^^`);

export const POSTFIX = table("15 15 none ' ^+ ^* ^#");

/** What needs no module, with the number of its operands. */
export const BUILTINS: ReadonlyMap<string, number> = new Map(
  [
    "TRUE FALSE BOOLEAN STRING",
    String.raw`\lnot [] <> ENABLED UNCHANGED SUBSET UNION DOMAIN '`,
    String.raw`=> ~> \equiv -+-> \land \lor = /= \in \notin \subseteq \cdot \ \intersect \union \times`,
  ].flatMap((names, arity) => names.split(" ").map((name) => [name, arity] as const)),
);
