/** Models with a bag or a set of messages, in the ways in which published specs write them. */
import type { SmallModel } from "./small-models.ts";

const HELPERS = String.raw`
  Ask(n) == [type |-> "ask", n |-> n]
  Answer(n) == [type |-> "answer", n |-> n % 3]
  With(m, bag) == IF m \in DOMAIN bag THEN [bag EXCEPT ![m] = bag[m] + 1] ELSE bag @@ (m :> 1)
  Without(m, bag) ==
    IF m \in DOMAIN bag
    THEN IF bag[m] <= 1 THEN [k \in DOMAIN bag \ {m} |-> bag[k]] ELSE [bag EXCEPT ![m] = bag[m] - 1]
    ELSE bag
  Takes(m, type) == x[m] > 0 /\ m.type = type
  Few == \A m \in DOMAIN x : x[m] < 3`;

export interface BagCase {
  readonly name: string;
  /** The action that takes a message. It must assign x and y. */
  readonly step: string;
  /** The action that adds `Ask(n)`. It must assign x. By default it adds one copy to a bag. */
  readonly send?: string;
  /** The first value of x. By default an empty bag. */
  readonly start?: string;
  readonly more?: string;
  readonly settings?: string;
  /** What is violated. By default nothing. */
  readonly kind?: string;
}

/** x has the messages, and y is the state of a server. */
export function bagModel(bag: BagCase, asks = 2): SmallModel {
  const { start = "<<>>", more = "", settings = "" } = bag;
  const { send = String.raw`Ask(n) \notin DOMAIN x /\ x' = x @@ (Ask(n) :> 1)` } = bag;
  return {
    modules: ["Bags", "FiniteSets"],
    text: String.raw`VARIABLE y
  ${HELPERS}
  ${more}
  Init == x = ${start} /\ y = 0
  Next == (\E n \in 0..${asks} : ${send} /\ UNCHANGED y) \/ (${bag.step}) \/ UNCHANGED <<x, y>>`,
    settings,
  };
}

const Y = "y' = (y + m.n) % 3";
const EACH = String.raw`\E m \in DOMAIN x :`;
const ASKED = String.raw`${EACH} Takes(m, "ask") /\ ${Y}`;
const TAKE = "x' = [x EXCEPT ![m] = @ - 1]";
const SET = { start: "{}", send: String.raw`x' = x \cup {Ask(n)}` };

/** No handler of these depends on the other messages. */
export const SEEN_THROUGH: readonly BagCase[] = [
  {
    name: "a reply is added by @@, and the request keeps a count of 0",
    step: String.raw`${ASKED} /\ Answer(y) \notin DOMAIN x /\ ${TAKE} @@ (Answer(y) :> 1)`,
  },
  {
    name: "a handler sends several messages",
    step: String.raw`${ASKED} /\ ${TAKE} @@ [r \in {Answer(y), Answer(y + 1)} |-> 1]`,
  },
  {
    name: "operators add the reply, and then remove the request",
    step: String.raw`${ASKED} /\ Answer(y) \notin DOMAIN x /\ x' = Without(m, With(Answer(y), x))`,
  },
  {
    name: "operators remove the request, and then add the reply",
    step: String.raw`${ASKED} /\ Answer(y) \notin DOMAIN x /\ x' = With(Answer(y), Without(m, x))`,
  },
  {
    name: "the module Bags changes the bag",
    step: String.raw`${ASKED} /\ Answer(y) \notin DOMAIN x /\ x' = (x (-) SetToBag({m})) (+) SetToBag({Answer(y)})`,
  },
  {
    ...SET,
    name: "the messages are a set",
    step: String.raw`\E m \in x : m.type = "ask" /\ Answer(y) \notin x /\ ${Y} /\ x' = (x \cup {Answer(y)}) \ {m}`,
  },
];

/** Each of these is wrong if a shortcut is taken where it must not be. */
export const TRAPS: readonly BagCase[] = [
  {
    name: "a message is rejected for the state of its server, and taken later",
    step: String.raw`(${EACH} Takes(m, "ask") /\ y = 2 /\ ${TAKE} /\ y' = 0) \/ (y' = (y + 1) % 3 /\ x' = x)`,
  },
  {
    name: "a message is rejected for its count, and taken with another",
    step: String.raw`${EACH} x[m] = 2 /\ x' = [x EXCEPT ![m] = 0] /\ ${Y}`,
    send: "x' = With(Ask(n), x)",
    settings: "CONSTRAINT Few",
  },
  {
    name: "a message is rejected until another one is there",
    step: String.raw`${ASKED} /\ Ask((m.n + 1) % 3) \in DOMAIN x /\ ${TAKE}`,
  },
  {
    name: "a message is rejected for the count of another one",
    step: String.raw`${EACH} x[Ask(0)] = 0 /\ x[m] > 0 /\ ${TAKE} /\ ${Y}`,
    start: "(Ask(0) :> 1)",
    send: "x' = [x @@ (Ask(n) :> 1) EXCEPT ![Ask(0)] = 1 - @]",
  },
  {
    name: "a message is rejected for the size of the bag",
    step: String.raw`${ASKED} /\ Cardinality(DOMAIN x) = 3 /\ x' = Without(m, x)`,
  },
  {
    name: "a message is rejected for another variable at the same key",
    step: String.raw`(${EACH} w[m] = 1 /\ ${TAKE} /\ x[m] > 0 /\ y' = y) \/ (y' = 1 - y /\ x' = x)`,
    more: String.raw`w == [k \in DOMAIN x |-> y]`,
  },
  {
    name: "the count of a message of another type becomes a string",
    step: String.raw`(${EACH} Takes(m, "answer") /\ ${TAKE} /\ ${Y}) \/ (y < 40 /\ y' = y + 1 /\ x' = x)
      \/ (y = 40 /\ Ask(1) \in DOMAIN x /\ x' = [x EXCEPT ![Ask(1)] = "one"] /\ y' = y)`,
    kind: "error",
  },
  {
    name: "a guard before the test of the type fails in a late state",
    step: String.raw`(${EACH} 6 \div (9 - y) > 9 /\ m.type = "answer" /\ UNCHANGED <<x, y>>) \/ (y' = y + 1 /\ x' = x)`,
    kind: "error",
  },
  {
    name: "a late message has no type",
    step: String.raw`(${ASKED} /\ ${TAKE}) \/ (y = 2 /\ y' = y /\ x' = x @@ ([n |-> 1] :> 1))`,
    kind: "error",
  },
  {
    name: "a late value is no function",
    step: String.raw`(${ASKED} /\ ${TAKE}) \/ (y = 2 /\ y' = y /\ x' = {Ask(0)})`,
    send: String.raw`y = 0 /\ x' = x @@ (Ask(n) :> 1)`,
    kind: "error",
  },
  {
    name: "@@ keeps the count of a message that is there",
    step: String.raw`${ASKED} /\ ${TAKE} @@ (Ask(y) :> 2)`,
  },
  {
    name: "@@ has the bag on its right",
    step: String.raw`${ASKED} /\ x' = (Ask(y) :> 0) @@ x`,
  },
  {
    name: "the reply is the request",
    step: String.raw`${ASKED} /\ x' = Without(m, With(Ask(y), x))`,
    settings: "CONSTRAINT Few",
  },
  {
    name: "the request is removed, and added again",
    step: String.raw`${ASKED} /\ x' = With(Ask(y), Without(m, Without(Ask(0), x)))`,
    settings: "CONSTRAINT Few",
  },
  {
    name: "an operator reads all of a changed bag",
    step: String.raw`${ASKED} /\ x' = Trim(With(Answer(y), x), m)`,
    more: String.raw`Trim(bag, m) == IF Cardinality(DOMAIN bag) > 2 /\ bag # x THEN Without(m, bag) ELSE bag`,
    settings: "CONSTRAINT Few",
  },
  {
    name: "one branch of an operator starts from another bag",
    step: String.raw`${ASKED} /\ x' = Either(With(Answer(y), x), Without(m, x))`,
    more: "Either(one, other) == IF y = 1 THEN one ELSE other",
    settings: "CONSTRAINT Few",
  },
  {
    name: "an operator gets the bag twice",
    step: String.raw`${ASKED} /\ x' = Copy(Without(m, x), x, m)`,
    more: "Copy(bag, old, m) == bag @@ (Answer(m.n) :> old[m])",
  },
  {
    name: "a function looks like a removal, but changes the counts",
    step: String.raw`${ASKED} /\ x' = [k \in DOMAIN x \ {m} |-> x[m] + y]`,
    settings: "CONSTRAINT Few",
  },
  {
    name: "a function removes two messages",
    step: String.raw`${ASKED} /\ x' = [k \in DOMAIN x \ {m, Ask(y)} |-> x[k]]`,
  },
  {
    name: "the keys are numbers, so that the bag is at times a sequence",
    step: String.raw`${EACH} x' = Without(m, With(y + 1, x)) /\ y' = (y + m) % 3`,
    send: "x' = With(n + 1, x)",
    settings: "CONSTRAINT Few",
  },
  {
    name: "equal messages have two forms",
    step: String.raw`${EACH} x' = Without([s |-> {k \in 0..2 : k <= y}], x) /\ y' = (y + 1) % 3`,
    send: "x' = With([s |-> 0..n], x)",
    settings: "CONSTRAINT Few",
  },
  {
    name: "the loop comes after an assignment",
    step: String.raw`y' = (y + 1) % 3 /\ ${EACH} m.n = y' /\ x' = Without(m, x)`,
  },
  {
    name: "a loop takes the keys of the next bag",
    step: String.raw`x' = With(Answer(y), x) /\ \E m \in DOMAIN x' : ${Y} /\ Answer(1) \in DOMAIN x'`,
    settings: "CONSTRAINT Few",
  },
  {
    name: "an ENABLED has the loop",
    step: String.raw`Take \/ (~ENABLED Take /\ x' = x /\ y' = (y + 1) % 3)`,
    more: String.raw`Take == ${EACH} m.n = y /\ x' = Without(m, x) /\ Ask(0) \notin DOMAIN x' /\ y' = y`,
  },
  {
    name: "each server has a bag",
    step: String.raw`\E s \in 1..2 : \E m \in DOMAIN x[s] : x[s][m] > 0 /\ m \notin DOMAIN x[3 - s] /\ x' = [x EXCEPT ![s][m] = 0] /\ ${Y}`,
    start: "<< <<>>, <<>> >>",
    send: String.raw`\E s \in 1..2 : n < 2 /\ x' = [x EXCEPT ![s] = @ @@ (Ask(n) :> 1)]`,
  },
  {
    name: "a set is at times an interval, and at times lazy",
    step: String.raw`\E m \in x : y' = m /\ y \in x /\ x' = IF m = 2 THEN UNION {0..1, 1..2} ELSE 0..Cardinality(x) - 1`,
    start: "{0}",
    send: String.raw`x' = x \cup {n}`,
  },
  {
    ...SET,
    name: "a set loses a message that it may not have",
    step: String.raw`\E m \in x : ${Y} /\ Cardinality(x) < 4 /\ x' = (x \ {Ask(y)}) \cup {Answer(m.n)}`,
  },
  {
    name: "a view has only the bag, in nested tuples",
    step: String.raw`${ASKED} /\ x' = Without(m, x)`,
    more: "Inner == <<x>>\n  Seen == <<Inner, x>>",
    settings: "VIEW Seen",
  },
];

const LATE_KEY = `(IF y = 2 THEN [type |-> "ask", n |-> "two"] ELSE m)`;

/** In a late state, each has a key that cannot be compared with the others. */
export const INCOMPARABLE: readonly BagCase[] = [
  { name: "is looked for", step: String.raw`${ASKED} /\ ${LATE_KEY} \in DOMAIN x /\ ${TAKE}` },
  { name: "is added", step: String.raw`${ASKED} /\ ${TAKE} @@ (${LATE_KEY} :> 1)` },
  {
    name: "is removed",
    step: String.raw`${ASKED} /\ x' = [k \in DOMAIN x \ {${LATE_KEY}} |-> x[k]]`,
  },
  {
    name: "is looked for after a change",
    step: String.raw`${ASKED} /\ x' = Without(${LATE_KEY}, With(Answer(0), x))`,
    settings: "CONSTRAINT Few",
  },
  { ...SET, name: "leaves a set", step: String.raw`\E m \in x : ${Y} /\ x' = x \ {${LATE_KEY}}` },
];
