/** Small modules that aim at the places where a parser of TLA+ can differ from SANY. */
import { BUILTINS, INFIX } from "../../../src/tla/parser/operator-table.ts";

/** The texts of modules by their names. The root is M. */
export type Case = Readonly<Record<string, string>>;

export function moduleText(name: string, body: string): string {
  return `---- MODULE ${name} ----\n${body}\n====\n`;
}

const HEAD = "EXTENDS Integers, Sequences\nCONSTANT c\nVARIABLES x, y\n";

export const units = (body: string): Case => ({ M: moduleText("M", HEAD + body) });
export const formula = (body: string): Case => units(`F ==\n${body}`);

/** One text a line, or several with ¦ between them. ¶ is a new line and → is a tab. */
function list({ raw }: TemplateStringsArray): readonly string[] {
  const texts = raw
    .join("")
    .trim()
    .split(/\s*[\n¦]\s*/);
  return texts.map((text) => text.replaceAll("¶", "\n").replaceAll("→", "\t"));
}

/** Each template with each filling in place of §. */
function filled(templates: readonly string[], fillings: readonly string[]): readonly string[] {
  return templates.flatMap((template) => fillings.map((each) => template.split("§").join(each)));
}

const BEFORE_BULLETS = [
  "\t",
  " \t",
  "       ",
  "        ",
  "(*é*)   ",
  "(*😀*)  ",
  "(*😀*)   ",
  "(*\t*)",
  "(*漢*)   ",
  "\f       ",
  "\u00a0       ",
  "(*\u2028*)   ",
  "(*\u0085*)   ",
];

const lists = [
  ...filled(
    list`¶§/\ x¶        /\ \/ y¶§   \/ c¶§/\ y ¦ ¶        \/ x¶§\/ y¶§=> c`,
    BEFORE_BULLETS,
  ),
  ...filled(
    list`¶  /\ §¶  /\ y ¦ ¶  /\ y¶  /\ §¶  \/ c ¦ ¶  /\ §¶ /\ y ¦ ¶  /\ §¶   /\ y ¦ ¶  \/ §¶  = y`,
    list`x ¦ IF x THEN y ELSE c ¦ \E i \in c : i ¦ LET G == x IN G ¦ CASE x -> y ¦ ~x ¦ x => y
      \/ x ¦ (/\ x)`,
  ),
  ...list`/\ x¶\land y ¦ \land x¶\land y ¦ \lor x¶\/ y ¦ ∧ x¶∧ y ¦ x ∈ c ¦ /\ (x¶/\ y) ¦ /\ {x,¶y}
    /\ IF x¶THEN y¶ELSE c ¦ IF /\ x¶   /\ y THEN c ELSE x ¦ CASE /\ x -> /\ y [] c -> x
    /\ CASE x -> y¶[] c -> x ¦ CASE x -> CASE y -> c [] c -> x [] OTHER -> y
    CASE x -> /\ CASE y -> c¶     [] c -> x ¦ /\ LET G == /\ x¶   IN G ¦ LET G == /\ x H == y IN G
    ~ /\ x¶  /\ y¶= c ¦ x = /\ y¶    /\ c¶ + 1 ¦ /\ x¶' ¦ /\ x¶[1] ¦ /\ x¶.a ¦ /\ /\ x¶   /\ y¶/\ c
    /\ x /\ y¶/\ c ¦ /\ x \/ y¶/\ c ¦ /\¶ x¶/\¶ y ¦ /\¶x ¦ x /\ /\ y¶     /\ c¶  /\ x ¦ /\ Len¶(x)
    <</\ x, /\ y>> ¦ {/\ x : i \in c} ¦ [/\ x¶ /\ y]_x ¦ [i \in /\ x |-> /\ y] ¦ /\ x¶(* *)/\ y
    x \/ /\ y¶     /\ c¶  /\ x ¦ /\ x¶/\ y¶\/ c¶\/ x ¦ ¶  \/ x¶/\ y¶\/ c ¦ /\ "é→" = /\ x¶                  /\ y`,
].map(formula);

const SYMBOLS = [...INFIX.keys()];
const USUAL = list`=> ¦ <=> ¦ /\ ¦ = ¦ \cup ¦ \ ¦ .. ¦ + ¦ - ¦ % ¦ * ¦ \div ¦ \X ¦ ^ ¦ \o`;

/** A module that defines the symbols, unless TLA+ does. */
function defining(symbols: readonly string[], body: string): Case {
  const own = new Map(symbols.map((each) => [INFIX.get(each)?.name ?? "", each]));
  const lines = [...own].flatMap(([name, each]) => (BUILTINS.has(name) ? [] : `a ${each} b == a`));
  return { M: moduleText("M", `CONSTANT c\n-. a == a\n${lines.join("\n")}\nF == ${body}`) };
}

const precedence = [
  ...SYMBOLS.map((op) => defining([op], `c ${op} c ${op} c`)),
  ...SYMBOLS.map((op, i) => {
    const other = SYMBOLS[(i + 3) % SYMBOLS.length] as string;
    return defining([op, other], `c ${op} c ${other} c`);
  }),
  ...filled(
    filled(list`§ x ¤ y`, list`- ¦ ~ ¦ SUBSET ¦ DOMAIN ¦ UNCHANGED ¦ []`).map((each) =>
      each.replace("¤", "§"),
    ),
    USUAL,
  ).map(formula),
  ...SYMBOLS.map((op) => defining([op], `c ${op} - c`)),
  ...filled(list`§ - x ¦ § -(x) ¦ x * § - y`, list`- ¦ ~ ¦ SUBSET ¦ DOMAIN ¦ ENABLED ¦ <>`).map(
    formula,
  ),
  ...filled(
    list`{§ : i \in x}`,
    list`x /\ i \in c ¦ ~ i \in c ¦ 1 \in c ¦ i[1] \in c ¦ /\ i \in c ¦ i' \in c ¦ Len(i) \in c ¦ IF x THEN y ELSE i \in c ¦ LET G == 1 IN i \in c ¦ i \notin c`,
  ).map(formula),
  ...filled(
    list`x[§] ¦ x[1][§] ¦ x[y, §] ¦ x[§, y] ¦ [x EXCEPT ![§] = 1] ¦ [§ -> c] ¦ [§]_x ¦ {§} ¦ <<§>> ¦ Len(§)`,
    list`y \in c ¦ <<y>> \in c ¦ 1 \in c ¦ y \in c /\ x ¦ x /\ y \in c ¦ y.a \in c ¦ (y \in c)`,
  ).map(formula),
  ...filled(list`x § - y ¦ x § ~ y = c ¦ x § UNION y \cup c`, USUAL).map(formula),
  ...list`- - x ¦ ~ ~ x ¦ -x' ¦ x'[1] ¦ x[1]' ¦ x.a' ¦ x'.a ¦ -x[1] ¦ DOMAIN x.a ¦ -(x) + y ¦ -(x)^2
    ~(x) = y ¦ ~(x)' ¦ SUBSET (x)[1] ¦ DOMAIN(x) \cup y ¦ SUBSET SUBSET x ¦ UNION DOMAIN x ¦ x -1
    x--1 ¦ x<-1 ¦ x=-1 ¦ 1..-1 ¦ x-(y) ¦ (x \X y) \X c ¦ x \X (y \X c) ¦ x \X y \times c ¦ [] <> x
    ENABLED x' = y ¦ UNCHANGED x' ¦ ~ [] x ¦ [] ~ x ¦ - ~ x ¦ -(x, y) ¦ +(x, y) ¦ ~(x, y) ¦ (-x)'
    1 + IF x THEN 1 ELSE 2 + 3 ¦ ~ \E i \in c : i /\ x ¦ x /\ \A i \in c : i \/ y ¦ (x)(y) ¦ x^-1
    CHOOSE i \in c : i => y ¦ LET G == 1 IN G' ¦ IF x THEN y ELSE c[1] ¦ {x \in c} ¦ {x \in c, y}
    {i \in c : i \in x} ¦ {x \in c : y \in c} ¦ {<<i, j>> \in c : i} ¦ {i : i \in c, j \in x}
    {\E i \in c : i \in x} ¦ {\E i \in c : i : j \in x} ¦ {CHOOSE i \in c : i \in x} ¦ [x \in c]_y
    {i + 1 \in c : i \in x} ¦ {(i \in c) : i \in x} ¦ [i, j \in c |-> i] ¦ [<<i>> \in c, j \in x |-> i]
    [x -> y \cup c] ¦ [][x]_<<x, y>> /\ c ¦ [x]_y.a ¦ [x]_y[1] ¦ <<x>>_y' ¦ <<x, y>>_y ¦ <<>>_y ¦ WF_x(y)
    WF_<<x>>(y) ¦ WF_(x)(y) ¦ SF_x (y) /\ c ¦ [x]_Len(y) ¦ x[] ¦ x[1, 2][3] ¦ <<x>>[1] ¦ [a |-> 1].a
    "a"[1] ¦ 1[1] ¦ x.IF ¦ x.DOMAIN ¦ x.TRUE ¦ [TRUE |-> 1] ¦ [STATE |-> 1] ¦ x.1a ¦ x . a ¦ x.WF_a
    \E i, j : i ¦ \E <<i>> : i ¦ \E i \in c, j : i ¦ CHOOSE <<i, j>> : i ¦ CHOOSE i, j \in c : i
    {i, j \in c : i} ¦ CASE OTHER -> 1 ¦ \E <<>> \in c : x ¦ \forall i \in c : i ¦ \exists i : i
    \EE i \in c : i ¦ \Ei \in c : i ¦ x \inc ¦ x \in{1} ¦ x\cupy ¦ x \c ¦ x \o1 ¦ x \b ¦ {1}\{2}`.map(
    formula,
  ),
];

const comments = filled(
  list`1 § + 2 ¦ 1 §¶+ 2 \* *)`,
  list`(* *) ¦ (**) ¦ (*) ¦ (*)*) ¦ (***) ¦ (* (* *) *) ¦ (* (*) *) ¦ (* (**) *) ¦ (* \* *) ¦ \* (*
    (* "*)" *) ¦ (* "(*" *) ¦ *) ¦ (* *)*) ¦ (*¶====¶*) ¦ \* ==== ¦ (* ---- MODULE N ---- *) ¦ (*.*)
    (*. (* *) *) ¦ (* (*. *) *) ¦ (* .*) ¦ (* (*)) *) ¦ (* ((* *) *) ¦ (* \*) ¦ \*) ¦ (\* a¶) ¦ (*(*)*)*)
    (* --algorithm a begin skip end algorithm *) ¦ \* \u000a + 5 ¦ (* \u002a) + 5 (* *) ¦ \* C:\users`,
).map(formula);

const CHARACTERS = [..."\r\f\v\0\x01\x1a\x7f\u0085\u00a0\u00ff\u0100\u2028\ufeff\uffffé漢😀`'\t"];
const PLAIN = units("F == /\\ x \\* one\n     /\\ y").M as string;

const encodings = [
  ...filled(list`1 \* a§ + 2 ¦ 1 (* § *) ¦ 1 §+ 2`, CHARACTERS).map(formula),
  // SANY's XML cannot hold control characters.
  ...[..."\r\t\x7f\u0085\u00a0\u00ff\u0100\u0180\u2028\ufeffé漢яπ😀🂡`'"].map((each) =>
    formula(`"a${each}b"`),
  ),
  ...CHARACTERS.flatMap((each) => [{ M: each + PLAIN }, { M: PLAIN + each }]),
  ...["\r\n", "\r", "\n\r", "\r\r\n"].map((end) => ({ M: PLAIN.replaceAll("\n", end) })),
];

const literals =
  list`"" ¦ "\n\t\r\\\"" ¦ "\a" ¦ "\'" ¦ "\u0041" ¦ "\\u0041" ¦ "\0" ¦ "a¶b" ¦ "a ¦ "(*" ¦ "\*"
  "\\*" ¦ "====" ¦ " a " ¦ " " ¦ "a  b" ¦ "<&>" ¦ "]]>" ¦ "a""b" ¦ "<1>" ¦ "$Other" ¦ "\\" ¦ "\\n" ¦ "BY"
  CASE "$Other" -> 1 [] x -> 2 ¦ 0 ¦ 007 ¦ 010 ¦ 08 ¦ 00 ¦ 2147483647 ¦ 2147483648 ¦ -2147483648 ¦ 1.5
  1. ¦ .5 ¦ 1..2 ¦ 1...2 ¦ 1.a ¦ 1e3 ¦ 1_000 ¦ 0x10 ¦ \b101 ¦ \B2 ¦ \o17 ¦ \hFF ¦ \Hff ¦ 1 2 ¦ 1<2>3
  <<1>> ¦ <<1>>=<<2>> ¦ <<x<1>> ¦ <<<<1>>>> ¦ STRING ¦ BOOLEAN ¦ Nat ¦ Real ¦ LET 1a == 1 IN 1a
  LET _a == 1 IN _a ¦ LET __ == 1 IN __ ¦ LET 1_ == 1 IN 1_ ¦ LET aWF_b == 1 IN aWF_b ¦ LET WF == 1 IN WF
  LET WF_a == 1 IN 1 ¦ LET a@ == 1 IN 1 ¦ LET TRUE1 == 1 IN TRUE1 ¦ LET ACTIONS == 1 IN 1
  LET TEMPORALS == 1 IN 1 ¦ LET STATES == 1 IN 1 ¦ LET Real == 1 IN Real ¦ LET ASSERT == 1 IN 1`.map(
    formula,
  );

const excepts = filled(
  list`[x EXCEPT ![1] = §] ¦ [x EXCEPT ![§] = 1] ¦ [§ EXCEPT !.a = 1] ¦ [x EXCEPT !.a = 1, !.b[2, 3].c = §]`,
  list`@ ¦ @' ¦ @.a[@] ¦ [@ EXCEPT ![@] = @] ¦ [y EXCEPT ![1] = @] + @ ¦ LET G == @ IN [y EXCEPT !.a = G]
    \E i \in @ : @ ¦ SelectSeq(@, LAMBDA i : @) ¦ @@@ ¦ @ = 1 ¦ x' ¦ []x ¦ @(1) ¦ x \in c`,
)
  .concat(list`[x EXCEPT ! = 1] ¦ [x EXCEPT !.a == 1] ¦ [x EXCEPT ![] = 1] ¦ [x' EXCEPT !.a = @']
    [x EXCEPT !.a = x', !.b = @'] ¦ [x EXCEPT !.IF = 1] ¦ [x EXCEPT !.a=-1] ¦ [x EXCEPT !.a = 1,]
    [x EXCEPT !.a = \E @ \in c : 1] ¦ [x EXCEPT !.@ = 1] ¦ [a |-> 1, a |-> 2] ¦ [a : c, a : c]`)
  .map(formula);

const USED = list`G == 1 ¦ LOCAL G == 1¶H == G ¦ CONSTANT c¶G == c ¦ VARIABLE x¶G == x' ¦ CONSTANT k¶G == k'
  CONSTANT k¶ASSUME k > 0¶G == 1 ¦ CONSTANT k(_)¶G == k(1) ¦ LOCAL INSTANCE Naturals¶G == 1 + 1
  EXTENDS Naturals¶VARIABLE k¶G == k + 1 ¦ INSTANCE Naturals¶CONSTANT k¶G == k + 1 ¦ ASSUME G == TRUE
  CONSTANT k¶ASSUME G == k = 1 ¦ CONSTANT k¶THEOREM G == k = 1
  CONSTANT k¶RECURSIVE G¶G == k ¦ CONSTANT k¶G[i \in k] == G[i] ¦ G == INSTANCE Naturals`;

const instances = list`INSTANCE N¶F == G ¦ LOCAL INSTANCE N¶G == 2 ¦ I == INSTANCE N¶F == I!G
  INSTANCE N WITH k <- x¶F == G' ¦ I(k) == INSTANCE N¶F == I(x')!G ¦ INSTANCE N WITH k <- 1¶INSTANCE N WITH k <- 2¶F == G
  I == INSTANCE N WITH k <- Len¶F == I!G ¦ F == \E k \in c : LET INSTANCE N IN G ¦ k == x¶I == INSTANCE N¶ASSUME I!G
  F(k) == LET I == INSTANCE N IN I!G¶H == F(x) ¦ I == INSTANCE N WITH k <- 1, k <- 2 ¦ I == INSTANCE N WITH k <- c¶F == I!+(1, 2)
  I == INSTANCE N WITH k <- LAMBDA i : i'¶F == I!G`.flatMap((body) =>
  USED.map((used) => ({ ...units(body), N: moduleText("N", used) })),
);

const substitutions = filled(
  list`I == INSTANCE N WITH k <- §, v <- x¶F == I!G ¦ INSTANCE N WITH k <- c, v <- §¶F == G ¦ k == §¶v == y¶INSTANCE N¶F == H(1)
    I(v, k) == INSTANCE N¶F == I(§, c)!H(2) ¦ I(v, k) == INSTANCE N¶F == I(x, §)!G ¦ I(v) == INSTANCE N WITH k <- §¶F == I(y)!J!G
    F(v) == LET I == INSTANCE N WITH k <- 1 IN I!G¶K == F(§) ¦ LOCAL I == INSTANCE N WITH v <- §, k <- c¶F == SelectSeq(x, I!H)`,
  list`1 ¦ c ¦ x ¦ x' ¦ <<x, y>> ¦ ENABLED x' ¦ []x ¦ -1`,
).map((body) => ({
  ...units(body),
  N: moduleText(
    "N",
    "CONSTANT k\nVARIABLE v\nLOCAL L == k\nG == v' = L\nH(a) == v\nJ == INSTANCE O WITH o <- v",
  ),
  O: moduleText("O", "CONSTANT o\nG == {o}"),
}));

const chains =
  list`EXTENDS N, O¶F == G ¦ EXTENDS N¶G == 2 ¦ EXTENDS N¶F == G ¦ EXTENDS O¶INSTANCE N¶F == G
  CONSTANT k¶I == INSTANCE N¶F == I!G ¦ CONSTANT k¶I == INSTANCE N¶F == I!J!G ¦ EXTENDS N, N`.flatMap(
    (root) =>
      list`EXTENDS O ¦ LOCAL INSTANCE O ¦ INSTANCE O ¦ CONSTANT k¶J == INSTANCE O ¦ CONSTANT k¶LOCAL J == INSTANCE O
    k == 1¶INSTANCE O`.flatMap((middle) =>
        list`G == 1 ¦ CONSTANT k¶G == k¶ASSUME k`.map((last) => ({
          M: moduleText("M", root),
          N: moduleText("N", middle),
          O: moduleText("O", last),
        })),
      ),
  );

const names =
  list`I(I) == INSTANCE Naturals ¦ F(F(_)) == 1 ¦ F == LET G(G) == 1 IN 1 ¦ F == [STATE : c] ¦ CONSTANT c ¦ CONSTANT x
  F(x) == 1 ¦ F(a, a) == 1 ¦ F(F) == 1 ¦ F == F ¦ F == 1¶F == 1 ¦ x == 1 ¦ VARIABLE x ¦ Len == 1
  F == \E x \in c : x ¦ F == \E i, i \in c : i ¦ F == \E i \in c, j \in i : j ¦ F == \E F \in c : F
  F == LET F == 1 IN F ¦ F == LET G == 1 G == 2 IN G ¦ F(a) == LET a == 1 IN a ¦ F == \E i \in c : i¶i == 1
  F == \E i \in {i \in c : i} : i ¦ f[f \in c] == 1 ¦ f[i \in f] == 1 ¦ f[i \in c] == LET f == 1 IN f
  f[i, j \in c, <<k, l>> \in c] == f[i] ¦ f[i \in c] == f(i) ¦ TRUE == 1 ¦ a = b == 1 ¦ a + b == 1 ¦ -. a == 1
  a ^+ == a¶F == x^+ ¦ a ++ a == 1 ¦ F(_ ++ _) == 1 ++ 2 ¦ F(_ + _) == 1 ¦ CONSTANT _ ** _¶F == 1 ** 2
  VARIABLE v(_) ¦ F() == 1 ¦ F == c() ¦ F == Len ¦ LOCAL F == 1¶F == 2 ¦ LOCAL CONSTANT k ¦ LOCAL f[i \in c] == f[i]
  F == LET LOCAL G == 1 IN G ¦ EXTENDS TLC ¦ ASSUME A == c¶A == 1 ¦ THEOREM T == x ¦ AXIOM x ¦ LEMMA x' ¦ F == LET IN 1
  a \X b == 1 ¦ a \circ b == 1 ¦ F == [x |-> 1] ¦ F == {i : i \in c, i \in c} ¦ f[i \in c] == f[i]' + x`.map(
    units,
  );

const recursion = filled(
  list`§ ¦ F == LET §¶IN 1`,
  list`RECURSIVE R(_)¶R(a) == R(a) ¦ RECURSIVE R(_) ¦ RECURSIVE R(_)¶R(a, b) == 1 ¦ RECURSIVE R¶R == R
    RECURSIVE R(_), S(_)¶R(a) == S(a)¶S(a) == R(a) + x ¦ RECURSIVE R(_)¶RECURSIVE R(_)¶R(a) == 1 ¦ R(a) == R(a)
    R(a) == 1¶RECURSIVE R(_) ¦ RECURSIVE R(_)¶R(a) == a' ¦ RECURSIVE R(_)¶R(a) == R(a') ¦ RECURSIVE R(_)¶R(a) == x' = R(a)
    RECURSIVE R(_, _)¶R(P(_), a) == R(P, P(a))¶S == R(Len, 1) ¦ RECURSIVE R(_, _)¶S == R(1, 1)¶R(P(_), a) == 1
    RECURSIVE R(_, _)¶S == R(Len, 1)¶R(P(_), a) == 1 ¦ RECURSIVE R(_)¶R(P(_)) == R(P) ¦ RECURSIVE R(_)¶R(P(_)) == P(1)¶S == R(Len) ¦ RECURSIVE R(_)¶R(R) == 1
    RECURSIVE R(_)¶S == R(1)¶R(a) == S ¦ RECURSIVE R(_)¶S == LET R(a) == 1 IN 1¶R(a) == 2 ¦ RECURSIVE x¶x == 1
    RECURSIVE _ ++ _¶a ++ b == a ++ b ¦ RECURSIVE R(_)¶R(a) == 1¶R(a) == 2 ¦ RECURSIVE R(_)¶R(a) == []R(a)
    RECURSIVE R(_)¶R(a) == ENABLED a ¦ RECURSIVE R(_)¶R(a) == 1¶S == R(x')' ¦ RECURSIVE R(_)¶R(a) == R(a)' ¦ RECURSIVE R(_)¶R(a) == a¶S == R([]x)
    RECURSIVE R(_)¶S(a) == a'¶R(a) == S(x) ¦ RECURSIVE R(_)¶S == R(1)¶R(P(_)) == 1 ¦ RECURSIVE R(_)¶R(a) == UNCHANGED a`,
).map(units);

const lambdas = filled(
  list`H(P(_)) == P(x)¶F == H(§) ¦ H(P(_, _)) == P(x', 1)¶F == H(§) ¦ H(P(_)) == P(1)'¶F == H(§)`,
  list`LAMBDA a : a ¦ LAMBDA a, b : a ¦ LAMBDA a : a' ¦ LAMBDA a, b : a' ¦ LAMBDA x : 1 ¦ LAMBDA a, a : 1 ¦ Len ¦ +
    (LAMBDA a : a) ¦ LAMBDA a : x' ¦ - ¦ -. ¦ ~ ¦ ' ¦ = ¦ /\ ¦ \cup ¦ SUBSET ¦ UNCHANGED ¦ [] ¦ H ¦ SelectSeq ¦ 1 ¦ (Len)
    LAMBDA a : LAMBDA b : a ¦ LAMBDA a : []a`,
).map(units);

const levels = filled(
  list`F == (§)' ¦ ASSUME § ¦ F == [](§) ¦ F == <>(§) ¦ F == ENABLED (§) ¦ F == {§} ¦ F == []x /\ (§) ¦ F == [x]_(§)
    F == \E i \in (§) : []x ¦ G(a) == []a¶F == G(§) ¦ G(a) == 1¶F == G(§)' ¦ F == IF § THEN []x ELSE x' ¦ F == (§) ~> x
    F == (LET G == § IN 1)' ¦ G == §¶F == []G ¦ F == CHOOSE i \in c : § ¦ F == Len(§)' ¦ F == [a |-> §] ¦ F == [i \in c |-> §]`,
  list`x ¦ x' ¦ c' ¦ [x']_x ¦ []x ¦ ENABLED c ¦ WF_x(x')`,
).map(units);

const functions = filled(
  list`§¶F == f[1] ¦ §¶F == f[1, 2] ¦ §¶F == f[1, 2, 3] ¦ §¶F == (f)[1, 2] ¦ §¶F == f[1][1, 2] ¦ §¶F == f'[1, 2]
    F == LET § IN f[1, 2] ¦ §¶g == f¶F == g[1, 2] ¦ §¶F == [f EXCEPT ![1, 2] = 0] ¦ § + f[1, 2] ¦ § + f[1, 2, 3]`,
  list`f[a \in c] == 1 ¦ f[a, b \in c] == 1 ¦ f[a \in c, b, d \in c] == 1 ¦ f[<<a, b>> \in c] == 1
    f[<<a, b>> \in c, d \in c] == 1 ¦ f == [a \in c |-> 1]`,
).map(units);

const instantiatedFunctions = list`f[a \in {}] == 1 ¦ CONSTANT c¶f[a \in c] == 1`.flatMap((body) =>
  list`I == INSTANCE N¶F == I!f[1, 2] ¦ INSTANCE N¶F == f[1, 2] ¦ I(p) == INSTANCE N¶F == I(1)!f[1, 2]`.map(
    (text) => ({ ...units(text), N: moduleText("N", body) }),
  ),
);

const hiddenPrimes = filled(
  list`G(a) == §¶I == INSTANCE N WITH H <- G ¦ I == INSTANCE N WITH H <- LAMBDA a : §
    E(a) == §¶G(a) == E(a)¶I == INSTANCE N WITH H <- G`,
  list`a ¦ LET u == a IN 1 ¦ LET u == a' IN 1 ¦ LET u == ENABLED a IN 1 ¦ LET K(b) == 1 IN K(a') ¦ LET K(b) == 1 IN K([]a)`,
).map((text) => ({ ...units(text), N: moduleText("N", "CONSTANT H(_)\nVARIABLE x\nP == H(x')") }));

const axioms = filled(
  list`§ c ¦ § A == c ¦ →§ c ¦ F == 1→§ c ¦ ASSUME c § c¶ASSUME 1 ¦ §¶  c ¦ § x`,
  list`AXIOM ¦ ASSUME ¦ ASSUMPTION`,
).map(units);

const STANDARD = ["Naturals", "Integers", "Sequences", "FiniteSets", "Bags", "TLC"];

const standardModules = [
  ...STANDARD.flatMap((name) => [
    ...list`F == 1 + 1 ¦ F == Len(<<>>) ¦ F == 1 :> 1 ¦ Sum(f) == 1¶Nat == 1 ¦ F == Cardinality({})`.map(
      (body) => ({ M: moduleText("M", `EXTENDS ${name}\n${body}`) }),
    ),
    { M: moduleText("M", `EXTENDS ${name}\nF == G`), [name]: moduleText(name, "G == 1") },
    { M: moduleText("M", `EXTENDS ${name}`), Naturals: moduleText("Naturals", "G == 1") },
    { M: moduleText("M", `EXTENDS ${name}`), Sequences: moduleText("Sequences", "G == 1") },
    { M: moduleText("M", `EXTENDS ${name}\nINSTANCE ${name}\nI == INSTANCE ${name}`) },
  ]),
  ...filled(
    list`INSTANCE TLC¶INSTANCE Bags¶INSTANCE FiniteSets¶ASSUME §`,
    list`Print(x, 1) ¦ PrintT(x) ¦ Assert(x, 1) ¦ Assert(1, x) ¦ TLCGet(x) ¦ TLCSet(1, x) ¦ ToString(x) ¦ TLCEval(x)
      RandomElement(x) ¦ Permutations(x) ¦ IsFiniteSet(x) ¦ SortSeq(c, LAMBDA a, b : x) ¦ SelectSeq(c, LAMBDA a : x)
      x + 1 ¦ -x ¦ 1 % x ¦ x \div 1 ¦ x ^ 1 ¦ x < 1 ¦ 1 .. x ¦ Seq(x) ¦ BagOfAll(Len, x) ¦ JavaTime ¦ Any`,
  ).map(units),
];

const frames = [
  ...list`text ¦ (* ¦ (* a *) ¦ \* a ¦ " ¦ ---- ¦ ==== ¦ MODULE M ¦ ---> ¦ ---- MODULE ¦ (* ---- MODULE N ---- *)
    \* ---- MODULE M ---- ¦ ---- MODULES ¦ \u ¦ ---- MODULE N ----¶==== ¦ ---- MODULE M ----¶==== ¦ F == 1 ¦ --- MODULE N`.flatMap(
    (text) => [`${text}\n${PLAIN}`, `${PLAIN}${text}`, PLAIN.trimEnd() + text],
  ),
  ...list`----MODULE M---- ¦ ---- MODULE M --- ¦ ----→MODULE M ---- ¦ ----¶MODULE M ---- ¦ ---- MODULE¶M¶----
    ---- MODULEM ---- ¦ ---- MODULE (* *) M ---- ¦ ---- MODULE M ---- ---- ¦ a---- MODULE M ---- ¦ ---- MODULE m ----
    ---- MODULE M ==== ¦ ---- MODULE M ----¶----`.map((first) => PLAIN.replace(/.*/, first)),
  ...list`=== ¦ = ==== ¦ ----¶==== ¦ ---- ¦ (* ==== ¦ ;==== ¦ G ==== 1`.map((last) =>
    PLAIN.replace("====", last),
  ),
].map((M) => ({ M }));

export const HARD_CASES: Readonly<Record<string, readonly Case[]>> = {
  lists,
  precedence,
  comments,
  encodings,
  literals,
  excepts,
  instances,
  substitutions,
  chains,
  names,
  recursion,
  lambdas,
  levels,
  functions: [...functions, ...instantiatedFunctions],
  hiddenPrimes,
  axioms,
  standardModules,
  frames,
};
