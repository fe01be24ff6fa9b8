/** `--mapping`, `--write-mapping` and `--canonical`. */

import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import {
  type CheckOptions,
  type CheckResult,
  findFaultInEntry,
  identifyContent,
  MappingProposer,
  parseMappingFile,
  printable,
  type Section,
  writeSection,
} from "../../../trace-check/index.ts";
import { identityOf, makeFolder } from "../../support/folders.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { decodeText, findOtherEncoding } from "../../support/typed-text.ts";
import { errorText } from "../../support/unknown.ts";
import { TraceFormatError } from "../../trace/error.ts";
import { badInput } from "../command.ts";
import { requireNonEmpty } from "../options.ts";
import type { ReportFiles } from "../report-files.ts";

export const MAPPING_OPTIONS = ["mapping", "write-mapping", "canonical"] as const;

type Values = {
  readonly [Name in (typeof MAPPING_OPTIONS)[number] | "resume" | "certificate"]?:
    | string
    | undefined;
};

/** The entries of a mapping's file. @throws CommandError */
export function readMappingFile(file: string): readonly string[] {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw badInput(
      `--mapping ${file} cannot be read (${errorText(error)}). ${keepWhole("lockstep check --write-mapping FILE")} writes one.`,
    );
  }
  const entries = findOtherEncoding(bytes) ?? parseMappingFile(decodeText(bytes));
  if ("fault" in entries) throw badInput(printable(`${file}:${entries.line}: ${entries.fault}.`));
  return entries;
}

/** The entries of `--read`. @throws CommandError */
export function parseReadOption(entries: readonly string[] = []): readonly string[] {
  const fault = entries.map(findFaultInEntry).find((it) => it !== null);
  if (fault !== undefined) throw badInput(`--read ${fault}.`);
  return entries;
}

/** `--write-mapping` overwrites no file, so the advice to run it needs a new name. */
export function findFreeMappingFile(): string {
  for (let number = 1; ; number++) {
    const name = number === 1 ? "raft.mapping" : `raft-${number}.mapping`;
    if (!existsSync(name)) return name;
  }
}

/** @throws CommandError */
export function parseMappingOptions(values: Values, reports: readonly { readonly file: string }[]) {
  for (const name of MAPPING_OPTIONS) requireNonEmpty(`--${name}`, values[name]);
  const {
    mapping,
    "write-mapping": proposalFile,
    canonical: canonicalFile,
    resume,
    certificate,
  } = values;
  if (resume !== undefined && (proposalFile ?? canonicalFile) !== undefined)
    throw badInput(
      "--resume skips files that --write-mapping and --canonical need: leave one out.",
    );
  const extendsMapping = !!mapping && !!proposalFile && resolve(mapping) === resolve(proposalFile);
  if (proposalFile !== undefined && !extendsMapping && existsSync(proposalFile))
    throw badInput(
      `--write-mapping would overwrite ${proposalFile}. To add to that mapping, give --mapping ${proposalFile} too. Or name a new file.`,
    );
  const own = [mapping, extendsMapping ? undefined : proposalFile, canonicalFile].flatMap(
    (it) => it ?? [],
  );
  const all = [...own, ...reports.map(({ file }) => file), resume, certificate];
  const twice = own.find(
    (file) => all.filter((it) => it && resolve(it) === resolve(file)).length > 1,
  );
  if (twice !== undefined) throw badInput(`two options name ${twice}: name another file.`);
  const entries = mapping === undefined ? undefined : readMappingFile(mapping);
  return { mapping: entries, mappingFile: mapping, proposalFile, extendsMapping, canonicalFile };
}

/** @param traces the files that are checked @throws CommandError */
export function openMappingWriters(
  options: ReturnType<typeof parseMappingOptions> &
    Pick<CheckOptions, "strict" | "lateStart" | "allow" | "read"> & {
      readonly paths: readonly string[];
    },
  traces: readonly string[],
  files: ReportFiles,
) {
  const { paths, proposalFile, extendsMapping, canonicalFile } = options;
  const inputs = new Set(
    canonicalFile === undefined ? [] : traces.flatMap((it) => identityOf(it) ?? []),
  );
  const isInput = (file: string) => inputs.has(identityOf(file) ?? "");
  if (canonicalFile !== undefined && isInput(canonicalFile))
    throw badInput(
      `--canonical ${canonicalFile} would overwrite a trace that is checked: name another file.`,
    );
  const written = new Set<string>(extendsMapping ? [`${proposalFile}`] : []);
  const write = (file: string, text: string) => {
    try {
      if (files.error !== null) return;
      if (written.has(file)) return appendFileSync(file, text);
      if (isInput(file)) throw new Error("it is a trace that is checked");
      makeFolder(dirname(file));
      writeFileSync(file, text);
      written.add(file);
    } catch (error) {
      files.fail(file, error);
    }
  };
  const proposer =
    proposalFile === undefined
      ? null
      : new MappingProposer(paths, proposalFile, options, extendsMapping);
  const notes = new Set<string>();
  const writeCanonical = async (sections: readonly Section[], isGuessed: boolean) => {
    // One file would claim an order between the servers of an execution, so they stay apart.
    const sources = [...new Set(sections.map(({ file }) => file))];
    for (const section of sections) {
      const number = sources.length > 1 ? `.${sources.indexOf(section.file) + 1}` : "";
      const file = `${canonicalFile}`.replace(/(\.\w+)?$/, `${number}$&`);
      if (!written.has(file) && (await identifyContent(file)) === "trace") {
        files.fail(file, new Error("it is a trace"));
        continue;
      }
      try {
        for await (const text of writeSection(section)) write(file, text);
        notes.add(`the canonical trace is in ${file}${isGuessed ? ". It rests on guesses" : ""}`);
      } catch (error) {
        if (!(error instanceof TraceFormatError)) throw error;
        notes.add(
          printable(`${file} is incomplete, because ${error.file}:${error.line} cannot be read`),
        );
      }
    }
  };
  const hooks: Pick<CheckOptions, "proposalFile" | "onExecution" | "onCanonical"> = {
    proposalFile,
    ...(proposer && { onExecution: proposer.add }),
    onCanonical: canonicalFile === undefined ? undefined : writeCanonical,
  };
  /** Writes the mapping. The lines say where the other files are. */
  const finish = async (): Promise<
    { lines: readonly string[] } & Pick<CheckResult, "proposal">
  > => {
    const proposed = await proposer?.finish();
    if (proposed) write(proposed.proposal.file, proposed.text);

    const wanted = proposalFile ?? canonicalFile;
    if (wanted !== undefined && !proposed && notes.size === 0)
      return { lines: [`${wanted} was not written: no wire trace or handler trace could be read`] };
    if (files.error !== null) return { lines: [] };
    return { lines: [...notes], ...(proposed && { proposal: proposed.proposal }) };
  };
  return { hooks, finish };
}
