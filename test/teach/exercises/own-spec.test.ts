/** Exercise 13, in which the reader writes a whole spec. */
import { expect, test } from "vitest";
import { checkExercise } from "../../../src/teach/exercises/check.ts";
import { DUPLICATE } from "../../../src/teach/exercises/own-spec/graph.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { ANSWERS, FILES } from "../../docs/book/book.ts";
import { ALIAS, STREAMING, WITH_RETRIES } from "./own-specs.ts";

const tla = String.raw;
const parser = await parserInNode();
const BOOK = ANSWERS.find(({ exercise }) => exercise === "13")?.answer ?? "";

const check = (answer: string, shard = FILES["specs/Shard.tla"] ?? "") =>
  checkExercise(parser, { id: "13", answer, files: { "Shard.tla": shard } });

function edit(text: string, from: string | RegExp, to: string): string {
  const edited = text.replace(from, () => to);
  if (edited === text) throw new Error(`The spec does not have ${from}.`);
  return edited;
}

const withNext = (next: string) => edit(BOOK, /Next == .*/, `Next == ${next}`);

const PEEKING = edit(
  BOOK,
  tla`\E m \in network : Commit("B", "install", m.counter)`,
  tla`~Serves("A") /\ Commit("B", "install", Data("A"))`,
);

const AT_ONCE = tla`Write("A") \/ Write("B") \/ (Serves("A") /\ UNCHANGED network /\ log' =
  [A |-> Append(log.A, [type |-> "freeze", counter |-> 0]), B |-> <<[type |-> "x", counter |-> Data("A")]>>])`;

test.each([
  ["the book's", BOOK],
  ["with retries", WITH_RETRIES],
  ["streaming", STREAMING],
  ["saved on Windows", `\uFEFF${BOOK.replaceAll("\n", "\r\n")}\r\n\r\n`],
])("a right design passes: %s", (_, answer) => {
  expect(check(answer)).toMatchObject({ result: "right" });
});

test.each([
  [
    "A sends before it stops",
    edit(BOOK, 'Send == ~Serves("A") /\\', "Send =="),
    "Both groups serve",
    "Install",
  ],
  ["B installs twice", edit(BOOK, '/\\ log["B"] = <<>>', ""), "A write is lost", "Install"],
  [
    "B adopts a duplicate",
    edit(
      edit(WITH_RETRIES, 'IF status["B"] = "absent"', "IF TRUE"),
      /Next == Seal \\\/ Offer/,
      tla`Next == Seal \/ (Offer /\ network = {} /\ entries["B"] = <<>>)`,
    ),
    "A write is lost",
    DUPLICATE,
  ],
  [
    "B skips an entry",
    edit(
      STREAMING,
      tla`m[1] = "entry" /\ m[2] = Len(target) + 1`,
      tla`m[1] = "entry" /\ Len(target) < 3`,
    ),
    "rises without its writes",
    "Store",
  ],
  ["the counter is not sent", edit(BOOK, "m.counter)", "0)"), "A write is lost", "Install"],
  ["both groups act at once", withNext(AT_ONCE), "Two groups cannot act at once", "Next"],
  ["B serves at first", edit(BOOK, 'g = "A" ELSE', 'g = "B" ELSE'), "At first, only A", null],
  ["nothing happens", withNext("UNCHANGED <<log, network>>"), "A never takes a write", null],
  ["no step is possible", withNext("FALSE"), "A never takes a write", null],
  ["the move never ends", withNext(tla`Write("A") \/ Freeze \/ Send`), "never moves", "Send"],
  [
    "B takes no write",
    withNext(tla`Write("A") \/ Freeze \/ Send \/ Install`),
    "B never takes a write",
    "Install",
  ],
  [
    "only an empty shard moves",
    edit(BOOK, "Freeze ==", 'Freeze == Data("A") = 0 /\\'),
    "can get stuck",
    "Write",
  ],
  [
    "a lost message is not sent again",
    edit(
      edit(
        WITH_RETRIES,
        /Offer ==[^>]*/,
        tla`Offer == status["A"] = "sealed" /\ Len(entries["A"]) = store["A"] + 1 /\ Propose("A", [op |-> "sent"]) /\ network' = network \cup {[kind |-`,
      ),
      "UNCHANGED <<entries, status, store>>\n\nAdopt",
      "UNCHANGED <<status, store>>\n\nAdopt",
    ),
    "can get stuck",
    "Lose",
  ],
  ["it is Shard under other names", ALIAS, "does not follow from its log", null],
  ["B reads the log of A", PEEKING, "without any message", "Install"],
  [
    "a log is overwritten",
    edit(BOOK, "Append(@, [type |-> type, counter |-> n])", "<<[type |-> type, counter |-> n]>>"),
    "changes or deletes an entry",
    "Write",
  ],
  [
    "one step appends to both logs",
    edit(
      STREAMING,
      tla`"inc") /\ UNCHANGED <<target, network>>`,
      tla`"inc") /\ target' = Append(target, "inc") /\ UNCHANGED network`,
    ),
    "appends to both logs",
    "IncA",
  ],
])("a wrong design gets a counterexample: %s", (_, answer, says, action) => {
  const verdict = check(answer);
  expect(verdict).toMatchObject({ result: "wrong", message: expect.stringContaining(says) });
  expect(verdict.trace.map((step) => step.action)).toContain(action);
  expect(structuredClone(verdict)).toEqual(verdict);
});

test.each([
  ["an empty file", " \n", "The file is empty", null, "MODULE Move"],
  ["no first line", "Init == TRUE", "does not begin a module", null, "MODULE Move"],
  ["no last line", edit(BOOK, "====", ""), "", /./, "===="],
  ["an empty module", "---- MODULE M ----\n====", "no variable network", /====/, "VARIABLES"],
  [
    "a constant",
    edit(BOOK, "VARIABLES", "CONSTANT N\nVARIABLES"),
    "constant N",
    /CONSTANT/,
    "MaxWrites == 2",
  ],
  ["no Log", edit(BOOK, "Log(g) == log[g]", ""), "does not define Log", /====/, '"Log(g) =="'],
  [
    "a Log without a group",
    edit(BOOK, "Log(g) == log[g]", "Log == log"),
    "one parameter",
    /^Log/,
    '"Log(g) =="',
  ],
  [
    "a Log that is no sequence",
    edit(BOOK, "Log(g) == log[g]", "Log(g) == {}"),
    'Log("A") is {}',
    /^Log/,
    "sequence",
  ],
  [
    "a network that is no set",
    edit(BOOK, "network = {}", "network = <<>>"),
    "network is <<>>",
    /^Init/,
    "a set",
  ],
  ["a sign of C", edit(BOOK, '.type # "freeze"', '.type != "freeze"'), "", /^Serves/, "#"],
  ["no EXTENDS", edit(BOOK, ", Sequences", ""), "Len is not defined", /^Last/, "Sequences"],
  [
    "no UNCHANGED",
    edit(BOOK, " /\\ UNCHANGED log", ""),
    "Send does not give log",
    /^Send/,
    "UNCHANGED log",
  ],
  [
    "an Init without a variable",
    edit(BOOK, " /\\ network = {}", ""),
    "Init does not give network",
    /^Init/,
    "network =",
  ],
  [
    "a primed part",
    edit(BOOK, /log' = \[log EXCEPT !\[g\] = .*/, "log'[g] = <<>>"),
    "only a part of log",
    /^Commit/,
    "EXCEPT",
  ],
  [
    "the last entry of an empty log",
    edit(BOOK, "IF log[g] = <<>> THEN 0 ELSE ", ""),
    "In Data",
    /^Data/,
    "test for <<>>",
  ],
  [
    "writes without a bound",
    edit(withNext('Write("A")'), "Data(g) < 2 /\\ ", ""),
    "log has had the most values",
    /^VARIABLES/,
    "Data(g) < 2",
  ],
  [
    "an entry without a bound",
    edit(BOOK, 'Freeze == Serves("A") /\\', "Freeze =="),
    "log has had the most values",
    /^VARIABLES/,
    "such as Freeze. Give it a guard",
  ],
])("a beginner's mistake says what, where and what to do: %s", (_, answer, what, line, advice) => {
  expect(check(answer)).toMatchObject({
    result: "error",
    message: expect.stringContaining(what),
    place: line && { text: expect.stringMatching(line) },
    advice: expect.stringContaining(advice),
  });
});

test("the abstract spec must be the book's", () => {
  const weaker = edit(FILES["specs/Shard.tla"] ?? "", "counter + 1", "0");
  expect(check(BOOK, weaker)).toMatchObject({ result: "wrong", kind: "edited" });
});
