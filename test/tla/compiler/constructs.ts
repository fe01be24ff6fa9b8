/** Every construct that the compiler accepts, as TLA+ with holes, and values of every kind to fill them. */

const lines = (text: string): readonly string[] =>
  text.split("\n").flatMap((line) => line.trim() || []);
const items = (text: string): readonly string[] => lines(text).flatMap((line) => line.split(" ; "));

/** Values that a variable can store. Equal values appear once for each of TLC's representations. */
export const STORABLE = items(String.raw`
  0 ; 1 ; 2 ; -1 ; TRUE ; FALSE ; "f" ; "ab" ; "" ; Nil ; S1 ; Typed
  {} ; {1} ; {2, 1, 1} ; {"g", "f"} ; BOOLEAN ; {Nil, 1} ; {S2, S1} ; {{1}, {}} ; {<<2, 1>>, <<1, 2>>}
  {[f |-> 1]} ; {<<>>} ; 1 .. 2 ; 2 .. 1 ; 0 .. 2 ; SUBSET {1} ; [{1} -> {1, 2}] ; [f : {1, 2}]
  {1, 2} \X {1} ; (SUBSET {1}) \cup {{1}, {2}}
  <<>> ; <<1>> ; <<2, 1>> ; <<"f", 1>> ; <<<<1>>, <<0>>>> ; [f |-> 1] ; [g |-> "f", f |-> 2]
  [v \in 1 .. 2 |-> v] ; [v \in {2, 1} |-> 1] ; [v \in {0, 2} |-> 1] ; [v \in {"f"} |-> 1]
  [v \in {} |-> 1] ; [v \in {1}, w \in {2} |-> 3] ; S2 :> 1 @@ S1 :> 2`);

/** Also the values that cannot be enumerated, and those that TLC supports only in part. */
export const OPERANDS = [
  ...STORABLE,
  ...items(String.raw`
    Nat ; Int ; STRING ; Seq({1}) ; Seq({}) ; Nat \ {0} ; {v \in Nat : v < 2} ; SUBSET Nat ; [f : Nat]
    [Nat -> {1}] ; [{} -> Nat] ; Nat \X {} ; [v \in Nat |-> v]
    1 \div 0 ; {1, "f"} ; [v \in 0 .. 1 |-> 1 \div v]`),
];

/** Expressions. $1, $2 and $3 are holes. */
export const EXPRESSIONS = [
  ...items(String.raw`
    $1 ; TRUE ; FALSE ; BOOLEAN ; "f" \in STRING ; 1 \in Nat ; 1 \in Int ; EmptyBag
    $1 = $2 ; $1 # $2 ; ~$1 ; $1 /\ $2 ; $1 \/ $2 ; $1 => $2 ; $1 <=> $2
    IF $1 THEN $2 ELSE $3 ; CASE $1 -> $2 [] OTHER -> 0 ; CASE $1 -> 1 [] $2 -> 2
    \E i \in $1 : i = $2 ; \A i \in $1 : i # $2 ; \E i \in $1 : $2 ; \A i \in $1, j \in $2 : i = j
    \E i, j \in $1 : i # j ; \A i \in $1 .. $2 : i > 0 ; \E <<i, j>> \in $1 : i = $2
    CHOOSE i \in $1 : i # $2 ; CHOOSE i \in $1 : $2 ; CHOOSE <<i, j>> \in $1 : j # $2
    $1 \in $2 ; $1 \notin $2 ; $1 \in $2 .. $3 ; $1 \in 0 .. 1 ; $1 \in Nat ; $1 \subseteq $2
    $1 \cup $2 ; $1 \cap $2 ; $1 \ $2 ; SUBSET $1 ; UNION $1 ; UNION {$1, $2}
    {$1} ; {$1, $2} ; {$1, $2, $3} ; {i \in $1 : i # $2} ; {i \in $1 : $2} ; {<<i, j>> \in $1 : i = $2}
    {<<i, $2>> : i \in $1} ; {<<i, j>> : i \in $1, j \in $2} ; {j : <<i, j>> \in $1} ; $1 \X $2
    <<$1, $2>> ; [i \in $1 |-> $2] ; [i \in $1, j \in $2 |-> i] ; [<<i, j>> \in $1 |-> j]
    [i \in 1 .. $1 |-> $2] ; [$1 -> $2] ; DOMAIN $1 ; $1[$2] ; $1[$2, $3] ; $1["f"] ; $1.f
    [g |-> $1, f |-> $2] ; [g |-> $1, f |-> $2].g ; [g : $1, f : $2]
    [$1 EXCEPT ![$2] = $3] ; [$1 EXCEPT ![$2] = <<@>>] ; [$1 EXCEPT !.f = $2, !.g = @]
    [$1 EXCEPT ![1][$2] = 0] ; [$1 EXCEPT ![1, 2] = $2]
    [i \in $1 |-> 2 \div i][$2] ; LET h == [i \in $1 |-> 2 \div i] IN h[$2]
    LET h == [i \in $1 |-> 2 \div i] IN <<h[$2], DOMAIN h>>
    LET h[i \in $1] == 2 \div i IN h[$2] ; LET h[i \in $1] == 2 \div i IN DOMAIN h
    LET h[i \in $1] == IF i < 1 THEN 1 ELSE h[i - 1] + 1 IN h[$2]
    LET h[i \in $1] == IF i < 2 THEN 1 ELSE h[i - 1] + 1 IN h
    LET h[i \in $1] == IF i < 2 THEN 1 ELSE h[i - 1] + 1 IN DOMAIN h
    LET k == $1 IN IF $2 THEN <<k, k>> ELSE 0 ; LET K(i) == <<i, $1>> IN K($2)
    LET K(i) == IF $1 THEN i ELSE 0 IN K($2) ; First($1, $2) ; IfTwice($1, $2) ; Half[$1]
    Count($1, $2) ; LET RECURSIVE K(_) K(i) == IF i < 1 THEN $1 ELSE K(i - 1) IN K($2)
    Apply(LAMBDA i : <<i, $1>>, $2) ; PassOn(LAMBDA i : i = $1, $2) ; Apply(Len, $1)
    Apply(LAMBDA i : $1, $2) ; ToHalf(LAMBDA i : $1, $2) ; Fold(LAMBDA i, j : <<j>>, $1, $2)
    LET RECURSIVE K(_, _) K(i, j) == IF i < 1 THEN 0 ELSE K(i - 1, j) IN K($1, $2)
    Apply2(\cup, $1, $2) ; Apply2(=, $1, $2) ; Apply2(+, $1, $2) ; Apply2(/\, $1, $2)
    LET K(F(_)) == F($1) IN K(LAMBDA i : i + 1)
    With($1)!Plus($2) ; With($1)!Mapped($2) ; With($1)!Both($2) ; With($1)!Nested!Twice($2)
    With($1)!Passed ; Fixed!Sum($1) ; Fixed!Deeper!Twice($1) ; LET J == INSTANCE Leaf WITH L <- $1 IN J!Twice($2)
    <<$1, 2>> = <<>> ; [[f |-> $1] EXCEPT ![$2] = 0] ; label :: $1 ; 2nd($1, $2)
    (IF $1 THEN [f |-> 1] ELSE [g |-> $2]).f ; First(IF $1 THEN [g |-> 1, f |-> 1] ELSE [g |-> 2], 0)
    With($1)!Handed ; First($1, Name) ; SelectSeq(<<$1>> \o "ab", IsOne) ; IF $1 THEN [g |-> 1] ELSE [f |-> $2]
    Higher(LAMBDA i : i + $1, $2) ; Chosen(<<$1, 1>>, TRUE) ; ChosenBy(IsOne, $1) ; Again(IsOne, $1)
    $1 + $2 ; $1 - $2 ; $1 * $2 ; $1 ^ $2 ; $1 \div $2 ; $1 % $2 ; -$1 ; $1 .. $2
    $1 + 2147483647 ; ($1 - 2147483647) - 1 ; $1 * 2147483647 ; $1 ^ 31 ; (-7) \div $1 ; (-7) % $1
    $1 < $2 ; $1 > $2 ; $1 <= $2 ; $1 >= $2
    $1 \in Seq($2) ; Len($1) ; $1 \o $2 ; Append($1, $2) ; Head($1) ; Tail($1) ; SubSeq($1, $2, $3)
    SubSeq($1, 1, $2) ; SelectSeq($1, LAMBDA i : i # $2) ; SelectSeq($1, LAMBDA i : $2)
    SelectSeq(<<$1, 1>> \o $2, LAMBDA i : i # 1) ; SelectSeq(Listed($1, $2), LAMBDA i : i[1] # 0)
    SelectSeq(IF $1 THEN <<$2>> ELSE <<>>, IsOne) ; LET K(i) == i = $1 IN SelectSeq(<<$2>>, K)
    IsFiniteSet($1) ; Cardinality($1)
    IsABag($1) ; BagToSet($1) ; SetToBag($1) ; BagIn($1, $2) ; CopiesIn($1, $2) ; $1 (+) $2 ; $1 (-) $2
    $1 \sqsubseteq $2 ; BagUnion($1) ; BagUnion({$1, $2}) ; BagCardinality($1) ; SubBag($1)
    BagOfAll(LAMBDA i : $1, $2)
    $1 :> $2 ; $1 @@ $2 ; Assert($1, $2) ; Permutations($1) ; SortSeq($1, LAMBDA i, j : i < j)
    SortSeq($1, LAMBDA i, j : $2) ; ToString($1) ; TLCEval($1) ; Print($1, $2 = 1) ; PrintT($1)`),
  "/\\ $1\n/\\ $2",
  "\\/ $1\n\\/ $2",
];

/** Expressions whose holes are primed, so their operands must have no prime. */
export const PRIMING = items(`
  $1' ; UNCHANGED $1 ; UNCHANGED <<$1, $2>> ; [$1]_($2) ; <<$1>>_($2) ; Keeps($1) ; Give(Keeps, $1)
  Give(LAMBDA i : i' = i, $1) ; GiveOn(LAMBDA i : <<i', i>>, $1) ; Apply(LAMBDA i : <<i, $1'>>, $2)
  LET K(F(_)) == F($1) IN K(LAMBDA i : <<i', i>>) ; LET K(i) == <<i', i>> IN Give(K, $1)
  LET k == $1 IN <<k, k'>> ; LET K(i) == <<i, $1>> IN K($2)' ; LET K(i) == i' IN K($1)
  GiveInLet(LAMBDA i : <<i', i>>, $1) ; GiveA(LAMBDA i : <<i', i, $1>>)
  Over($1)!Moves ; Over($1)!Handed' ; Over($1)!Sum($2)' ; Fixed!Sum($1)' ; PrimesResult(LAMBDA i : <<i, $1>>)`);

/** Actions that give y its next value. */
export const STEPS = items(String.raw`
  y' = $1 ; y' \in $1 ; y' = $1 /\ y' = $2 ; y' \in $1 /\ y' \in $2 ; y' = $1 /\ $2 ; $1 /\ y' = 1
  y' = 1 /\ ($1 \/ $2) ; ($1 \/ $2) /\ y' = 1 ; y' = $1 \/ y' = $2 ; y' = $1 /\ UNCHANGED y
  UNCHANGED y /\ y' = $1 ; ($1 => y' = 1) /\ y' \in 0 .. 1 ; IF $1 THEN y' = $2 ELSE y' = 0
  CASE $1 -> y' = 1 [] $2 -> y' = 2 ; CASE $1 -> y' = 1 [] OTHER -> y' = 2
  \E i \in $1 : y' = i ; \E i \in $1, j \in $2 : y' = <<i, j>> ; \E <<i, j>> \in $1 : y' = j
  (\A i \in $1 : y' = i \/ y' = $2) /\ y' \in {1} ; (\A i \in $1, j \in $2 : i = j \/ i # 1) /\ y' = 1
  y' \in $1 \cup $2 ; y' \in $1 \cap $2 ; y' \in $1 \ $2 ; y' \in UNION {$1, $2} ; y' \in $1 \X $2
  y' \in {i \in $1 : TRUE} ; y' \in {1 : i \in $1} ; y' \in [f : $1] ; y' \in [{1} -> $1]
  [y' = $1]_y ; <<y' = $1>>_y ; LET k == $1 IN y' = k ; LET K(i) == y' = i IN K($1)
  Gets(y, $1) ; Apply(LAMBDA i : y' = i, $1) ; Give(LAMBDA i : i' = $1, y) ; With($1)!Is(y')
  GiveOn(LAMBDA i : i' \in $1, y) ; OneOf($1)
  Fixed!Takes($1) ; Fixed!Stays \/ y' = $1 ; Over(b)!Takes($1) ; Leaves(<<y>>) \/ y' = $1 ; UNCHANGED ys /\ $1
  Does!Act($1) ; Either(y' = $1, y' = $2) ; Guarded($1 \/ $2) ; Checks($1 \/ $2) ; ChecksOn($1 \/ $2)
  Tested($1) ; ByResult(LAMBDA i : <<i, $1>>) ; (y' = 1 \/ y' = 2) /\ (LET k == $1 IN k = k)
  ByAction(LAMBDA i : y' = i, $1) ; (y' = 1 \/ y' = $1) /\ (LET k == $2 IN k)
  Drops($1, $2) ; Drops($1, First($2, 0)) ; LET K(i) == Requires(i) IN K($1 \/ $2)
  LET RECURSIVE K(_) K(i) == IF i < 1 THEN i = 0 ELSE K(i - 1) IN K($1) /\ y' = 1
  y' = $1 /\ Drops($2, y') ; y' = $1 /\ LET RECURSIVE K(_) K(i) == IF i < 1 THEN i = 0 ELSE K(i - 1) IN K(y')
  LET K(i, j) == i = j IN K(y', $1) ; LET K(i) == i = 1 IN K($1) /\ y' = 1
  Tries(LAMBDA i : i = $1, 1) ; Tries(LAMBDA i : y' = $1, 1)
  LET RECURSIVE K(_) K(i) == IF i < 1 THEN y' ELSE K(i - 1) IN y' \in 0 .. 1 /\ K(1) = $1
  y' = 1 /\ (\A i \in $1 : y' <= i /\ (i > 1 => \A j \in {i} : j # y'))
  y' = 1 /\ (\A i \in $1 : LET k == y' IN k = i)`);

/** What the texts above name. */
export const DEFINITIONS = lines(String.raw`
  First(u, v) == u
  IfTwice(u, v) == IF u THEN <<v, v>> ELSE 0
  Half[v \in 0 .. 2] == 2 \div v
  RECURSIVE Count(_, _), OneOf(_), Drops(_, _), Tries(_, _)
  Count(u, v) == IF u < 1 THEN 0 ELSE IF u = 1 THEN v ELSE Count(u - 1, v)
  Apply(F(_), u) == F(u)
  Apply2(F(_, _), u, v) == F(u, v)
  PassOn(G(_), u) == Apply(G, u)
  Give(F(_), u) == F(u)
  GiveOn(G(_), u) == Give(G, u)
  GiveInLet(F(_), u) == LET w == u K(v) == F(v) IN K(w)
  GiveA(F(_)) == F(a)
  ToHalf(F(_), u) == <<u, F(2 \div u)>>
  Fold(F(_, _), u, v) == LET h[w \in 0 .. Len(u)] == IF w = 0 THEN v ELSE F(u[w], h[w - 1]) IN h[Len(u)]
  IsOne(u) == u = 1
  Listed(u, v) == LET w == u IN <<<<w, 1>>, <<0, w>>>> \o v
  Keeps(u) == u' = u
  Gets(u, v) == u' = v
  OneOf(u) == IF u < 1 THEN y' = 0 ELSE y' = u \/ OneOf(u - 1)
  Drops(u, v) == IF u < 1 THEN y' = 0 ELSE IF u = 1 THEN y' = v ELSE Drops(u - 1, v)
  Tries(F(_), u) == IF u > 0 THEN Tries(F, u - 1) ELSE LET w == F(1) IN y' \in 0 .. 1 /\ w /\ F(1)
  Requires(u) == u /\ y' = 1
  2nd(u, v) == v
  Higher(F(_), u) == LET G(v) == F(v) IN Apply(G, u)
  Chosen(u, v) == IF v THEN SelectSeq(u, LAMBDA w : w # 1) ELSE <<>>
  ChosenBy(F(_), u) == SelectSeq(<<u, 1>>, F)
  Again(F(_), u) == IF u = 0 THEN 0 ELSE <<Apply(F, u), Apply(F, 1)>>
  PrimesResult(F(_)) == Keeps(F(1))
  ys == <<y>>
  Name == "f"
  Tested(u) == IsOne(u) /\ y' = u
  Becomes(u) == y' = u
  ByResult(F(_)) == Becomes(F(1))
  Leaves(u) == UNCHANGED u
  Either(u, v) == u \/ v
  Guarded(u) == u /\ u /\ y' = 1
  Checks(u) == LET w == 1 IN y' = First(w, u) /\ IsOne(IF u THEN 1 ELSE 0) /\ Len(<<u>>) = 1
  ChecksOn(u) == Checks(u)
  ByAction(F(_), u) == Apply(F, u)
  With(u) == INSTANCE Inner WITH K <- u, Op <- LAMBDA v : <<u, v>>
  Does == INSTANCE Inner WITH K <- 1, Op <- LAMBDA v : y' = v
  Fixed == INSTANCE Moving WITH moved <- y, read <- a
  Over(u) == INSTANCE Moving WITH moved <- y, read <- u`);

/** The modules that have instances, by name. */
export const MODULES = {
  Leaf: lines(`
    CONSTANT L
    Once(v) == <<L, v>>
    Twice(v) == Once(Once(v))`),
  Inner: lines(`
    CONSTANTS K, Op(_)
    Plus(v) == K + v
    Mapped(v) == Op(v)
    Both(v) == <<Plus(v), Mapped(v)>>
    Is(v) == v = K
    AtOne(F(_)) == F(1)
    Handed == AtOne(Op)
    Act(v) == Op(v)
    Passed == SortSeq(<<1, 2>>, LAMBDA u, v : Op(u) = Op(v))
    Nested == INSTANCE Leaf WITH L <- <<K>>`),
  Moving: lines(String.raw`
    VARIABLES moved, read
    Pair(v) == <<read, v>>
    Sum(v) == Pair(v)[1] + v
    Moves == Pair(0)' # Pair(0)
    Gives(v) == moved' = Pair(v)
    Takes(v) == Gives(v) \/ moved' = v
    AtOne(F(_)) == F(1)
    Handed == AtOne(LAMBDA v : <<v, read>>)
    Stays == UNCHANGED moved
    Deeper == INSTANCE Leaf WITH L <- read`),
};
