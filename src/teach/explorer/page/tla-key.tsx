/** A short key to TLA+ for beginners. */
import { Glossary } from "./parts.tsx";

const SIGNS: readonly (readonly [sign: string, means: string])[] = [
  ["/\\  \\/  ~", "and, or, not"],
  ["x'", "the value of x after the step; x is the value before it"],
  ["role[s]", "the role of server s"],
  ["[f EXCEPT ![s] = v]", "f with the value v for s, and otherwise unchanged"],
  ["UNCHANGED x", "the step does not change x"],
  ["\\A s \\in S :", "for every s in S"],
  ["\\E s \\in S :", "for some s in S"],
  ["#", "is not equal to"],
  ["<<a, b>>", "a list"],
  ["[term |-> 1]", "a record with the field term"],
];

export function TlaKey() {
  return (
    <details class="tla-key">
      <summary>How to read TLA+</summary>
      <p>
        An action is a list of formulas. Those with ✓ or ✗ say when the step is possible: all must
        be true. Those with → say what the step changes.
      </p>
      <Glossary as="code" signs={SIGNS} />
    </details>
  );
}
