/** The chaos tests of the pages in loggers/, on the unchanged libraries. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildRatis } from "../../peers/ratis-driver.ts";
import { createProject, readBlock } from "../packages/user.ts";
import { newFolder, run } from "../wire/folder.ts";
import { applyDiff } from "../wire/manual.ts";

/** Two of the libraries have known bugs, so their runs may be red. */
const VERDICT = /(PASSED|UNCERTIFIED|FAILED)(, as expected)?: .*events,\s+from\s+messages/s;

test("hashicorp/raft gets a verdict, and a store that drops each vote is red without a crash", () => {
  const { folder, execute } = createProject();
  execute("go mod init app");
  cpSync(join(import.meta.dirname, "hashicorp"), folder, { recursive: true });
  for (const command of readBlock("loggers/go.md", "sh")) execute(command);
  // The seed 4 has a sole voter, and the seed 6 a cluster that grows from one.
  const play = (seeds: string) =>
    run("go test -v -vet=off", folder, { LOCKSTEP_SEEDS: seeds }).output;
  const output = play("3-6");
  expect(output).toMatch(VERDICT);
  expect(output).not.toMatch(/did not see: writes|unseenEmptyEntry/);

  const disk = readFileSync(join(folder, "disk_test.go"), "utf8");
  const write = "s.values[string(key)] = string(value)";
  const planted = `if string(key) != "LastVoteCand" { ${write} }`;
  writeFileSync(join(folder, "disk_test.go"), disk.replace(write, planted));
  expect(play("1")).toContain("VoteIsStored");
});

test("openraft passes, and an error in one of its tasks is red", () => {
  const { folder, execute } = createProject();
  cpSync(join(import.meta.dirname, "../packages/openraft"), folder, { recursive: true });
  cpSync(join(import.meta.dirname, "openraft.rs"), join(folder, "src/chaos.rs"));
  cpSync(join(import.meta.dirname, "openraft-network.rs"), join(folder, "src/network.rs"));
  appendFileSync(join(folder, "src/lib.rs"), "mod chaos;\nmod network;\n");
  applyDiff(`${readBlock("loggers/rust.md", "diff").join("\n")}\n`, folder);
  for (const command of readBlock("loggers/rust.md", "sh")) execute(command);
  execute("cargo add --dev --path /path/to/lockstep/loggers");
  // In some runs, openraft 0.10.2 deletes committed entries before it stores a snapshot. It may then panic.
  for (const name of ["chaos::chaos", "network::chaos"])
    expect(run(`cargo test --lib ${name}`, folder, { LOCKSTEP_SEEDS: "1-12" }).output).toMatch(
      /12 traces.*test result: ok|committed log should never be truncated|\(EntryIsStored\).*a snapshot up to.*stored a deletion of the entries from/s,
    );

  // The second error ends openraft's core without a panic.
  const store = readFileSync(join(folder, "src/store.rs"), "utf8");
  for (const crash of ['panic!("planted")', 'return Err(std::io::Error::other("planted"))']) {
    const planted = `if id.index > 0 { ${crash} }\n$&`;
    writeFileSync(join(folder, "src/store.rs"), store.replace("store.purged = Some(id);", planted));
    const { output } = run("cargo test --lib chaos::chaos", folder, {
      LOCKSTEP_SEEDS: "1-12",
      LOCKSTEP_SHRINK: "0",
    });
    expect(output).toMatch(/The chaos test failed.*planted.*had an error \(NoError\)/s);
  }
});

test("Ratis gets a verdict", async () => {
  const [classes, folder] = [await buildRatis(newFolder()), newFolder()];
  const env = { CLASSPATH: classes, LOCKSTEP_SEEDS: "1-3" };
  // The log of Ratis would fill the buffer for the output.
  const command = "java -Dorg.slf4j.simpleLogger.defaultLogLevel=off RatisChaos";
  const { output } = run(command, folder, env);
  expect(output).toMatch(VERDICT);
  expect(output).not.toContain("did not see: writes");
});
