/** Random small models with fairness and a temporal property, in the forms that TLC takes. */
import { mix } from "../../../src/tla/engine/numbered/rows.ts";
import type { Texts } from "./both-engines.ts";

/** Each word in angle brackets is replaced by one of its alternatives. */
const GRAMMAR: Readonly<Record<string, string>> = {
  n: "0 ; 1 ; 2",
  bit: "0 ; 1",
  test: String.raw`x = ‹n› ; x # ‹n› ; x > ‹bit› ; f[‹bit›] = ‹bit› ; f[0] = f[1] ; x + f[‹bit›] # ‹n› ; (x = 3 \/ f[‹bit›] = 1)`,
  guard: "TRUE ; TRUE ; ‹test› ; ‹test› ; f[i] = ‹bit› ; x # i",
  setX: String.raw`x' = (x + 1) % 4 ; x' = (x + 1) % 4 ; x' = ‹n› ; x' \in {i, ‹n›} ; x < 3 /\ x' = x + 1 ; x' = 3 - x`,
  setF: "f' = [f EXCEPT ![i] = 1 - @] ; f' = [f EXCEPT ![i] = 1] ; f' = [f EXCEPT ![i] = x % 2]",
  effect: String.raw`‹setX› /\ UNCHANGED f ; ‹setF› /\ x' = x ; ‹setX› /\ ‹setF›`,
  lastGuard: "‹guard› ; ‹guard› ; ~ENABLED A(i) ; (ENABLED <<B(1 - i)>>_vars)",
  name: "A ; B ; C",
  action: String.raw`‹name›(‹bit›) ; ‹name›(‹bit›) ; Next ; (\E k \in P : ‹name›(k)) ; (‹name›(0) \/ ‹name›(1)) ; (Next /\ x' # ‹n›)`,
  v: "vars ; vars ; vars ; x ; <<f>> ; <<x, f[0]>>",
  F: "WF ; SF",
  fair: String.raw`‹F›_‹v›(‹action›) ; (\A p \in P : ‹F›_vars(‹name›(p))) ; (\A p \in P : ‹F›_‹v›(‹name›(p)))`,
  assumed: String.raw`‹fair› ; ‹fair› ; ‹fair› ; ‹fair› ; WF_vars(Next) ; []<>‹state› ; (‹state› ~> ‹state›) ; (\E p \in P : ‹F›_vars(‹name›(p)))`,
  state:
    "(‹test›) ; (‹test›) ; (‹test›) ; (‹test›) ; (ENABLED ‹action›) ; (~ENABLED <<‹action›>>_‹v›)",
  simple: "(<>‹state›) ; ([]<>‹state›) ; (<>[]‹state›) ; (‹state› ~> ‹state›)",
  any: "‹simple› ; ‹simple› ; ([]‹state›)",
  nested: String.raw`[](‹state› => ‹any›) ; <>(‹state› /\ ‹any›) ; ‹any› ~> ‹any› ; ‹any› => ‹any› ; ‹any› \/ ‹any› ; ‹simple› /\ ‹simple› ; ~‹any› ; ‹state› => ‹any› ; []<>(‹state› /\ ‹any›)`,
  Q: String.raw`\A ; \E`,
  quantified: String.raw`‹Q› q \in P : (f[q] = ‹bit›) ~> ‹state› ; ‹Q› q \in 0 .. 2 : []<>(x = q) ; ‹Q› q \in P : <>[](f[q] = ‹bit›) ; [](‹Q› q \in P : <>(f[q] # x))`,
  ofSteps: String.raw`‹fair› ; []<><<‹action›>>_‹v› ; <>[][‹action›]_‹v› ; ‹fair› => ‹simple› ; Init /\ [][Next]_vars /\ ‹fair› /\ ‹fair›`,
  property:
    "‹simple› ; ‹simple› ; ‹nested› ; ‹nested› ; ‹quantified› ; ‹ofSteps› ; ‹ofSteps› ; I!Spec",
  start: String.raw`x = 0 ; x = 0 ; x \in {0, ‹n›}`,
  mapped: "x ; x % 2 ; f[0] + f[1] ; 3 - x",
  inner: String.raw`z' = ‹n› ; z < 2 /\ z' = z + 1 ; z = ‹n› /\ z' \in 0 .. 3`,
  bound: " ;  ;  ;  ;  ;  ;  ; CONSTRAINT Small",
};

export function makeFairModel(seed: number): Texts {
  let draws = 0;
  const pick = <Item>(items: readonly Item[]) =>
    items[(mix(seed * 1000 + draws++) >>> 0) % items.length] as Item;
  const fill = (text: string): string =>
    text.replace(/‹(\w+)›/g, (_, word: string) =>
      fill(pick((GRAMMAR[word] as string).split(" ; "))),
    );
  const root = String.raw`VARIABLES x, f
    vars == <<x, f>>
    P == {0, 1}
    Init == ‹start› /\ f = [i \in P |-> 0]
    A(i) == ‹guard› /\ ‹effect›
    B(i) == ‹guard› /\ ‹effect›
    C(i) == (‹lastGuard›) /\ ‹effect›
    Next == \E i \in P : A(i) \/ B(i) \/ C(i)
    Spec == Init /\ [][Next]_vars /\ ‹fair› ${"/\\ ‹assumed› ".repeat(pick([0, 1, 1, 2]))}
    Small == x + f[0] < 4
    I == INSTANCE Inner WITH z <- ‹mapped›
    Property == ‹property›`;
  const inner = String.raw`VARIABLE z
    Step == ‹inner›
    Spec == z \in 0 .. 3 /\ [][z' \in 0 .. 3]_z /\ ‹F›_z(Step)`;
  return {
    root: fill(root),
    inner: fill(inner),
    settings: fill("SPECIFICATION Spec PROPERTY Property ‹bound›"),
  };
}
