/** `lockstep doctor`: what is on this machine, what is missing, and how to get it. */

import { cacheFolder, type Environment, findProgram } from "../support/environment.ts";
import { EnvironmentError } from "../support/environment-error.ts";
import { keepWhole, markedMessageOf } from "../support/keep-whole.ts";
import { runChild } from "../support/processes/children.ts";
import { listFaults } from "../tla/model-check/custom/tlc-faults.ts";
import { locateJava } from "../tla/setup/java.ts";
import { findTlc } from "../tla/setup/tlc.ts";
import { readTlcBuild } from "../tla/setup/tlc-build.ts";
import { askZ3Version, findNativeZ3, TESTED_VERSIONS } from "../tla/setup/z3.ts";
import { type Command, type CommandIo, EXIT } from "./command.ts";
import { version } from "./dispatch.ts";
import type { Help } from "./help.ts";
import { jsonText, mark, styled } from "./io.ts";
import { JSON_OPTION, parseFlags } from "./option-table.ts";
import { webAssemblyZ3 } from "./z3.ts";

const HELP: Help = {
  summary: ["Checks what lockstep needs on this machine, and says how to get what is missing."],
  usages: ["lockstep doctor [--json]"],
  operands: [
    `Needed: Node (26 or newer), Java (25 or newer), TLC (downloaded when it is first needed).
Optional: javac (part of a JDK), with which TLC reads traces faster; Go, for the comparison with
etcd's raft in lockstep bench core; z3, for lockstep prove (downloaded when it is first needed);
git, to work on lockstep itself.`,
    "lockstep check needs only Node.",
    "",
    "Environment variables of all commands:",
    "  TLA2TOOLS_JAR              another jar of TLC",
    "  LOCKSTEP_MAVEN_REPOSITORY  a mirror of Maven Central, from which TLC is downloaded",
    "  LOCKSTEP_PYPI_INDEX        a mirror of PyPI, from which z3 is downloaded (or PIP_INDEX_URL)",
    "  LOCKSTEP_CACHE             another folder for downloads",
    "  LOCKSTEP_Z3                another z3, or wasm for the package z3-solver and no download",
    "  JAVA_HOME                  the Java to use",
    "  NO_COLOR, FORCE_COLOR      output without colors, or with them",
    "  LOCKSTEP_COLUMNS           the width of the text; with 0, no line is broken",
  ],
  examples: ["lockstep doctor", "lockstep doctor --json"],
  exitCodes: `0 Node, Java and TLC are here; 3 one of them is missing. The last line also says if z3
is missing.`,
};

/** One thing that was looked for. */
interface Finding {
  readonly name: string;
  /** Something "missing" is needed, and fails the command. Something "absent" is optional. */
  readonly state: "here" | "missing" | "absent";
  /** Its version and path, or the consequence of not having it. */
  readonly text: string;
  /** How to get it; null where it is here. */
  readonly remedy: string | null;
  /** How Lockstep runs it. */
  readonly notes?: readonly string[];
}

export const doctorCommand: Command = {
  name: "doctor",
  help: HELP,
  options: JSON_OPTION,
  run: async (args, io) => {
    const values = parseFlags(args, JSON_OPTION);
    const findings = await examine(io.env);
    const ok = findings.every(({ state }) => state !== "missing");
    io.stdout(
      values.json ? jsonText({ version: version(), ok, findings }) : report(findings, ok, io),
    );
    return ok ? EXIT.holds : EXIT.environment;
  },
};

async function examine(env: Environment): Promise<readonly Finding[]> {
  return [
    here("Node", `${process.versions.node}, ${process.execPath}`),
    ...(await examineJava(env)),
    await examineTlc(env),
    await examineZ3(env),
    here("cache", cacheFolder(env)),
    await optional(
      "Go",
      "go",
      ["version"],
      env,
      `${keepWhole("lockstep bench core")} leaves etcd's raft out`,
    ),
    await optional("git", "git", ["--version"], env, "needed only for work on lockstep itself"),
  ];
}

async function examineJava(env: Environment): Promise<readonly Finding[]> {
  try {
    const { java, javac, version: text } = await locateJava(env);
    return [
      here("Java", `${text}, ${java}`),
      javac === undefined
        ? absent("javac", "TLC reads traces as text, which is slower", "Install a JDK of Java 25.")
        : here("javac", javac),
    ];
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return [
      { name: "Java", state: "missing", text: "TLC cannot run", remedy: markedMessageOf(error) },
    ];
  }
}

async function examineTlc(env: Environment): Promise<Finding> {
  try {
    const found = await findTlc(env);
    if (found !== undefined) {
      const build = readTlcBuild(found.jar);
      const kind = build.isPinned ? "SHA-256 verified" : "another jar than the one we test with";
      const issues = listFaults(build).map(({ issue }) => `#${issue}`);
      const notes = [
        `Its statistics are turned off.${build.hasLivenessFix ? "" : " It checks liveness with one worker."}`,
        `The compiled engine confirms its passes of your models, because of tlaplus/tlaplus${issues.join(", ")}.`,
      ];
      const text = `${build.version ?? "unknown version"}, ${kind}, ${found.jar} (${found.from})`;
      return { ...here("TLC", text), notes };
    }
    const remedy = `npm start or ${keepWhole("lockstep model Smoke")} fetches it from Maven Central (2.6 MB).`;
    return { name: "TLC", state: "missing", text: "not fetched yet", remedy };
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return { name: "TLC", state: "missing", text: "not found", remedy: markedMessageOf(error) };
  }
}

/** The z3 that a proof would use now. Nothing is fetched. */
async function examineZ3(env: Environment): Promise<Finding> {
  const native = await findNativeZ3({ env });
  if (native.program !== undefined) {
    const found = await askZ3Version(native.program);
    if (found === undefined) {
      const remedy = `${native.program} is not a z3 that runs. Correct LOCKSTEP_Z3, or unset it.`;
      return absent("z3", "lockstep prove cannot run", remedy);
    }
    const kind = TESTED_VERSIONS.includes(found) ? "native" : "another version than we test with";
    return here("z3", `${found}, ${kind}, ${native.program} (${native.from})`);
  }
  const how = native.canBeFetched ? " npm start or lockstep prove fetches it from PyPI." : "";
  const fallback = webAssemblyZ3();
  if (!(fallback instanceof EnvironmentError)) {
    return here(
      "z3",
      `the package z3-solver, in WebAssembly, which is slower. ${native.why}${how}`,
    );
  }
  return absent("z3", "lockstep prove needs it", `${native.why}${how || ` ${fallback.message}`}`);
}

async function optional(
  name: string,
  program: string,
  args: readonly string[],
  env: Environment,
  without: string,
): Promise<Finding> {
  const file = findProgram(program, env);
  if (file === undefined) return absent(name, without, `Install ${name}, if you need it.`);
  try {
    const { stdout } = await runChild(file, [...args], { env: { ...env }, timeout: 20_000 });
    return here(name, `${/\d+(?:\.\d+)+/.exec(stdout)?.[0] ?? "here"}, ${file}`);
  } catch {
    return absent(name, `${file} does not run; ${without}`, `Install ${name}, if you need it.`);
  }
}

function here(name: string, text: string): Finding {
  return { name, state: "here", text, remedy: null };
}

function absent(name: string, text: string, remedy: string): Finding {
  return { name, state: "absent", text, remedy };
}

function report(findings: readonly Finding[], ok: boolean, io: CommandIo): string {
  const lines = findings.flatMap(({ name, state, text, remedy, notes = [] }) => {
    const line = `${markOf(state, io)} ${name.padEnd(6)} ${text}`;
    return [line, ...(remedy === null ? notes : [remedy]).map((each) => `         ${each}`)];
  });
  return `${[...lines, verdictOf(findings, ok)].join("\n")}\n`;
}

function verdictOf(findings: readonly Finding[], ok: boolean): string {
  if (!ok) return "FAILED: something that lockstep needs is missing.";
  return findings.some(({ name, state }) => name === "z3" && state !== "here")
    ? "PASSED, but z3 is missing: lockstep prove and the proofs of lockstep start need it."
    : "PASSED: everything that lockstep needs is here.";
}

function markOf(state: Finding["state"], io: CommandIo): string {
  return state === "absent" ? styled(io, "yellow", "–") : mark(io, state === "here");
}
