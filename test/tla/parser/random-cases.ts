/** Random modules for the comparison with SANY. The same seed gives the same modules. */
import { nat } from "fast-check";
import { drawValues } from "../../../src/fuzz/moves/draw.ts";

/** Picks from lists. */
export function picker(seed: number): <Item>(items: readonly Item[]) => Item {
  const numbers = drawValues(nat(), { seed, count: 100_003, isBiased: false });
  let next = 0;
  return <Item>(items: readonly Item[]) =>
    items[(numbers[next++ % numbers.length] as number) % items.length] as Item;
}

type Pick = ReturnType<typeof picker>;

/** An `e` is an expression, and an `n` is a new name. */
const FORMS = String.raw`/\ e /\ e ¦ \/ e \/ e ¦ /\ e ¦ \/ e ¦ e /\ e ¦ e \/ e ¦ e => e ¦ e = e
  e \in e ¦ e + e ¦ e - e ¦ e * e ¦ e \cup e ¦ e \X e ¦ - e ¦ ~ e ¦ DOMAIN e ¦ ENABLED e ¦ e '
  IF e THEN e ELSE e ¦ CASE e -> e [] e -> e ¦ CASE e -> e [] OTHER -> e ¦ LET n == e IN e
  \E n \in e : e ¦ CHOOSE n \in e : e ¦ ( e ) ¦ { e } ¦ { e : n \in e } ¦ { n \in e : e } ¦ e .a
  << e , e >> ¦ e [ e ] ¦ [ n \in e |-> e ] ¦ [ e EXCEPT ![ e ] = e ] ¦ [ e -> e ] ¦ Len ( e )`
  .split(/\s*[¦\n]\s*/)
  .map((form) => form.split(" "));

/** A formula without added parentheses, whose lines often begin at or beside a bullet's column. */
export function randomFormula(pick: Pick): string {
  let names = 0;
  const tokensOf = (depth: number): readonly string[] =>
    depth === 0 || pick([1, 2, 3, 4]) === 1
      ? [pick(["x", "y", "c", "1"])]
      : pick(FORMS).flatMap((each) => {
          if (each === "e") return tokensOf(depth - 1);
          return each === "n" ? `n${names++}` : each;
        });
  const lines = [];
  const bullets = [2];
  let line = " ";
  for (const token of tokensOf(3)) {
    const isBullet = token === "/\\" || token === "\\/";
    if (pick(isBullet ? [true, false] : [true, ...new Array(11).fill(false)])) {
      lines.push(line);
      line = " ".repeat(Math.max(0, pick(bullets.slice(-3)) + pick([-1, -1, -1, -1, -2, 0, 2])));
    }
    if (isBullet) bullets.push(line.length + 1);
    line += ` ${token}`;
  }
  return [...lines, line].join("\n");
}

const INSERTS = [
  ...String.raw`' [] <> ~ - /\ \/ = ( ) UNCHANGED ENABLED SUBSET \X % @ , : LOCAL => \in`.split(
    " ",
  ),
  ..."\n\t ",
];

/** The module without its line comments, and with one token removed, replaced or added. */
export function mutated(text: string, pick: Pick): string {
  const tokens = text.replace(/\\\*.*/g, "").match(/\w+|\s+|[\\/][\\/\w]+|[=<>|-]+|./g) ?? [];
  const at = pick([...tokens.keys()]);
  const old = tokens[at] as string;
  const alike = pick(tokens.filter((each) => /^\w/.test(each) === /^\w/.test(old)));
  const insert = pick(INSERTS);
  const replacement = pick(["", alike, alike, alike, old + insert, old + insert, insert]);
  return tokens.map((each, i) => (i === at ? replacement : each)).join("");
}
