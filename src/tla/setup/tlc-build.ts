/** What a jar of TLC is, read from its files. Very different builds have the same version number. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { statsOf } from "../../support/folders.ts";
import { entriesOfZip, ZipError } from "../../support/zip.ts";
import { TLC } from "./tlc.ts";

export interface TlcBuild {
  readonly isPinned: boolean;
  /** Such as "2.18". Since 2026 it is the day of the build. Null if the jar does not say. */
  readonly version: string | null;
  /** Without this fix, several workers can miss a violation of liveness (TLC's issue 971). */
  readonly hasLivenessFix: boolean;
  /** Whether it writes files beside a model that fails, unless a flag forbids that. */
  readonly writesTraceSpec: boolean;
}

const UNKNOWN: TlcBuild = {
  isPinned: false,
  version: null,
  hasLivenessFix: false,
  writesTraceSpec: false,
};

const builds = new Map<string, TlcBuild>();

/** Describes the first jar of a class path. A jar that cannot be read counts as having no fix. */
export function readTlcBuild(classPath: string): TlcBuild {
  const [jar = ""] = classPath.split(delimiter);
  if (!builds.has(jar) && statsOf(jar)?.isFile()) builds.set(jar, parseJar(readFileSync(jar)));
  return builds.get(jar) ?? UNKNOWN;
}

function parseJar(bytes: Buffer): TlcBuild {
  if (createHash("sha256").update(bytes).digest("hex") === TLC.sha256)
    return { ...UNKNOWN, isPinned: true, version: TLC.version };
  try {
    const entries = entriesOfZip(bytes);
    const read = (file: string) =>
      entries
        .find(({ path }) => path === file)
        ?.read()
        .toString("latin1") ?? "";
    const number = /Version (\d\.\d+) of|(2\.\d\d)/.exec(read("tlc2/TLCGlobals.class"));
    const day = /^Build-TimeStamp: (\d{4}-\d\d-\d\d)/m.exec(read("META-INF/MANIFEST.MF"))?.[1];
    return {
      isPinned: false,
      version: number?.[1] ?? number?.[2] ?? day?.replaceAll("-", ".") ?? null,
      // The fix added this field. In a class file, the length of a name comes before it.
      hasLivenessFix: read("tlc2/tool/liveness/TableauNodePtrTable.class").includes("\0\x04DONE"),
      writesTraceSpec: read("tlc2/TLC.class").includes("-noGenerateSpecTE"),
    };
  } catch (error) {
    if (error instanceof ZipError) return UNKNOWN;
    throw error;
  }
}

/**
 * Makes a scratch folder the temporary folder and the home of a JVM. A later TLC looks up a host for
 * its statistics, unless a file in the home forbids that. The user's own home stays as it is.
 *
 * @returns Java's flags
 */
export function prepareJvmFolder(folder: string): readonly string[] {
  mkdirSync(join(folder, ".tlaplus"), { recursive: true });
  writeFileSync(join(folder, ".tlaplus", "esc.txt"), "NO_STATISTICS\n");
  return [`-Djava.io.tmpdir=${folder}`, `-Duser.home=${folder}`];
}
