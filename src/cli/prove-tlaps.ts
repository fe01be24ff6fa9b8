/** `lockstep prove --engine tlaps`: has TLAPS check a proof, module by module. */
import { forgetRule, listRules } from "../prove/tlaps/forget.ts";
import { type ProofModule, readTlapsProof, TLAPS_PROOFS } from "../prove/tlaps/proof.ts";
import { addRecord, findRecord } from "../prove/tlaps/record.ts";
import { askVersion, checkModule } from "../prove/tlaps/tlapm.ts";
import { statsOf } from "../support/folders.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "./command.ts";
import { jsonText } from "./io.ts";
import { counted, progressReporter } from "./progress.ts";
import { type CheckedPart, describeTlapsRun, formatTlapsRun } from "./prove-tlaps-report.ts";
import { quoted } from "./quoted.ts";

interface Options {
  readonly forget?: string | undefined;
  readonly only?: string | undefined;
  readonly record?: boolean | undefined;
  readonly json?: boolean | undefined;
  readonly workers: number;
}

type Proof = ReturnType<typeof readProofs>[number];

/** What one run of tlapm checks: a module, or the lines of one theorem. */
interface Part {
  readonly proof: Proof;
  readonly module: ProofModule;
  readonly title: string;
  readonly lines?: readonly [number, number];
}

/** Checks the named proofs, or all of the package. It begins no further module after a failure. */
export async function proveWithTlaps(
  names: readonly string[],
  options: Options,
  io: CommandIo,
): Promise<ExitCode> {
  if (
    options.record &&
    (options.forget !== undefined || names.some((name) => !TLAPS_PROOFS.has(name)))
  )
    throw badInput("--record is for the named proofs of spec/tlaps, without --forget.");
  const proofs = readProofs(names, options.forget);
  const parts = proofs.flatMap((proof) => selectParts(proof, options));
  if (parts.length === 0)
    throw badInput(
      `--only ${options.only} matches no theorem. Give MODULE:THEOREM, or a part of it.`,
    );
  const results = new Map<Part, CheckedPart>();
  const waiting = [...parts];
  const work = async () => {
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      const result = await checkPart(part, options, io).catch((error) => {
        waiting.length = 0;
        throw error;
      });
      results.set(part, result);
      if (result.failed.length > 0) waiting.length = 0;
    }
  };
  await Promise.all(Array.from({ length: options.workers }, work));
  const checked = parts.flatMap((part) => results.get(part) ?? []);
  const run = describeTlapsRun(proofs, checked, options);
  io.stdout(options.json ? jsonText(run) : formatTlapsRun(run, io));
  return run.holds ? EXIT.holds : EXIT.violated;
}

function readProofs(names: readonly string[], rule: string | undefined) {
  const ours = [...TLAPS_PROOFS.keys()];
  const proofs = [...new Set(names.length > 0 ? names : ours)].map((name) => {
    const file = TLAPS_PROOFS.get(name) ?? name;
    if (!file.endsWith(".tla") || !statsOf(file)?.isFile())
      throw badInput(
        `There is no TLAPS proof ${quoted(name)}. Name a .tla file, or one of: ${ours.join(", ")}.`,
      );
    const modules = readTlapsProof(file);
    if (!modules.at(-1)?.theorems.length)
      throw badInput(`${name} has no theorem. Name the module that has the proofs.`);
    return { name, modules };
  });
  if (rule === undefined) return proofs;
  const weakened = proofs.flatMap(({ name, modules: whole }) => {
    const modules = forgetRule(whole, rule);
    return modules === undefined ? [] : [{ name, modules }];
  });
  // Each proof that the user has named must have the rule.
  if (weakened.length >= (names.length > 0 ? proofs.length : 1)) return weakened;
  const lacking = proofs.find(
    ({ name }) => !weakened.some((each) => each.name === name),
  ) as (typeof proofs)[number];
  throw badInput(
    `--forget ${rule}: ${lacking.name} has no such rule. It has: ${listRules(lacking.modules).join(", ") || "none"}.`,
  );
}

function selectParts(proof: Proof, { only = "", forget = "" }: Options): Part[] {
  const pattern = parsePattern(only);
  const modules = proof.modules.filter(({ needsCheck }) => needsCheck);
  // A step can only be lost where the rule is opened, so those modules come first.
  modules.sort(
    (one, other) => Number(other.text.includes(forget)) - Number(one.text.includes(forget)),
  );
  return modules.flatMap((module): Part[] => {
    if (pattern.test(module.name)) return [{ proof, module, title: module.name }];
    return module.theorems.flatMap(({ name, line }, position) => {
      const title = `${module.name}:${name}`;
      const next = module.theorems[position + 1]?.line ?? module.text.split("\n").length;
      return pattern.test(title)
        ? [{ proof, module, title, lines: [line, Math.max(line, next - 1)] }]
        : [];
    });
  });
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    throw badInput(`--only ${text}: ${(error as Error).message}.`);
  }
}

async function checkPart(
  { proof, module, title, lines }: Part,
  options: Options,
  io: CommandIo,
): Promise<CheckedPart> {
  const part = { proof: proof.name, module, title };
  const usesRecord = options.record && lines === undefined;
  const recorded = usesRecord ? findRecord(module) : undefined;
  if (recorded !== undefined) return { ...part, ...recorded, failed: [], seconds: null };
  const tlapm = await askVersion(io.env);
  const begin = performance.now();
  const report = progressReporter(io, { everySeconds: 10 });
  io.stderr(`${title}: proving\n`);
  const { obligations, failed } = await checkModule(module.name, proof.modules, {
    env: io.env,
    lines,
    isOnlySmt: TLAPS_PROOFS.has(proof.name),
    onFailure: ({ line, why }) => io.stderr(`${title}: not proved so far: line ${line}: ${why}\n`),
    onProgress: (proved, all) => {
      if (all > 0) report(() => `${title}: ${proved} of ${counted(all, "obligation")}`);
    },
  });
  if (usesRecord && failed.length === 0)
    addRecord(module.name, { digest: module.digest, tlapm, obligations });
  return { ...part, tlapm, obligations, failed, seconds: (performance.now() - begin) / 1000 };
}
