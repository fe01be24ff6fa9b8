/** Finds Java, which TLC runs on, and javac, which the checker's Java module needs. */

import { join } from "node:path";
import { type Environment, findProgram, isExecutable } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { runChild } from "../../support/processes/children.ts";

/** The oldest Java that Lockstep runs TLC and its own Java modules on. */
export const OLDEST_JAVA = 25;

export interface Java {
  /** The path of `java`. */
  readonly java: string;
  /** The path of `javac`. A JRE has none. */
  readonly javac: string | undefined;
  /** As `java -version` prints it: "25.0.3". */
  readonly version: string;
  /** 25 of "25.0.3", 8 of "1.8.0_392". */
  readonly major: number;
}

/**
 * The Java of JAVA_HOME, else of the PATH.
 * @throws EnvironmentError if there is none, or it is too old
 */
export async function locateJava(env: Environment = process.env): Promise<Java> {
  const java = findTool("java", env);
  if (java === undefined) throw new EnvironmentError(`No Java was found. ${adviseOnJava(env)}`);
  const version = await askVersion(java, env);
  if (version === undefined) {
    throw new EnvironmentError(`${java} does not run. ${adviseOnJava(env)}`);
  }
  const major = majorOf(version);
  if (major < OLDEST_JAVA) {
    throw new EnvironmentError(
      `${java} is Java ${version}, which is too old. ${adviseOnJava(env)}`,
    );
  }
  return { java, javac: findTool("javac", env), version, major };
}

/** The command that installs Java, by the package manager. Homebrew's formula would not be on the PATH. */
const INSTALLERS: Readonly<Record<string, string>> = {
  "apt-get": keepWhole("sudo apt-get install openjdk-25-jdk-headless"),
  dnf: keepWhole("sudo dnf install java-25-openjdk-devel"),
  pacman: keepWhole("sudo pacman -S jdk-openjdk"),
  apk: keepWhole("sudo apk add openjdk25"),
  darwin: "brew install --cask temurin",
  win32: "winget install EclipseAdoptium.Temurin.25.JDK",
};

/** How to get Java on this system. */
export function adviseOnJava(env: Environment, platform: string = process.platform): string {
  const manager = Object.keys(INSTALLERS).find((name) => findProgram(name, env) !== undefined);
  const command = INSTALLERS[platform] ?? INSTALLERS[manager ?? ""];
  const install =
    command === undefined ? "Install a JDK from https://adoptium.net" : `Run \`${command}\``;
  return `Lockstep runs TLC on Java ${OLDEST_JAVA} or newer. ${install}, or set JAVA_HOME to a JDK.`;
}

/**
 * The environment for java and javac. On Linux they read paths in the locale, and so find no file
 * with a letter outside ASCII unless that is UTF-8. A named locale need not be installed.
 */
export function makeJavaEnvironment(): NodeJS.ProcessEnv {
  return process.platform === "linux" ? { ...process.env, LC_ALL: "C.UTF-8" } : process.env;
}

function findTool(name: "java" | "javac", env: Environment): string | undefined {
  if (env.JAVA_HOME) {
    const file = join(env.JAVA_HOME, "bin", process.platform === "win32" ? `${name}.exe` : name);
    if (isExecutable(file)) return file;
  }
  return findProgram(name, env);
}

async function askVersion(java: string, env: Environment): Promise<string | undefined> {
  try {
    const { stderr, stdout } = await runChild(java, ["-version"], {
      env: { ...env },
      timeout: 20_000,
    });
    return /version "([^"]+)"/.exec(stderr + stdout)?.[1];
  } catch {
    return undefined;
  }
}

/** 17 of "25.0.3", 8 of "1.8.0_392", 25 of "25-ea". */
export function majorOf(version: string): number {
  const [first = "0", second = "0"] = version.split(/[._\-+]/);
  return Number.parseInt(first === "1" ? second : first, 10);
}
