import { delimiter } from "node:path";
import { describe, test } from "vitest";
import { afterCommands, expectVerdicts, has, LANGUAGES } from "./loggers.setup.ts";

/** The commands that install real libraries and run cases/serialisers, and how many traces they write. */
const SERIALISERS: readonly (readonly [string, number, ...string[]])[] = [
  [
    "python",
    6,
    "python3 -m pip install --quiet --no-compile --target . protobuf==7.37.1 pydantic==2.14.4",
    "protoc --python_out=. raft.proto",
    "python3 run.py",
  ],
  [
    "javascript",
    6,
    "npm install --prefix . --ignore-scripts --no-audit protobufjs@8.8.1 @bufbuild/protobuf@2.17.0",
    "protoc --descriptor_set_out=raft.bin raft.proto",
    "node run.mjs",
  ],
  [
    "go",
    4,
    "go get google.golang.org/protobuf@v1.36.12",
    "go build -o protoc-gen-go google.golang.org/protobuf/cmd/protoc-gen-go",
    "protoc --plugin=./protoc-gen-go --go_out=module=cases:. raft.proto",
    "go run run.go",
  ],
  [
    "java",
    4,
    "mvn --quiet dependency:copy-dependencies -DoutputDirectory=jars",
    "protoc --java_out=. raft.proto",
    "javac -cp jars/* Run.java RaftTrace.java raft/Pb.java",
    `java -cp jars/*${delimiter}. Run`,
  ],
  ["rust", 4, "cargo run --quiet"],
];

// They need the network.
describe.for(SERIALISERS)(
  "protobuf and the usual serialiser of %s",
  ([name, count, ...commands]) => {
    const runs = LANGUAGES[name]?.isHere && has("protoc", "--version");
    test.runIf(runs)("give valid traces", { timeout: 900_000 }, async () => {
      const home = afterCommands(`serialisers-${name}`, "cases/serialisers", commands);
      await expectVerdicts(home, count);
    });
  },
);
