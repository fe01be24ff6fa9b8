/** The calls of an EntryArray for which container.ts proves that PackedEntries does the same. */
import { ts } from "ts-morph";
import { refuse, split } from "./machine.ts";
import { describe, UNDEFINED, type Value } from "./values.ts";

/** Refuses any other call of one of its public methods, such as one that omits an argument. */
export function checkContainerCall(node: ts.FunctionLikeDeclaration, args: readonly Value[]): void {
  if (!ts.isMethodDeclaration(node) || ts.isPrivateIdentifier(node.name)) return;
  if (!ts.isClassDeclaration(node.parent) || node.parent.name?.text !== "EntryArray") return;
  const method = `EntryArray.${node.name.getText()}`;
  const advice = "give each parameter one value of its type, as the proof of PackedEntries does";
  if (args.length !== node.parameters.length) {
    refuse(`this number of arguments for ${method}: ${advice}`);
  }
  for (const [index, { type }] of node.parameters.entries()) {
    // Only entries and numbers are allowed. A parameter without a written type counts as a number.
    const fits = (value: Value) =>
      type?.getText() === "Entry"
        ? value.kind === "object"
        : ["number", "Index"].includes(type?.getText() ?? "number") &&
          value.kind === "term" &&
          value.sort === "Int";
    // Each alternative is checked on its own paths, so a wrong one need only be proved unreachable.
    split(args[index] ?? UNDEFINED, (each) =>
      fits(each) ? UNDEFINED : refuse(`${describe(each)} given to ${method}: ${advice}`),
    );
  }
}
