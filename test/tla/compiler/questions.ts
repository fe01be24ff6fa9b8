/** Questions that put each construct at each level, with operands of every kind in its holes. */
import { randomFrom } from "../engine/mutations.ts";
import { EXPRESSIONS, OPERANDS, PRIMING, STEPS, STORABLE } from "./constructs.ts";
import { type Evaluators, holesOf, type Question, type Term, textOf, VARIABLES } from "./terms.ts";

/** Most operators have a value for some of these. */
const USUAL = ["1", "TRUE", "{1}", "1 .. 2", "<<2, 1>>", "SUBSET {1}"];

const ZEROS = ["0", "0", "0"];

/** Whether an answer is not a value. */
export function isFailure(answer: string): boolean {
  return /^(error|unsupported|crash) /.test(answer);
}

/** Every way to fill the holes, or `max` random ones if there are more. */
function fillings(pool: readonly string[], holes: number, max: number): readonly string[][] {
  const random = randomFrom(holes);
  const all = pool.length ** holes;
  return Array.from({ length: Math.min(all, max) }, (_, number) =>
    Array.from({ length: holes }, (_, hole) => {
      const inOrder = Math.floor(number / pool.length ** hole) % pool.length;
      return pool[all <= max ? inOrder : random(pool.length)] as string;
    }),
  );
}

/** Up to `each` questions that the engine answers with a value, and as many that it does not. */
function balanced(evaluators: Evaluators, questions: readonly Question[], each: number) {
  if (each >= questions.length) return questions;
  const answers = evaluators.engine(questions);
  return [true, false].flatMap((fails) => {
    const some = questions.filter((_, i) => isFailure(answers[i] ?? "") === fails);
    const step = Math.ceil(some.length / each);
    return some.filter((_, i) => i % step === 0);
  });
}

const padded = (held: readonly string[]) => [...held, ...ZEROS].slice(0, 3);

function ofConstants(text: string, held: readonly string[]): Question {
  const operands = held.slice(0, holesOf(text)).map((each): Term => [each]);
  return { term: [text, ...operands], now: ZEROS, next: ZEROS };
}

/**
 * The questions about one text: with constants, with variables, with primed variables, and under a prime.
 *
 * @param each how many of each level have a value, and how many have none; Infinity for every pair of stored values
 */
function questionsAbout(evaluators: Evaluators, text: string, each: number): readonly Question[] {
  const holes = holesOf(text);
  const most = each === Infinity ? STORABLE.length ** 2 : 150;
  const filled = (prime: string): Term => [
    text,
    ...VARIABLES.slice(0, holes).map((name): Term => [name + prime]),
  ];
  const [term, primed] = [filled(""), filled("'")];
  const stored = fillings(STORABLE, holes, most).map(padded);
  const ofState = balanced(
    evaluators,
    stored.map((now, i) => ({
      term,
      now,
      next: stored[i % 2 ? i : (i * 7) % stored.length] ?? now,
    })),
    each,
  );
  // The engine knows that a set is equal to itself, also where TLC cannot list it.
  const pool = PRIMING.includes(text) ? STORABLE : OPERANDS;
  const unstored = fillings(pool, holes, each === Infinity ? 400 : each);
  // Random operands seldom fit each other, so some are taken from those that give a value.
  const fitting = each === Infinity ? balanced(evaluators, ofState, 40) : ofState;
  const constants = [...fitting.map(({ now }) => now), ...unstored];
  // Some operators, such as :>, take operands of every kind. Then only an ill-typed operand makes them fail.
  const illTyped = (leaf: string): Question => {
    const operands = Array.from({ length: holes }, (): Term => ["Len($1)", [leaf]]);
    return { term: [text, ...operands], now: ZEROS, next: ZEROS };
  };
  const questions = [
    ...constants.map((held) => ofConstants(text, held)),
    ...ofState,
    ...["0", "a"].map(illTyped),
  ];
  if (PRIMING.includes(text)) return questions;
  if (STEPS.includes(text)) {
    const isBeforePrime = /\]_|>>_/.test(text);
    return [
      ...questions,
      ...ofState.slice(0, 200).map((one) => ({ ...one, term: isBeforePrime ? term : primed })),
    ];
  }
  const underPrime: Term = ["$1'", term];
  // These run the same functions of the runtime as the unprimed ones, so a part of the values is enough.
  const some = balanced(evaluators, ofState, Math.min(each, 40));
  const inNext = (term: Term) => some.map(({ now }) => ({ term, now: ZEROS, next: now }));
  return [...questions, illTyped("a'"), ...inNext(primed), ...inNext(underPrime)];
}

/** The questions about every text of constructs.ts. */
export function singleQuestions(evaluators: Evaluators, each: number): readonly Question[] {
  const texts = [...EXPRESSIONS, ...PRIMING, ...STEPS];
  return texts.flatMap((text) => questionsAbout(evaluators, text, each));
}

/**
 * Nested constructs: the result of one, in each engine's representation, is an operand of the next.
 */
export function nestedQuestions(evaluators: Evaluators, count: number, seed: number): Question[] {
  const random = randomFrom(seed);
  const oneOf = <T>(items: readonly T[]) => items[random(items.length)] as T;
  const around = (texts: readonly string[], inner: readonly Term[]): Question => {
    const text = oneOf(texts.filter((each) => holesOf(each) > 0));
    const nested = random(holesOf(text));
    const operands = Array.from(
      { length: holesOf(text) },
      (_, hole): Term => (hole === nested ? oneOf(inner) : [oneOf(random(2) ? OPERANDS : USUAL)]),
    );
    return { term: [text, ...operands], now: ZEROS, next: ZEROS };
  };
  let terms = OPERANDS.map((text): Term => [text]);
  const questions: Question[] = [];
  for (let depth = 1; depth <= 3; depth++) {
    const texts = depth === 1 ? EXPRESSIONS : [...EXPRESSIONS, ...STEPS];
    const made = Array.from({ length: count / 3 }, () => around(texts, terms));
    const answers = evaluators.engine(made);
    if (depth > 1)
      questions.push(...made.filter((_, i) => !answers[i]?.startsWith("unsupported ")));
    // Small collections, and those that cannot be listed: sets of subsets of more would take too long.
    const isOperand = (answer: string) => /^[({].{1,24}$|not enumerable|be listed/.test(answer);
    const kept = made.filter(
      ({ term }, i) => isOperand(answers[i] ?? "") && !STEPS.includes(term[0]),
    );
    terms = kept.map(({ term }) => term);
  }
  return questions;
}

/**
 * TLC fails on these well-typed expressions because of how it stores a sequence. The engine has
 * their value.
 */
const FAULTS_OF_TLC = [
  /^error Argument mismatch in operator application/,
  /^error class \S+FcnRcdValue cannot be cast/,
  /^error The argument of Len should be a sequence, but instead it is: <</,
  /^error The first argument of SelectSeq should be a sequence, but instead it is: << >>$/,
  /^error The first argument of SortSeq should be a natural number, but instead it is: << >>$/,
];

/** TLC meets {1} twice in this union, so it compares a tuple that has an infinite set with itself. */
const REPEATS_INFINITE_SET = String.raw`{<<i, (Nat \X {})>> : i \in ((SUBSET {1}) \cup {{1}, {2}})}`;

/** Whether the engine has TLC's value, has an error where TLC has one, or does not support it. */
export function agrees({ term }: Question, ours: string, tlc: string): boolean {
  if (ours.startsWith("unsupported ")) return true;
  if (ours.startsWith("error ")) return tlc.startsWith("error ");
  if (ours === tlc || (!isFailure(ours) && FAULTS_OF_TLC.some((fault) => fault.test(tlc))))
    return true;
  const text = textOf(term);
  // The engine knows that a value is equal to itself, also where TLC cannot list a set in it.
  const comparesWithItself =
    (/!Passed|k = k/.test(text) && /Nat|Int|STRING|Seq\(\{/.test(text)) ||
    text.includes(REPEATS_INFINITE_SET);
  if (comparesWithItself && !isFailure(ours) && isFailure(tlc)) return true;
  // How often TLC meets an element of a UNION depends on what it has compared before.
  const distinct = (answer: string) => [...new Set(answer.split(" "))].join(" ");
  return text.includes("UNION") && distinct(ours) === distinct(tlc);
}
