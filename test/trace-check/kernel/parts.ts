/** Lists the ways to weaken one part of the kernel: of a check, or of the search for an assumption. */
import { readdirSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { ts } from "ts-morph";
import { ROOT } from "./changed-copy.ts";

const KERNEL = join(ROOT, "trace-check/kernel");

const REJECTS = /^(need|needSame|reject|malformed)$/;
/** Calls that are made only for what they reject. */
const ONLY_CHECKS = /(^|[.#])(require|compare|claimCommitted|finishStart|need[A-Z])\w*$/;
/** Predicates that reach their check through a stored value. Each has the result that lets more pass. */
const PREDICATES: Readonly<Record<string, boolean>> = {
  looksSame: true,
  isReachable: true,
  mayHave: true,
  "#mayHold": true,
  isOverdue: false,
  hasLookedAtLog: false,
};

/** The calls that record an assumption, or the line that may turn out to need one. */
const RECORDS = /xcuses\.(add|addAt|mark)$/;
/** The files that only look for assumptions. A function of theirs that leads to a record counts as one. */
const OF_ASSUMPTIONS =
  /^(replies|echoes|offers|fixed-voters|rejections|kept-entries|removals|old-acks|planned-changes)\.ts$/;
/** Calls that keep the evidence for a later record. */
const KEEPS_EVIDENCE =
  /(\.showTerm|kept\.(acknowledge|lack|receive)|^addEntry|offers\.settle|#(withTerm|notRepeated)\.add|ballots\.set|#(removals\.take|change)|#all\.push)$/;
/** Conditions that are stored on their way to a record. Each has the value that hides an assumption. */
const STORED: Readonly<Record<string, boolean>> = {
  hasFallen: false,
  isLater: false,
  isBehindKept: false,
  isImplied: false,
  isOtherAck: true,
  "this.#repeatsHigher": true,
  "this.#isMarked": true,
  "server.showsLog": true,
};

/** One small change. */
export interface Weakening {
  /** Whether it lets the kernel accept more, or name fewer assumptions. */
  readonly of: "check" | "assumption";
  /** Its path below the kernel's folder. */
  readonly file: string;
  /** The file, the function, the change and the code. It does not depend on line numbers. */
  readonly name: string;
  readonly start: number;
  readonly end: number;
  /** What goes around the code. @param on the expression that switches the change on */
  wrap(on: string): readonly [before: string, after: string];
}

/** A part of a condition is dropped, a bound is looser by one, a call is dropped, or a function returns early. */
export function listWeakenings(): readonly Weakening[] {
  const paths = readdirSync(KERNEL, { recursive: true, encoding: "utf8" })
    .filter((it) => it.endsWith(".ts"))
    .sort()
    .map((it) => join(KERNEL, it));
  const program = ts.createProgram(paths, {
    noLib: true,
    noResolve: true,
    types: [],
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
  });
  const finder = new Finder(program.getTypeChecker());
  const sources = paths.map((path) => program.getSourceFile(path) as ts.SourceFile);
  for (const source of sources) finder.visit(source);
  finder.visitRecords(sources.flatMap(listNodes));
  return finder.found;
}

/** Puts the changes of one file behind switches. Each has the number of its position in the list. */
export function withSwitches(file: string, text: string, all: readonly Weakening[]): string {
  const insertions = all.flatMap(({ file: its, start, end, wrap }, number) => {
    if (`trace-check/kernel/${its}` !== file) return [];
    const [before, after] = wrap(`globalThis.isWeakened(${number})`);
    // At one position, an outer wrapper opens first and closes last.
    return [
      { at: start, rank: start - end, added: before },
      { at: end, rank: end - start, added: after },
    ];
  });
  return insertions
    .sort((a, b) => b.at - a.at || b.rank - a.rank)
    .reduce((whole, { at, added }) => whole.slice(0, at) + added + whole.slice(at), text);
}

class Finder {
  readonly found: Weakening[] = [];
  readonly #checker: ts.TypeChecker;
  readonly #seen = new Set<ts.Node>();
  readonly #changed = new Set<ts.Node>();
  #of: Weakening["of"] = "check";

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  /** Finds the checks in a node. */
  visit(node: ts.Node): void {
    const called = nameCallee(node);
    if (called === "need") this.#weaken((node as ts.CallExpression).arguments[0], true);
    if (ONLY_CHECKS.test(called) && !REJECTS.test(called) && ts.isExpressionStatement(node.parent))
      this.#add("without", node, (on) => [`(${on} || `, ")"]);
    if (ts.isIfStatement(node)) this.#visitBranch(node);
    // A look-up whose failure rejects.
    if (ts.isBinaryExpression(node) && nameCallee(node.right) === "reject")
      this.#weaken(node.left, true);

    const name = (ts.isFunctionLike(node) && node.name?.getText()) || "";
    if (Object.hasOwn(PREDICATES, name)) this.#weaken(node, PREDICATES[name] === true);
    node.forEachChild((it) => this.visit(it));
  }

  /** Finds what leads to an assumption. Call it after `visit`. */
  visitRecords(nodes: readonly ts.Node[]): void {
    this.#of = "assumption";
    const calls = nodes.filter(ts.isCallExpression);
    // A condition gets only one change. So those on the direct way to a record choose first.
    for (const pattern of [RECORDS, KEEPS_EVIDENCE]) {
      // The loop also takes the calls that it adds.
      const leading = new Set(calls.filter((it) => pattern.test(nameCallee(it))));
      for (const call of leading) {
        this.#add("without", call, (on) => [`(${on} ? undefined : `, ")"]);
        this.#weakenGuards(call);
        for (const caller of this.#listCallers(call, calls)) leading.add(caller);
      }
    }

    for (const node of nodes) {
      const [name = "", value] = splitAssignment(node);
      if (value && Object.hasOwn(STORED, name)) this.#force(value, STORED[name] === true);
    }
  }

  /** The calls of the function that has this node, if that only looks for assumptions. */
  #listCallers(node: ts.Node, calls: readonly ts.CallExpression[]): readonly ts.CallExpression[] {
    if (!OF_ASSUMPTIONS.test(basename(node.getSourceFile().fileName))) return [];
    const owner = findOwner(node);
    return calls.filter((it) => this.#findDefinition(it.expression) === owner);
  }

  /** Lets the code get to this node less often. */
  #weakenGuards(node: ts.Node): void {
    const { parent } = node;
    if (ts.isFunctionLike(parent)) return;
    if (ts.isIfStatement(parent) && node === parent.thenStatement)
      this.#weaken(parent.expression, false);
    if (ts.isIfStatement(parent) && node === parent.elseStatement)
      this.#force(parent.expression, true);

    const earlier = ts.isBlock(parent) ? parent.statements.filter(({ pos }) => pos < node.pos) : [];
    for (const it of earlier.filter(ts.isIfStatement))
      if (ts.isReturnStatement(findLast(it))) this.#force(it.expression, true);
    this.#weakenGuards(parent);
  }

  #visitBranch(node: ts.IfStatement): void {
    const last = findLast(node);
    const value =
      ts.isExpressionStatement(last) || ts.isReturnStatement(last) ? last.expression : undefined;
    const leaves = ts.isReturnStatement(last) || ts.isContinueStatement(last);
    const isException = node.thenStatement.getText().includes("leaveUnread(");

    if (value && isCheck(value)) this.#weaken(node.expression, false);
    else if (isException && (node.elseStatement || leaves)) this.#weaken(node.expression, true);
    else if (leaves && !value && precedesCheck(node)) this.#force(node.expression, true);
  }

  /** The kernel accepts more if `node` more often has the value `passes`. */
  #weaken(node: ts.Node | undefined, passes: boolean): void {
    if (node === undefined || this.#seen.has(node)) return;
    this.#seen.add(node);

    if (ts.isParenthesizedExpression(node)) this.#weaken(node.expression, passes);
    else if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
      this.#weaken(node.operand, !passes);
    else if (ts.isConditionalExpression(node))
      for (const arm of [node.whenTrue, node.whenFalse]) this.#weaken(arm, passes);
    else if (ts.isFunctionLike(node)) {
      const { body } = node as ts.FunctionLikeDeclaration;
      if (body && ts.isBlock(body)) this.#weakenResults(body, passes);
      else this.#weaken(body, passes);
    } else if (ts.isCallExpression(node))
      this.#weaken(
        /\.(some|every|find)$/.test(nameCallee(node)) ? node.arguments[0] : node.expression,
        passes,
      );
    else if (ts.isBinaryExpression(node)) this.#weakenOperands(node, passes);
    else this.#weaken(this.#findDefinition(node), passes);
  }

  /** An early return of a predicate is taken always, or never if it rejects. */
  #weakenResults(node: ts.Node, passes: boolean): void {
    const last = ts.isIfStatement(node) && findLast(node);
    const result = last && ts.isReturnStatement(last) ? last.expression?.getText() : undefined;
    if (result !== undefined)
      this.#force((node as ts.IfStatement).expression, result === `${passes}`);

    if (ts.isReturnStatement(node)) this.#weaken(node.expression, passes);
    else if (!ts.isFunctionLike(node)) node.forEachChild((it) => this.#weakenResults(it, passes));
  }

  #weakenOperands(node: ts.BinaryExpression, passes: boolean): void {
    const sign = node.operatorToken.getText();
    if (/^[<>]=?$/.test(sign)) {
      const step = sign.startsWith("<") === passes ? "+" : "-";
      this.#add("looser", node.right, (on) => ["((", `) ${step} Number(${on}))`], node);
    }
    if (sign !== "&&" && sign !== "||") return;

    for (const operand of listOperands(node, sign)) {
      if ((sign === "&&") === passes) this.#force(operand, passes);
      else this.#weaken(operand, passes);
    }
  }

  #force(node: ts.Node, value: boolean): void {
    this.#add(value ? "always" : "never", node, (on) => [
      "((",
      value ? `) || ${on})` : `) && !${on})`,
    ]);
    this.#weaken(node, value);
  }

  #findDefinition(node: ts.Node): ts.Node | undefined {
    const own = this.#checker.getSymbolAtLocation(node);
    const symbol =
      own && own.flags & ts.SymbolFlags.Alias ? this.#checker.getAliasedSymbol(own) : own;
    const found = symbol?.valueDeclaration;
    if (found && ts.isVariableDeclaration(found)) return found.initializer;
    return ts.isFunctionLike(found) ? found : undefined;
  }

  #add(change: string, node: ts.Node, wrap: Weakening["wrap"], quoted = node): void {
    if (this.#changed.has(node)) return;
    this.#changed.add(node);

    const { fileName } = node.getSourceFile();
    const place = [basename(fileName), findOwner(node)?.name?.getText() ?? []].flat().join(" ");
    const name = `${place}: ${change} ${quoted.getText().replace(/\s+/g, " ")}`;
    const file = relative(KERNEL, fileName).replaceAll("\\", "/");
    this.found.push({ of: this.#of, file, name, start: node.getStart(), end: node.end, wrap });
  }
}

const findOwner = (node: ts.Node) =>
  ts.findAncestor(node, (it) => ts.isFunctionDeclaration(it) || ts.isMethodDeclaration(it));

function listNodes(node: ts.Node): readonly ts.Node[] {
  const all = [node];
  node.forEachChild((it) => void all.push(...listNodes(it)));
  return all;
}

/** The name and the value of a declaration, a property or an assignment. */
function splitAssignment(node: ts.Node): readonly [name?: string, value?: ts.Node | undefined] {
  if (ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node))
    return [node.name.getText(), node.initializer];
  const isAssignment = ts.isBinaryExpression(node) && node.operatorToken.getText() === "||=";
  return isAssignment ? [node.left.getText(), node.right] : [];
}

const nameCallee = (node: ts.Node) => (ts.isCallExpression(node) ? node.expression.getText() : "");
const isCheck = (node: ts.Node) =>
  REJECTS.test(nameCallee(node)) || ONLY_CHECKS.test(nameCallee(node));
const hasCheck = (node: ts.Node): boolean => isCheck(node) || node.forEachChild(hasCheck) === true;

function findLast({ thenStatement: branch }: ts.IfStatement): ts.Statement {
  return (ts.isBlock(branch) && branch.statements.at(-1)) || branch;
}

/** Whether a later statement of the same function has a check. */
function precedesCheck(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isFunctionLike(parent)) return false;
  const later = ts.isBlock(parent) ? parent.statements.filter(({ pos }) => pos > node.pos) : [];
  return later.some(hasCheck) || precedesCheck(parent);
}

function listOperands(node: ts.Node, sign: string): readonly ts.Node[] {
  if (!ts.isBinaryExpression(node) || node.operatorToken.getText() !== sign) return [node];
  return [...listOperands(node.left, sign), ...listOperands(node.right, sign)];
}
