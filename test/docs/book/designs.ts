/** Finds the designs that the book calls safe, and makes larger models of them. */
import { consoleBlocks } from "../documents.ts";
import { answerTo, argumentsOf, FILES, filesOf, namedFiles, PAGE_FILES } from "./book.ts";

/** A model that a command of the book checks. */
export interface Design {
  /** The name of its .cfg file. */
  readonly name: string;
  readonly module: string;
  readonly configuration: string;
  /** The modules that it reads, with the book's answer in an exercise. */
  readonly modules: Readonly<Record<string, string>>;
  /** The invariant that the book shows to be violated. */
  readonly violated: string | undefined;
  /** The other invariants, if the book shows a tick. */
  readonly holding: readonly string[];
}

/** The bounds of a model. A bound that its design does not have is undefined. */
export interface Bounds {
  readonly servers: number | undefined;
  readonly terms: number | undefined;
  readonly entries: number | undefined;
  readonly messages?: number | undefined;
}

/** The model of each `lockstep model` and `lockstep exercise` whose output these pages show. */
export function designsIn(pages: readonly string[]): readonly Design[] {
  return pages.flatMap(consoleBlocks).flatMap(({ command, output }) => {
    const [subcommand = "", , word = ""] = argumentsOf(command);
    const [first, ...rest] = namedFiles(command);
    if (!["model", "exercise"].includes(subcommand) || first === undefined) return [];
    const name = [first, ...rest].find((word) => word.endsWith(".cfg")) ?? "";
    const { [name]: configuration, ...modules } = filesOf(command, answerTo(command));
    if (configuration === undefined) throw new Error(`${command} names no .cfg of the book.`);
    const verdict = output.find((line) => /^[✓✗]/.test(line));
    if (verdict === undefined) throw new Error(`The book shows no verdict of ${command}.`);
    const invariants = [...configuration.matchAll(/^INVARIANTS? (.+)$/gm)].flatMap(
      ([, names = ""]) => names.split(" "),
    );
    // The answer to exercises 3 and 4 is the invariant that is violated.
    const violated =
      /(\w+) is violated/.exec(verdict)?.[1] ?? invariants.find((each) => each === word);
    const holding = verdict.startsWith("✓") ? invariants.filter((each) => each !== violated) : [];
    const module = first.replace(/\.\w+$/, "");
    return [{ name, module, configuration, modules, violated, holding }];
  });
}

export const DESIGNS = designsIn(PAGE_FILES.map((page) => FILES[page] ?? ""));

/** The length of a promise, and a rule that is left out, belong to a design. They are no bounds. */
const stepsOf = ({ module, configuration }: Design): string =>
  [module, configuration.match(/^(INIT|NEXT|SPECIFICATION| +Silence| +Without) .+$/gm)].join();

/** Those that pass, unless another model of the same steps violates one of their invariants. */
export function safeAmong(designs: readonly Design[]): readonly Design[] {
  const isRefuted = (design: Design): boolean =>
    designs.some(
      (other) =>
        stepsOf(other) === stepsOf(design) && design.holding.includes(other.violated ?? ""),
    );
  return designs.filter((design) => design.holding.length > 0 && !isRefuted(design));
}

/** The bounds that a configuration sets. */
export function boundsOf(configuration: string): Bounds {
  const numberOf = (name: string): number | undefined => {
    const [, digits] = new RegExp(`${name} = (\\d+)`).exec(configuration) ?? [];
    return digits === undefined ? undefined : Number(digits);
  };
  const servers = new Set(configuration.match(/\bs\d+\b/g)).size;
  return {
    servers: servers || undefined,
    terms: numberOf("MaxTerm"),
    entries: numberOf("MaxLen"),
    messages: numberOf("MaxMessages"),
  };
}

/** One more term than its own model has, and than any failing model of a module that it extends. */
export function termsNeeded(design: Design, designs: readonly Design[]): number | undefined {
  if (boundsOf(design.configuration).terms === undefined) return undefined;
  const failing = designs.filter(
    ({ module, violated }) => violated !== undefined && `${module}.tla` in design.modules,
  );
  const terms = [design, ...failing].map(({ configuration }) => boundsOf(configuration).terms ?? 0);
  return 1 + Math.max(...terms);
}

/** What each variable of the designs with logs says about a server `s`. No value names a server. */
const ABOUT_A_SERVER: Readonly<Record<string, string>> = {
  term: "term[s]",
  role: "role[s]",
  log: "log[s]",
  commitIndex: "commitIndex[s]",
  snapshotIndex: "snapshotIndex[s]",
  acked: "acked[s]",
  silence: "silence[s]",
  asked: "asked[s]",
  timer: "timer[s]",
  lease: "lease[s]",
  handedOver: "handedOver[s]",
  reader: "reader = s",
  committed: "committed",
  missed: "missed",
  sent: "sent",
};

/**
 * The line of a configuration that merges states which differ only in the names of the servers, and
 * its definition. Counting the servers that are alike gives the same states as SYMMETRY, without
 * trying 120 renamings. That needs variables which relate no two servers.
 */
function reductionOf({ configuration, modules }: Design): readonly [string, string] {
  const isSmall = boundsOf(configuration).terms === undefined;
  const singlesOutServers = /^ *(?!Server )\w+ = .*\bs\d/m.test(configuration);
  if (isSmall || singlesOutServers) return ["", ""];
  const declarations = Object.values(modules)
    .join("\n")
    .matchAll(/^VARIABLES? (.+)$/gm);
  const parts = [...declarations]
    .flatMap(([, names = ""]) => names.split(", "))
    .map((variable) => ABOUT_A_SERVER[variable]);
  if (parts.includes(undefined)) return ["SYMMETRY Reduced", "Reduced == Permutations(Server)"];
  return [
    "VIEW Reduced",
    `Reduced == LET of == [s \\in Server |-> <<${parts.join(", ")}>>]
           IN  {<<of[s], Cardinality({t \\in Server : of[t] = of[s]})>> : s \\in Server}`,
  ];
}

/** The files of the model Larger.cfg: the design with other bounds, and these invariants. */
export function largerModel(
  design: Design,
  bounds: Bounds,
  invariants: readonly string[],
): Readonly<Record<string, string>> {
  const servers = Array.from({ length: bounds.servers ?? 0 }, (_, index) => `s${index + 1}`);
  const [reduction, definition] = reductionOf(design);
  const configuration = design.configuration
    .replace(/Server = .+/, `Server = {${servers.join(", ")}}`)
    .replace(/MaxTerm = \d+/, `MaxTerm = ${bounds.terms}`)
    .replace(/MaxLen = \d+/, `MaxLen = ${bounds.entries}`)
    .replace(/MaxMessages = \d+/, `MaxMessages = ${bounds.messages}`)
    .replaceAll(/^(INVARIANTS?|SYMMETRY) .+\n/gm, "");
  return {
    ...design.modules,
    "Larger.tla": `---- MODULE Larger ----\nEXTENDS ${design.module}, TLC\n${definition}\n====\n`,
    "Larger.cfg": `${configuration}INVARIANTS ${invariants.join(" ")}\n${reduction}\n`,
  };
}
