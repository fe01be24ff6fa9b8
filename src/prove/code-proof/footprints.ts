/**
 * Which part of the source an execution depends on: the bodies of the functions that it has run, and
 * all that stands outside of bodies. While that part stays, so do its obligations.
 */
import { ts } from "ts-morph";
import { digest } from "../prover/terms.ts";
import { takeBodiesRun } from "./functions.ts";
import { digestOfNode } from "./source.ts";

/** The functions are given by their positions in the source, with spaces between them. */
export interface Footprint {
  /** The functions that the code has called. */
  readonly called: string;
  /** Those, and the functions that its contracts have called. */
  readonly read: string;
  /** The digest of that part of the source. */
  readonly text: string;
}

type FunctionWithBody = ts.FunctionLikeDeclaration & { readonly body: ts.Node };

/** The footprints in one program. */
export class Footprints {
  /** The functions that stand outside of any other function. */
  readonly #functions: FunctionWithBody[] = [];
  /** The digest of each one's body. */
  readonly #bodies: readonly string[];
  /** The digests of all that belongs to every footprint. */
  readonly #rest: string;
  readonly #files: readonly ts.SourceFile[];

  constructor(files: readonly ts.SourceFile[]) {
    this.#files = files;
    const walk = (node: ts.Node): void => {
      if (ts.isFunctionLike(node) && "body" in node && node.body) {
        this.#functions.push(node as FunctionWithBody);
      } else node.forEachChild(walk);
    };
    for (const file of files) walk(file);
    // Every execution depends on which functions are `() => false`.
    const apart = this.#functions
      .filter((each) => each.body.kind !== ts.SyntaxKind.FalseKeyword)
      // A getter may give a private field its name: see `memberNameOf`.
      .filter((each) => !ts.isGetAccessor(each))
      .map(({ body }) => body);
    const skipped = new Set<ts.Node>(apart);
    this.#rest = files.map((file) => `${file.fileName} ${digestOfNode(file, skipped)}`).join();
    this.#bodies = this.#functions.map(({ body }) => digestOfNode(body));
  }

  /** Forgets what has run so far. */
  begin(): void {
    takeBodiesRun();
  }

  /** The footprint of the executions since `begin`. Undefined if they ran another program. */
  take(called: ReadonlySet<ts.Node>): Footprint | undefined {
    const bodiesRun = takeBodiesRun();
    if ([...bodiesRun].some((node) => !this.#files.includes(node.getSourceFile())))
      return undefined;
    const positions = (nodes: ReadonlySet<ts.Node>) =>
      this.#functions.flatMap((each, position) => (nodes.has(each) ? [position] : [])).join(" ");
    const read = positions(bodiesRun);
    return { called: positions(called), read, text: this.#textOf(read) };
  }

  /** Whether this program has the same text in a footprint of another one. */
  hasSame({ read, text }: Footprint): boolean {
    return this.#textOf(read) === text;
  }

  /** The functions that were called in a footprint with the same text. */
  calledIn({ called }: Footprint): ts.Node[] {
    return positionsIn(called).flatMap((position) => this.#functions[position] ?? []);
  }

  /** The digest of all outside of bodies, and of the bodies at the positions in `read`. */
  #textOf(read: string): string {
    return digest(
      `${this.#rest} ${read} ${positionsIn(read).map((position) => this.#bodies[position])}`,
    );
  }
}

function positionsIn(list: string): number[] {
  return list === "" ? [] : list.split(" ").map(Number);
}
