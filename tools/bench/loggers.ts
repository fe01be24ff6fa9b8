/**
 * What a logged message costs, beside a plain line: the usual library of JSON, and one write.
 *
 * In each program of loggers/, the two take short turns, so that a change of the load meets both
 * alike. It prints a line for each message: its form, its number of entries, and the nanoseconds of
 * CPU for a logged line and for a plain one.
 */
import { cpSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { packageFolder } from "../../src/support/environment.ts";
import { EnvironmentError } from "../../src/support/environment-error.ts";
import { runChild } from "../../src/support/processes/children.ts";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { type Bench, type Benchmark, type Figure, figure } from "./benchmark.ts";
import { medianOf, repeat } from "./measuring.ts";

type Command = readonly [program: string, ...args: string[]];

interface Language {
  /** What the machine must have. */
  readonly needs: string;
  readonly build: readonly Command[];
  readonly run: Command;
}

const PROGRAMS = "tools/bench/loggers";
const LOGGERS = "../../../loggers";

/** The commands of `build` run in the folder of the programs. */
function languagesIn(folder: string): Readonly<Record<string, Language>> {
  const at = (file: string) => join(folder, file);
  const classPath = ["-cp", [at("jars/*"), at("classes")].join(delimiter)];
  return {
    Python: { needs: "Python", build: [], run: ["python3", at("lines.py")] },
    JavaScript: { needs: "Node.js", build: [], run: [process.execPath, at("lines.mjs")] },
    Go: {
      needs: "Go",
      build: [["go", "build", "-trimpath", "-o", "lines-go", "lines.go"]],
      run: [at("lines-go")],
    },
    Java: {
      needs: "Java and Maven",
      build: [
        ["mvn", "--quiet", "dependency:copy-dependencies", "-DoutputDirectory=jars"],
        ["javac", ...classPath, "-d", "classes", "Lines.java", `${LOGGERS}/RaftTrace.java`],
      ],
      // On a busy machine, compilers in the background would not finish during the warm-up.
      run: ["java", "-Xbatch", "-XX:+UseSerialGC", ...classPath, "Lines"],
    },
    Rust: {
      needs: "Rust",
      build: [["cargo", "build", "--release", "--locked", "--target-dir", "target"]],
      run: [at("target/release/lines")],
    },
    "C++": {
      needs: "GCC and nlohmann/json (Debian: nlohmann-json3-dev)",
      build: [["g++", "-std=c++23", "-O2", "-pthread", "-I", LOGGERS, "-o", "lines", "lines.cpp"]],
      run: [at("lines")],
    },
  };
}

export const loggersBenchmark: Pick<Benchmark, "measure"> = {
  async measure(bench) {
    const folder = copySources(bench);
    const figures: Figure[] = [];
    for (const [name, language] of Object.entries(languagesIn(folder))) {
      bench.progress(`${name}, building`);
      await build(language, folder);
      const timings = (await repeat(bench, name, () => time(language, folder))).flat();
      for (const [message, ofRuns] of Map.groupBy(timings, (each) => each.message)) {
        const ratio = medianOf(ofRuns.map((each) => each.ratio));
        figures.push(figure(`${name}, ${message}: by a plain line`, ratio, "times"));
      }
    }
    return figures;
  },
};

/** Returns the folder of the programs. The builds then leave nothing in the clone. */
function copySources({ folder }: Bench): string {
  for (const part of ["loggers", PROGRAMS])
    cpSync(join(packageFolder(), part), join(folder, part), { recursive: true });
  const programs = join(folder, PROGRAMS);
  cpSync(join(folder, "loggers/rafttrace.go"), join(programs, "rafttrace/rafttrace.go"));
  writeFileSync(join(programs, "go.mod"), "module lines\n\ngo 1.27\n");
  return programs;
}

async function build({ build: commands, needs }: Language, cwd: string): Promise<void> {
  for (const [program, ...args] of commands)
    await runChild(program, args, { cwd }).catch((error: Error) => {
      throw new EnvironmentError(
        `${program} failed. This benchmark needs ${needs}. ${error.message}`,
      );
    });
}

async function time({ run: [program, ...args] }: Language, folder: string) {
  const env = { ...process.env, PYTHONPATH: join(folder, LOGGERS) };
  const { stdout } = await withScratchFolder("lockstep-bench-lines-", (cwd) =>
    runChild(program, args, { cwd, env }),
  );
  return stdout
    .trim()
    .split("\n")
    .map((line) => {
      const [form, count, logged, plain] = line.split(" ");
      const content = { 0: "a heartbeat", 1: "1 entry" }[Number(count)] ?? `${count} entries`;
      const message = `${content} as ${form === "map" ? "maps" : "objects"}`;
      return { message, ratio: Number(logged) / Number(plain) };
    });
}
