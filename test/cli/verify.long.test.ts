import { expect, test } from "vitest";
import {
  type Execution,
  findExecutions,
  verify as runKernel,
} from "../../trace-check/run/verify-files.ts";
import { readCertificates } from "../../trace-check/search/certificate-file.ts";
import { KernelRun } from "../../trace-check/search/tlc/kernel-run.ts";
import { TLC_MILLISECONDS, tlcForTests } from "../trace-check/tlc.ts";
import { certificate, certificateOf, trace, verify } from "./verify.setup.ts";

const tlc = tlcForTests();

test.each([
  ["test/peers/recorded/hashicorp-clients.ndjson.gz"],
  ["test/peers/recorded/openraft.ndjson.gz"],
  ["test/peers/recorded/hashicorp-wire.ndjson.gz"],
  ["test/trace-check/etcd-raft/unchanged/random-003.ndjson.gz", "--from", "etcd-raft"],
])(
  "TLC confirms the certificate of %s",
  { timeout: TLC_MILLISECONDS },
  async (file, ...options) => {
    const { exitCode, text } = await verify(
      "--engine",
      "tlc",
      file,
      await certificateOf("peer", file, ...options),
    );
    expect({ exitCode, text }).toEqual({
      exitCode: 0,
      text: expect.stringContaining("confirmed by TLC"),
    });
  },
);

test("TLC notices each kind of value that the compiled spec gets wrong", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const [execution] = await findExecutions([{ file: trace }]);
  const [own] = await readCertificates({ file: certificate }, 1_000_000);
  const runWithWrong = async (wrong: string) => {
    const run = new KernelRun();
    const read = run.read.bind(run);
    run.read = (name, server, index, value) =>
      read(name, server, index, name === wrong ? Number(value) + 1 : value);
    expect(
      (await runKernel(execution as Execution, own as NonNullable<typeof own>, run)).isCertified,
    ).toBe(true);
    return run.run(wrong);
  };
  const kinds = ["nothing", "currentTerm", "votedFor", "commitIndex", "lastIndex", "committed"];
  expect(await tlc().confirm?.(await Promise.all(kinds.map(runWithWrong)))).toEqual(
    kinds.map((kind) => kind === "nothing"),
  );
});
