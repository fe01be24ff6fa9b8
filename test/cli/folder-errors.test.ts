import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { messageOf } from "../../src/cli/command.ts";
import { explainFolderError } from "../../src/server/commands/serve/folder-errors.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const folder = makeTemporaryFolder();

function explain(code: string, fields: object, own = folder): string {
  const error = Object.assign(new Error(`${code}: it failed`), { code, syscall: "open" }, fields);
  return messageOf(explainFolderError(error, own));
}

const CODES = "EACCES EPERM EROFS ENOENT EEXIST ENOTDIR EISDIR ENAMETOOLONG ELOOP ENOSPC".split(
  " ",
);

test.each(CODES)("%s in or above a server's folder advises no other place", (code) => {
  for (const fields of [{ path: join(folder, "server.json") }, { path: tmpdir() }, {}]) {
    expect(explain(code, fields)).not.toMatch(/\b(name|choose) (a|an|another)\b|\b(new|move)\b/i);
  }
});

test("a link to a missing disk must stay", () => {
  expect(explain("EEXIST", { path: folder })).toMatch(/Check that the disk of \S+ is mounted/);
});

test.runIf(process.getuid)("the files of another user need chown", () => {
  const owner = process.getuid?.() ?? 0;
  const spy = vi.spyOn(process, "getuid").mockReturnValue(owner + 1);
  const message = explain("EACCES", { path: join(folder, "server.json") });
  spy.mockRestore();
  expect(message).toContain(`belongs to user ${owner}, and this process runs as user ${owner + 1}`);
  expect(message).toMatch(new RegExp(`chown -R \\S+ ${folder}$`));
});

test("a trace outside the folder, and a port, keep the general advice", () => {
  expect(explain("EACCES", { path: `${folder}-traces` })).toContain("give this user access");
  expect(explain("EADDRINUSE", { address: "127.0.0.1" })).toContain("name another port");
});
