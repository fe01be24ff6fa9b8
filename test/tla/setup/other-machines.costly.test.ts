/** The tools are found, fetched and started on machines unlike ours. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { adviseOnJava } from "../../../src/tla/setup/java.ts";
import { addProxyOfNpm } from "../../../src/tla/setup/registries.ts";
import { findNativeZ3 } from "../../../src/tla/setup/z3.ts";
import { lockstep } from "../../cli/program.ts";

test.each([
  ["darwin", "brew install --cask"],
  ["win32", "winget install"],
  ["linux", "adoptium.net"],
])("%s gets its own advice on Java", (platform, advice) => {
  expect(adviseOnJava({ PATH: "" }, platform)).toContain(advice);
});

test("npm's proxy is used, unless a variable names one", () => {
  const env = { npm_config_proxy: "http://a:1", npm_config_noproxy: "b\n\nc" };
  expect(addProxyOfNpm(env)).toMatchObject({ https_proxy: "http://a:1", no_proxy: "b,c" });
  expect(addProxyOfNpm({ ...env, HTTPS_PROXY: "http://d:1" }).https_proxy).toBeUndefined();
  // Neither of these gives curl a proxy for HTTPS.
  for (const name of ["HTTP_PROXY", "http_proxy"]) {
    expect(addProxyOfNpm({ ...env, [name]: "http://d:1", NO_PROXY: "e" })).toMatchObject({
      [name]: "http://d:1",
      https_proxy: "http://a:1",
      no_proxy: "e,b,c",
    });
  }
});

test("a z3 that needs a newer glibc is not fetched", async () => {
  const build = { tag: "manylinux_2_99_any", megabytes: 1, wheel: "", program: "" };
  const builds = { [`${process.platform}-${process.arch}`]: build };
  expect(await findNativeZ3({ env: { PATH: "" }, builds })).toEqual({
    why: "The native z3 needs glibc 2.99.",
    canBeFetched: false,
  });
});

test("TLC runs from a path with other letters, in the locale C", () =>
  withScratchFolder("lockstep-café ", async (folder) => {
    const env = { ...process.env, LC_ALL: "C", TLA2TOOLS_JAR: join(folder, "tlc.jar") };
    copyFileSync((await locateModelChecker(process.env)).jar, env.TLA2TOOLS_JAR);
    const { stdout } = await lockstep(["model", "docs/book/specs/Copies.cfg"], { env });
    expect(stdout).toContain("Agreement is violated");
  }));
