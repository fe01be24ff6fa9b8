/** The specs that are compiled into this package, and the text of their modules. */
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { type Configuration, parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { describeTraceSpecs } from "../../src/tla/compiler/describe-trace-specs.ts";
import { generate } from "../../src/tla/compiler/generate.ts";
import type { SpecTree } from "../../src/tla/compiler/tree.ts";
import { listDerivedModules } from "../../src/tla/declared/drafts.ts";
import { CONFIGURATIONS, readCheckerModules } from "../../src/tla/edits/checker-parts.ts";
import { findEdits, readCopies } from "../../src/tla/edits/find-edits.ts";
import type { SpecEdits } from "../../src/tla/engine/spec.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { specFile, specFolders, specModules } from "../../src/tla/setup/spec-folders.ts";
import { conjunctTexts } from "./conjunct-text.ts";
import { type ExplainedParts, explained, textModule } from "./explained.ts";
import { NEXT } from "./protocol/steps.ts";
import { GENERATED, vocabularyText } from "./protocol/text.ts";
import { traceActions } from "./protocol/trace-actions.ts";
import { traceFields } from "./protocol/trace-fields.ts";
import { traceSchema } from "./protocol/trace-schema.ts";
import { vocabularyOf } from "./protocol/vocabulary.ts";
import { requireAssigned } from "./unassigned.ts";

/** The module that extends all others, in spec/. */
const MODULE = "TraceDiagnosis";

/** One compiled form of the spec, and the definitions that it exports. */
interface EngineModule {
  /** The generated file's name in src/tla/engine/generated, without its extension. */
  readonly name: string;
  /**
   * Formulas that generate states: initial ones if the name ends in Init, and otherwise next ones.
   */
  readonly steps: readonly string[];
  readonly values: readonly string[];
  /** Operators that are not replaced, although spec/traces/TraceRaft.cfg overrides them. */
  readonly notOverridden: readonly string[];
  /** If given, the spec is instrumented to explain these parts. */
  readonly explains?: ExplainedParts;
  /** Whether it is compiled with the types that the module's Shapes declare. */
  readonly hasShapes: boolean;
  /** Whether each named rule is one guard, so that `--allow` can waive it. */
  readonly hasWholeRules?: boolean;
  /** The definitions that the caller supplies. By default, those for the events of a trace. */
  readonly foreign?: readonly string[];
}

const ENGINE_MODULES: readonly EngineModule[] = [
  {
    name: "trace-raft",
    steps: ["ProtocolInit", "Take"],
    values: ["Differences", "Broken", "BrokenBesidesTypes", "Guards", "Decisions", "RuleAnswers"],
    notOverridden: [],
    hasShapes: true,
  },
  {
    name: "explained-raft",
    steps: [],
    values: [],
    // No message is dropped.
    notOverridden: ["Send"],
    hasShapes: false,
    explains: { step: "Take", properties: ["WholeTypes", "WholeOthers"] },
  },
];

/** SafeRaft, which checks handler traces. */
const SAFE_STEPS: EngineModule = {
  name: "safe-steps",
  steps: [
    "StepsInit",
    "RaiseTerm",
    "RecordVote",
    "Campaign",
    "AskForVote",
    "GrantVote",
    "CountVote",
    "Lead",
    "AskForVoteWith",
    "ClaimLeader",
    "TakeBack",
    "StoreLog",
    "RecoverLog",
    "Resume",
    "CommitOnAll",
    "StepDown",
    "Propose",
    "ChangeVoterSets",
    "SendEntries",
    "Agree",
    "Release",
    "Drop",
    "Take",
    "Acknowledge",
    "CountAck",
    "Commit",
    "LearnCommit",
    "Apply",
    "ApplyMore",
    "SendSnapshot",
    "MatchCommit",
    "ReleaseBySnapshot",
    "InstallSnapshot",
    "LoadSnapshot",
    "ClaimCommit",
    "ClaimMatch",
    "ClaimVote",
  ],
  values: [
    "IsDialect",
    "IsStart",
    "LatestCommits",
    "ChangeMeets",
    "MayElect",
    "MayCommit",
    "LogIsUpToDate",
    "HasWholeLog",
    "CommandIsStored",
    "WasCommittedBy",
  ],
  notOverridden: [],
  hasShapes: true,
  hasWholeRules: true,
  foreign: ["DialectOf", "StartOf"],
};

/** SafeClients, apart from SafeRaft's steps so that a trace without clients does not pay for it. */
const SAFE_CLIENTS: EngineModule = {
  name: "safe-clients",
  steps: [
    "TakeStatus",
    "Hear",
    "BeginRead",
    "AnswerRead",
    "AnswerReadByEntry",
    "AnswerCommand",
    "Carry",
    "Refuse",
  ],
  values: ["ReadHasLeader", "LeaderIsConfirmed", "IsQuorum"],
  notOverridden: [],
  hasShapes: false,
  hasWholeRules: true,
  foreign: ["DialectOf", "StartOf"],
};

/** The definitions that the caller of the spec supplies. */
const FOREIGN = ["EventAt", "LoggedVariables"];
/** The prefix of the names of definitions that may replace others. */
const ALTERNATIVES = "Forgotten";

export interface CompileOptions {
  /** Parses a module in a folder. */
  readonly parse: (module: string, folder: string) => Promise<SpecTree>;
  /** The folder with the specs. */
  readonly specFolder: string;
}

/** A file of this package that is made from the spec. */
export interface GeneratedFile {
  /** Its source and its own path, relative to the package's folder. */
  readonly module: string;
  readonly file: string;
  readonly text: string;
}

/**
 * Generates all files that come from the spec: the lists for traces, the engine's modules, the
 * protocol's vocabulary, the schema, and the list of the edits that are not proved.
 */
export async function compileSpecs(options: CompileOptions): Promise<readonly GeneratedFile[]> {
  // Work in a copy, because the first generated file is itself a module of the spec.
  await using scratch = makeScratchFolder("lockstep-compile-");
  const { folder } = scratch;
  const folders = specFolders(options.specFolder);
  for (const extension of [".tla", ".cfg", ".schema.json"]) {
    // Of two files with one name, take the one that the proofs and the digests read.
    for (const name of specModules(extension, folders).map((file) => basename(file)))
      await copyFile(specFile(name, folders), join(folder, name));
  }
  const files = await compileIn(folder, options);
  const edits = findSpecEdits(options.specFolder);
  return [
    ...files,
    {
      module: "spec/data/certifying.json",
      file: "src/tla/engine/generated/edits.ts",
      text: editsText(edits),
    },
  ];
}

/** The files of the spec that the generated files depend on. */
export function listSpecSources(specFolder: string): readonly string[] {
  const folders = specFolders(specFolder);
  const modules = readCheckerModules(folders);
  const all = [modules, ...readCopies(modules).map((each) => each.modules)];
  const files = all.flatMap((each) => [...each.values()].map(({ file }) => file));
  const derived = listDerivedModules(specFolder).map((name) => specFile(`${name}.tla`, folders));
  return [
    ...new Set([...files, ...derived]),
    ...CONFIGURATIONS.map((name) => specFile(name, folders)),
  ];
}

/** How the spec in a folder differs from the one that was proved. */
export function findSpecEdits(specFolder: string): SpecEdits {
  return findEdits(specFolder, describeTraceSpecs(specFolders(specFolder)));
}

function editsText(edits: SpecEdits): string {
  return [
    GENERATED,
    'import type { SpecEdits } from "../spec.ts";',
    "",
    `export const SPEC_EDITS: SpecEdits = ${JSON.stringify(edits, null, 2)};`,
    "",
  ].join("\n");
}

/**
 * Generates the files in a copy of the spec. Its generated modules come first, because others
 * extend them.
 */
async function compileIn(
  folder: string,
  options: CompileOptions,
): Promise<readonly GeneratedFile[]> {
  const read = (module: string) => options.parse(module, folder);
  const diagnosis = await readFile(join(folder, `${MODULE}.tla`), "utf8");
  const [, extended = ""] = /^EXTENDS (.*)$/m.exec(diagnosis) ?? [];
  // The same modules, without those that depend on TraceActions.
  const protocol = extended.replace("TraceRaft", "TraceOperators");
  await writeFile(
    join(folder, "Protocol.tla"),
    `---- MODULE Protocol ----\nEXTENDS ${protocol}\n====\n`,
  );
  const protocolSpec = await read("Protocol");
  const clients = await read("SafeClients");
  requireAssigned(protocolSpec, {
    init: "CompleteInit",
    next: NEXT,
    needsSend: true,
    modules: readModules("RaftComplete", [folder]),
  });
  requireAssigned(clients, {
    init: "ClientsInit",
    next: "ClientsNext",
    modules: readModules("SafeClients", [folder]),
  });
  const vocabulary = vocabularyOf(protocolSpec);
  const fields = traceFields(vocabulary);
  await writeFile(join(folder, "TraceFields.tla"), fields);
  const actions = traceActions(vocabulary);
  await writeFile(join(folder, "TraceActions.tla"), actions);
  const spec = await read("TraceShapes");
  // TLC checks traces with the same overrides.
  const configuration = parseConfiguration(await readFile(join(folder, "TraceRaft.cfg"), "utf8"));
  const schema = await readFile(join(folder, "trace.schema.json"), "utf8");
  const texts = [
    ["spec/generated/TraceActions.tla", actions],
    ["spec/generated/TraceFields.tla", fields],
    ...ENGINE_MODULES.map((each): readonly [file: string, text: string] => {
      const overrides = configuration.overrides.filter(
        ({ name }) => !each.notOverridden.includes(name),
      );
      const text = engineText(spec, each, { ...configuration, overrides }, folder);
      return [`src/tla/engine/generated/${each.name}.ts`, text];
    }),
    ["src/trace/protocol/generated.ts", vocabularyText(vocabulary, diagnosis)],
    ["spec/trace.schema.json", traceSchema(schema, vocabulary)],
  ] as const;
  const ofSafeSteps = parseConfiguration(await readFile(join(folder, "SafeSteps.cfg"), "utf8"));
  return [
    ...texts.map(([file, text]) => ({ module: `spec/traces/${MODULE}.tla`, file, text })),
    {
      module: "spec/traces/SafeSteps.tla",
      file: `src/tla/engine/generated/${SAFE_STEPS.name}.ts`,
      text: engineText(await read("SafeShapes"), SAFE_STEPS, ofSafeSteps, folder),
    },
    {
      module: "spec/checker/SafeClients.tla",
      file: `src/tla/engine/generated/${SAFE_CLIENTS.name}.ts`,
      text: engineText(clients, SAFE_CLIENTS, parseConfiguration(""), folder),
    },
  ];
}

/** The text of one module of src/tla/engine/generated. */
function engineText(
  spec: SpecTree,
  { steps, values, explains, hasShapes, hasWholeRules, foreign = FOREIGN }: EngineModule,
  configuration: Configuration,
  specFolder: string,
): string {
  const explaining =
    explains === undefined
      ? null
      : explained(spec, { ...explains, configuration, alternatives: ALTERNATIVES });
  const body = generate({
    spec: explaining?.spec ?? spec,
    configuration,
    steps,
    values: [...values, ...(explaining?.values ?? [])],
    foreign: [...foreign, ...(explaining?.foreign ?? [])],
    alternatives: ALTERNATIVES,
    hasShapes,
    hasWholeRules,
    isTyped: true,
    textAt: conjunctTexts(specFolder),
  });
  return [
    GENERATED,
    'import * as runtime from "../runtime.ts";',
    'import type { CompiledSpec, Constants, Foreign } from "../spec.ts";',
    ...(explaining === null ? [] : ['import type { ExplainedText } from "../explained.ts";']),
    "",
    "// V8 takes the fields of an object for constants, but looks up those of a module at each call.",
    "const R: Value = { ...runtime };",
    "",
    "// The compiler of the spec has checked the types of these values.",
    "type Value = any;",
    "",
    "/** The spec, for constants and for what it leaves to whoever runs it. */",
    "export function build(C: Constants, H: Foreign): CompiledSpec {",
    body,
    "}",
    "",
    ...(explaining === null ? [] : textModule(explaining.text)),
  ].join("\n");
}
