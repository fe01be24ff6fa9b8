/** `lockstep verify`: gives traces and their certificates to the kernel, and then to the rules. */

import { readFileSync } from "node:fs";
import {
  ASSUMPTIONS,
  type Assumption,
  assumeNoTrace,
  describeAssumed,
  describeAssumptions,
  describeNextStep,
  explainAssumption,
  listOpenCauses,
  listTraces,
  printable,
  toUncertified,
  type Verified,
  verifyFiles,
  WRITE_CERTIFICATE,
} from "../../trace-check/index.ts";
import { createMarker, keepWhole } from "../support/keep-whole.ts";
import { suggestion } from "../support/suggest.ts";
import { TraceFormatError } from "../trace/error.ts";
import { allowOption } from "./check/allow.ts";
import { engineNamed } from "./check/engine.ts";
import { badInput, type Command, type CommandIo, EXIT } from "./command.ts";
import type { Help } from "./help.ts";
import { jsonText, styled } from "./io.ts";
import { parseWords } from "./option-table.ts";
import { oneOf, requireNonEmptyPaths } from "./options.ts";
import { counted, withCommas } from "./progress.ts";
import { copyStandardInput } from "./standard-input.ts";
import { tuneV8 } from "./tune-v8.ts";

const OPTIONS = {
  "engine compiled|tlc": `what checks the certificate's steps: the compiled spec (the default),
    or TLC as well, so that Lockstep's compiler need not be trusted. TLC needs Java`,
  "late-start": `accept a certificate for a trace that begins in a running cluster, as lockstep
    check --late-start writes it`,
  "allow NAME...": "accept a certificate that needs this assumption",
  verbose: "also list the unread values",
  json: "one JSON document: accepted (the exit code is 0), certified (whatever the certificates assume), engine, traces[]",
};

const HELP: Help = {
  summary: [
    `Checks that a certificate explains a trace. A certificate is a behavior of the spec SafeRaft. It
comes from lockstep check --certificate FILE, or from a search of your own. Only the kernel can
accept it. The rules run too, so a trace that lockstep check fails is never certified. If an older
certificate assumes too much of missing lines, a search looks for other steps there.`,
  ],
  usages: ["lockstep verify TRACE... CERTIFICATE [OPTIONS]"],
  operands: [
    "TRACE is a wire trace, a handler trace, a trace of etcd's raft, or a folder of them.",
  ],
  sections: [{ table: OPTIONS }],
  examples: [
    "lockstep verify run.ndjson run.certificate",
    "lockstep verify --engine tlc traces/ all.certificate",
  ],
  exitCodes: `0 every trace is certified; 1 the certificate does not explain a trace, which alone
shows no bug, or it needs an assumption that is not allowed, or the trace breaks a rule; 2 a file is
missing or damaged; 3 the machine lacks something.`,
};

const RENEWED =
  "the certificate assumed more than the lines allow, and a search has found other steps. To store those, run check --certificate again";

const BREAKS_RULE =
  "the kernel accepts the certificate, but the logged lines break this rule. For the whole report, run lockstep check on the same traces";

/** A verdict that is not certified may have the assumptions that nobody has accepted. */
type Concluded =
  | Extract<Verified, { isCertified: true }>
  | (Extract<Verified, { isCertified: false }> & { readonly assumptions?: readonly Assumption[] });

export const verifyCommand: Command = {
  name: "verify",
  help: HELP,
  options: OPTIONS,
  run: async (args, io) => {
    const { values, positionals } = parseWords(args, OPTIONS);
    requireNonEmptyPaths(positionals);
    const paths = await copyStandardInput(positionals);
    const certificate = paths.at(-1);
    if (certificate === undefined || paths.length < 2)
      throw badInput(
        `name a trace and its certificate: ${keepWhole("lockstep verify TRACE CERTIFICATE")} (see --help).`,
      );
    const engine = oneOf("engine", values.engine ?? "compiled", ["compiled", "tlc"]);
    const allow = allowOption(values.allow, findFaultInAssumptions);
    const { sources, malformed, unreadTraces } = await listTraces(paths.slice(0, -1));
    if (malformed[0] !== undefined) throw badInput(printable(malformed[0].message));
    const tlc = engine === "tlc" ? engineNamed("tlc", 1, io) : undefined;
    // The path of the copy would mean nothing to the reader.
    const copy = paths.find((path) => !positionals.includes(path));
    const nameInput = ({ file }: { readonly file: string }) =>
      file === copy ? { file: "stdin", content: readFileSync(file) } : { file };
    tuneV8();
    const verified = await verifyFiles(
      sources.map(nameInput),
      nameInput({ file: certificate }),
      tlc,
      {
        lateStart: values["late-start"],
      },
    ).catch((error) => {
      if (!(error instanceof TraceFormatError)) throw error;
      throw badInput(createMarker([WRITE_CERTIFICATE])(printable(error.message)));
    });
    const traces = [
      ...verified.map((each) => applyContract(each, allow)),
      ...unreadTraces.flatMap(
        (file) => rejectAssumptions(file, [assumeNoTrace(file)], allow) ?? [],
      ),
    ];
    const accepted = traces.length > 0 && traces.every(({ isCertified }) => isCertified);
    // A stored certificate stays valid, also if nobody accepts what it assumes.
    const certified = verified.length > 0 && verified.every(({ isCertified }) => isCertified);
    if (values.json)
      io.stdout(jsonText({ accepted, certified, engine, traces: verified.map(asJson) }));
    else
      for (const each of traces)
        io.stdout(`${linesOf(each, engine, values.verbose === true, io).join("\n")}\n`);
    return accepted ? EXIT.holds : EXIT.violated;
  },
};

function findFaultInAssumptions(names: readonly string[]): readonly string[] | null {
  const other = names.find((name) => !Object.hasOwn(ASSUMPTIONS, name));
  if (other === undefined) return null;
  const meant = suggestion(other, Object.keys(ASSUMPTIONS));
  return [
    `${JSON.stringify(other)} is not an assumption${meant}`,
    "Use the name that the report gives",
  ];
}

/** A certificate counts only if each of its assumptions is allowed. */
function applyContract(verdict: Verified, allow: readonly string[]): Concluded {
  if (!verdict.isCertified) return verdict;
  const assumptions = verdict.assumptions?.map(explainAssumption) ?? [];
  const names = [...allow, ...(verdict.allow ?? [])];
  return rejectAssumptions(verdict.trace, assumptions, names) ?? verdict;
}

function rejectAssumptions(
  trace: string,
  all: readonly Assumption[],
  allow: readonly string[],
): Concluded | null {
  const open = listOpenCauses({ assumptions: all }, allow);
  const assumptions = all.filter(({ name }) => open.includes(name));
  const [first] = assumptions;
  if (first === undefined) return null;
  const { file, line, seen: reason } = first;
  return { trace, isCertified: false, file, line, reason, assumptions };
}

function asJson({ isCertified: certified, ...others }: Verified) {
  return { certified, ...others };
}

function linesOf(
  verdict: Concluded,
  engine: string,
  isVerbose: boolean,
  io: CommandIo,
): readonly string[] {
  if (!verdict.isCertified) {
    const { file, line, reason } = verdict;
    if (verdict.rule !== undefined)
      return [
        `${styled(io, "red", "FAILED")}  ${printable(`${file}:${line}  ${reason}`)}`,
        `  note: ${BREAKS_RULE}`,
      ];
    const steps = verdict.assumptions?.map((it) => describeNextStep(toUncertified(file, it)));
    return [
      `${styled(io, "yellow", "UNCERTIFIED")}  ${printable(`${file}:${line}  ${reason}`)}`,
      ...(steps ?? []).map((it) => `  ${it}`),
    ];
  }
  const { trace, steps, values, unread, readAs, assumed } = verdict;
  const count = withCommas(unread.reduce((sum, each) => sum + each.count, 0));
  const taken = `${counted(steps, "step")} of SafeRaft${engine === "tlc" ? ", confirmed by TLC" : ""}`;
  // The certificate chooses what these names mean, so the reader must always see them.
  const details = [
    ...(verdict.isRenewed ? [`  note: ${RENEWED}`] : []),
    ...(verdict.question ? [`  note: lockstep check has a question: ${verdict.question}`] : []),
    ...describeAssumptions(verdict.assumptions?.map(explainAssumption)).map((it) => `  ${it}`),
    ...(assumed ? describeAssumed(assumed) : []).map(({ text }) => `  assumed: ${text}`),
    ...readAs.map(({ place, logged, name }) => `  read as ${name}: the ${place} ${logged}`),
    ...(isVerbose ? unread : []).map(
      (each) => `  unread: ${withCommas(each.count)} in ${each.kind}`,
    ),
  ];
  const summary = `${trace}: ${taken}; ${count} of ${counted(values, "value")} unread`;
  return [`${styled(io, "green", "CERTIFIED")}  ${printable(summary)}`, ...details.map(printable)];
}
