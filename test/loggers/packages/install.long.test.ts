/** Each logger installs as loggers/README.md says. These run package tools; manifests.test.ts runs daily. */
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { describe, expect, test } from "vitest";
import { newFolder } from "../wire/folder.ts";
import { createProject, readBlock, readInstallCommand } from "./user.ts";

const SLOW = { timeout: 600_000 };

function expectTrace(folder: string): void {
  const header = JSON.parse(readFileSync(join(folder, "trace.ndjson"), "utf8"));
  expect(header).toMatchObject({ format: "lockstep-raft-wire", servers: ["a", "b"] });
}

describe.for(["a path", "a git URL"] as const)("from %s", (source) => {
  test("Go installs the logger, and nothing else", SLOW, () => {
    const { folder, execute } = createProject({
      "main.go": `package main
        import "lockstep-raft.test/rafttrace"
        func main() {
          trace, _ := rafttrace.OpenWire("trace.ndjson", []string{"a", "b"}, "")
          rafttrace.NewNetwork(trace).Close()
        }`,
    });
    const env = { GOMODCACHE: newFolder(), GOFLAGS: "-modcacherw" };
    for (const command of [
      "go mod init app",
      readInstallCommand("Go", source),
      "go mod tidy",
      "go run .",
    ])
      execute(command, env);
    expectTrace(folder);
    expect(execute("go list -m all", env).trim().split("\n")).toHaveLength(2);
  });

  test("Rust installs the logger", SLOW, () => {
    const { folder, execute } = createProject({
      "src/main.rs": `fn main() { raft_trace::WireTrace::open("trace.ndjson", &["a", "b"], None).unwrap(); }`,
    });
    const env = { CARGO_HOME: newFolder(), CARGO_TARGET_DIR: newFolder() };
    for (const command of [
      "cargo init --name app",
      readInstallCommand("Rust", source),
      "cargo run",
    ])
      execute(command, env);
    expectTrace(folder);
  });

  test("Python installs the logger", SLOW, () => {
    const { folder, execute } = createProject({
      "main.py": `import raft_chaos, raft_trace\nraft_trace.WireTrace("trace.ndjson", ["a", "b"]).close()`,
    });
    execute(`python3 -m ${readInstallCommand("Python", source)} --target packages`);
    execute("python3 main.py", { PYTHONPATH: "packages" });
    expectTrace(folder);
  });
});

test("Java installs the logger and its wrappers in a package", SLOW, () => {
  const { folder, execute } = createProject({
    "pom.xml": `<project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>app</groupId><artifactId>app</artifactId><version>1</version>
        <dependencies>${readBlock("loggers/java.md", "xml").join("")}</dependencies>
      </project>`,
    "app/Main.java": `package app;
      import rafttrace.FaultyNetwork;
      import rafttrace.RaftTrace;
      import rafttrace.RatisNetwork;
      public class Main {
        public static void main(String[] args) throws Exception {
          new RaftTrace.Wire("trace.ndjson", java.util.List.of("a", "b"), null).close();
        }
      }`,
  });
  execute(readInstallCommand("Java", "a path"));
  execute("mvn dependency:build-classpath -Dmdep.outputFile=classpath");
  const classpath = readFileSync(join(folder, "classpath"), "utf8");
  expect(classpath.split(delimiter)).toHaveLength(1);
  execute("java app/Main.java", { CLASSPATH: classpath });
  expectTrace(folder);
});
