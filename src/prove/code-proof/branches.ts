/**
 * Finds the branches that no proof reaches. A proof says nothing about such code. If the translation
 * were wrong about a condition, real runs could take the branch all the same.
 */
import { ts } from "ts-morph";
import { DEAD_BRANCHES } from "./dead-branches.ts";
import type { Taken } from "./machine.ts";
import { isLoop, placeOf } from "./source.ts";

const K = ts.SyntaxKind;

/** One side of a condition, or the body of a loop, a case or an inner function. */
export interface Branch {
  readonly node: ts.Node;
  readonly side: boolean;
  /** It stays the same while its function and the code outside of functions do. */
  readonly id: string;
  /** The outermost function around it. */
  readonly owner: ts.Node;
  /** The name of that function. */
  readonly name: string;
  /** Its source, and which side it is. */
  readonly what: string;
  readonly place: string;
}

/** A branch in a report. */
export type PlacedBranch = Pick<Branch, "name" | "what" | "place">;

/** Whether a statement ends with a `throw`. */
function throws(node: ts.Node | undefined): boolean {
  if (node === undefined) return false;
  const hasStatements = ts.isBlock(node) || ts.isCaseOrDefaultClause(node);
  return hasStatements ? throws(node.statements.at(-1)) : ts.isThrowStatement(node);
}

/** Whether an `if` only decides whether to throw. The proof shows that such a guard never fires. */
function isGuard(node: ts.IfStatement): boolean {
  const siblings: readonly ts.Node[] = ts.isBlock(node.parent) ? node.parent.statements : [];
  const next = siblings[siblings.indexOf(node) + 1];
  return throws(node.thenStatement) || throws(node.elseStatement ?? next);
}

/** The branches at a node: each side, with its words. */
function sidesOf(node: ts.Node): [side: boolean, what: string][] {
  const { parent } = node;
  const text = () => node.getText().replace(/\s+/g, " ");
  const both = (yes: string, no: string): [boolean, string][] => [
    [true, `${text()} is ${yes}`],
    [false, `${text()} is ${no}`],
  ];
  const operator =
    ts.isBinaryExpression(parent) && parent.left === node && parent.operatorToken.kind;
  if (operator === K.QuestionQuestionToken) return both("there", "missing");
  const isCondition =
    operator === K.AmpersandAmpersandToken ||
    operator === K.BarBarToken ||
    (ts.isConditionalExpression(parent) && parent.condition === node) ||
    (ts.isIfStatement(parent) && parent.expression === node);
  if (isCondition) return both("true", "false");
  if (ts.isCaseOrDefaultClause(node) && !throws(node)) return [[true, text().split(":")[0] ?? ""]];
  if (isLoop(node)) return [[true, "the body of a loop"]];
  return ts.isFunctionLike(node) && "body" in node ? [[true, `the function ${text()}`]] : [];
}

/** The branches inside the functions of some files. */
export function branchesOf(files: readonly ts.SourceFile[]): Branch[] {
  const branches: Branch[] = [];
  let owners = 0;
  const inFunction = (owner: ts.SignatureDeclaration) => {
    const name = ts.getNameOfDeclaration(owner)?.getText() ?? "constructor";
    const [position, first] = [owners++, branches.length];
    const walk = (node: ts.Node): void => {
      const { parent } = node;
      if (ts.isThrowStatement(node)) return;
      const isOfGuard = ts.isIfStatement(parent) && parent.expression === node && isGuard(parent);
      // The other side of a guard is the function's work, and must be reached like any code.
      for (const [side, what] of sidesOf(node)) {
        if (isOfGuard && side === throws(parent.thenStatement)) continue;
        const id = `${position}.${branches.length - first}`;
        branches.push({ node, side, id, owner, name, what, place: placeOf(node) });
      }
      if (!isOfGuard) node.forEachChild(walk);
    };
    owner.forEachChild(walk);
  };
  const atTop = (node: ts.Node): void => {
    if (ts.isFunctionLike(node) && "body" in node) inFunction(node);
    else node.forEachChild(atTop);
  };
  for (const file of files) atTop(file);
  return branches;
}

/** What the proof of one target has run. */
export interface Visit {
  /** The outermost functions, and the inner ones. */
  readonly called: ReadonlySet<ts.Node>;
  /** The ids of the branches that it is known to reach. The search adds to them. */
  readonly reaches: Set<string>;
  /** Its execution was skipped, so `taken` must run it first. */
  readonly isSkipped: boolean;
  taken(): readonly Taken[];
}

/**
 * The branches that no visit reaches, and that `DEAD_BRANCHES` does not name.
 *
 * @param isImpossible whether z3 shows that no call takes these paths
 * @returns also the entries of that list which no branch has needed
 */
export async function deadBranches(
  branches: readonly Branch[],
  visits: readonly Visit[],
  isImpossible: (taken: Taken) => Promise<boolean>,
): Promise<{ dead: PlacedBranch[]; unneeded: string[] }> {
  const isReachedIn = async (branch: Branch, some: readonly Visit[]) => {
    for (const visit of some.filter(({ called }) => called.has(branch.owner))) {
      for (const taken of visit.taken()) {
        if (taken.node !== branch.node || taken.side !== branch.side) continue;
        if (await isImpossible(taken)) continue;
        visit.reaches.add(branch.id);
        return true;
      }
    }
    return false;
  };
  const unreached: Branch[] = [];
  const executed = visits.filter(({ isSkipped }) => !isSkipped);
  for (const branch of branches) {
    const isKnown = visits.some(({ reaches }) => reaches.has(branch.id));
    // A function that nothing calls is reported as a whole.
    if (isKnown || !visits.some(({ called }) => called.has(branch.owner))) continue;
    if (!(await isReachedIn(branch, executed))) unreached.push(branch);
  }
  const { left, unneeded } = withoutListed(unreached);
  // This comes last, because it executes targets again. A record has one target for each branch.
  const skipped = visits.filter(({ isSkipped }) => isSkipped);
  const dead: Branch[] = [];
  for (const branch of left) if (!(await isReachedIn(branch, skipped))) dead.push(branch);
  // If neither side of a condition is reached, it lies in another dead branch or after a `return`.
  const isInner = (branch: Branch) =>
    unreached.some(({ node, side }) => node === branch.node && side !== branch.side);
  const outer = dead.filter((each) => !isInner(each));
  const shown = outer.length > 0 ? outer : dead;
  return { dead: shown.map(({ name, what, place }) => ({ name, what, place })), unneeded };
}

/**
 * Each entry of the list excuses one branch. It still fits after its function is renamed, or after
 * its condition is written differently.
 */
function withoutListed(branches: readonly Branch[]): { left: Branch[]; unneeded: string[] } {
  let left = [...branches];
  let entries = [...DEAD_BRANCHES];
  for (const keys of [["name", "what"], ["what"], ["name"]] as const) {
    entries = entries.filter((entry) => {
      const excused = left.find((branch) => keys.every((key) => branch[key] === entry[key]));
      left = left.filter((branch) => branch !== excused);
      return excused === undefined;
    });
  }
  return { left, unneeded: entries.map(({ name, what }) => `${name}: ${what}`) };
}
