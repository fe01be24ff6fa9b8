/** Fetches the program z3 from the wheel that z3's makers publish on PyPI. It needs no Python. */
import { basename, dirname, join } from "node:path";
import type { Environment } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { entriesOfZip } from "../../support/zip.ts";
import { digestOf, saveVerified, verify } from "./download.ts";
import {
  type Address,
  addressIn,
  fetchBy,
  type HttpClient,
  httpClients,
  reportQuarters,
  tryEach,
} from "./registries.ts";

/** The version that is fetched, as `z3 --version` prints it. */
export const Z3_VERSION = "5.3.0";

/** The wheel for one kind of machine. */
export interface Z3Build {
  /** The platform in the wheel's name. */
  readonly tag: string;
  readonly megabytes: number;
  /** The SHA-256 of the wheel. */
  readonly wheel: string;
  /** The SHA-256 of the program in it. */
  readonly program: string;
}

/** By Node's names of system and processor. */
export const Z3_BUILDS: Readonly<Record<string, Z3Build>> = {
  "linux-x64": {
    tag: "manylinux_2_27_x86_64",
    megabytes: 37,
    wheel: "b69e5ae0d82ecfc93cfdf19c4096daff479a1c59476590418d115b7f80d73a45",
    program: "4da6a0f78424098b600a9112ebb9d8ce45de248a4913c26dd7d472e6dabef6d3",
  },
  "linux-arm64": {
    tag: "manylinux_2_38_aarch64",
    megabytes: 31,
    wheel: "11d1d29ba33727f062bf91b717a2a5bc52d543a6c84891f121358cc3586f69e7",
    program: "9b60ef8d25a9679fd62b1996e4b6b2c605ff1423a1209430c08fe517fd24b430",
  },
  "darwin-arm64": {
    tag: "macosx_13_0_arm64",
    megabytes: 44,
    wheel: "23e6dd86290902cb8604c75c89df8205aed0287fb6c2782deff80078ecc3e640",
    program: "001ead70f37fe61180213352b1887bab7ff3ac642a36082063d08827d1d80e0c",
  },
  "darwin-x64": {
    tag: "macosx_13_0_x86_64",
    megabytes: 47,
    wheel: "5831a2bc60c0f89a4e8f77d5a5fbaa7e30dafb36a3464edc4b226f7de049be7b",
    program: "ea476914a327d6efd95df296a71ac5c4cb227e35d18523d6686c92c8f2587b8f",
  },
  "win32-x64": {
    tag: "win_amd64",
    megabytes: 24,
    wheel: "a151235a50a97121190e6b4e6005e00681d6a1bced7e9066e3ca68dc2423819d",
    program: "bae49878203139553a4a580d99ff505d030091640425c54b7297c96898cb20b3",
  },
  "win32-arm64": {
    tag: "win_arm64",
    megabytes: 17,
    wheel: "5737647ff7a17613a128d256f2fd343f8f6d21515ca3d4065c83cad4a7b34a8b",
    program: "30349a07f7eaa1aa77703906491d46fbe1b124344a589d65b73b8c77391b67cf",
  },
};

const WINDOWS_RUNTIME = /\/(msvcp|vcruntime)\w*\.dll$/;

const PYPI = "https://pypi.org/simple";

/** Without a network, the user must not wait: the z3 in WebAssembly can begin at once. */
const PATIENCE_SECONDS = 4;

/** The variable that names the user's index, if one does. */
function variableOfIndex(env: Environment): string {
  return env.LOCKSTEP_PYPI_INDEX ? "LOCKSTEP_PYPI_INDEX" : "PIP_INDEX_URL";
}

/** The index's page of z3. @throws EnvironmentError if the user's index is not an address */
export function indexPageOfZ3(env: Environment): Address {
  const variable = variableOfIndex(env);
  return addressIn(env[variable] || PYPI, "z3-solver/", variable);
}

/**
 * Tries Node's fetch, curl (which knows proxies) and pip (which knows company mirrors), each once.
 * @returns null if the program is now in `file`. Otherwise the reasons, as the lines of a list.
 */
export async function fetchZ3(
  build: Z3Build,
  file: string,
  env: Environment,
  report: (line: string) => void,
): Promise<string | null> {
  const name = `z3_solver-${Z3_VERSION}.0-py3-none-${build.tag}.whl`;
  const index = indexPageOfZ3(env);
  const onProgress = reportQuarters("z3", report);
  const byHttp = (get: HttpClient) => async () => {
    const page = await get({ ...index, attempts: 1, stallMilliseconds: PATIENCE_SECONDS * 1000 });
    return await get({ ...linkTo(name, page.toString(), index), attempts: 2, onProgress });
  };
  const ways = [...httpClients(env).map(byHttp), () => fetchByPip(name, build, env)];
  return await tryEach(ways, async (wheel) => {
    verify(wheel, { from: index.url, sha256: build.wheel });
    const program = entriesOfZip(wheel).find(({ path }) => /\/bin\/z3(\.exe)?$/.test(path));
    if (program === undefined) throw new EnvironmentError(`${name} has no program z3.`);
    // z3.exe needs these beside it, unless Microsoft's C++ runtime is installed.
    for (const { path, read } of entriesOfZip(wheel).filter((each) =>
      WINDOWS_RUNTIME.test(each.path),
    )) {
      const bytes = read();
      await saveVerified(bytes, {
        from: name,
        sha256: digestOf(bytes),
        file: join(dirname(file), basename(path)),
      });
    }
    await saveVerified(program.read(), { from: name, sha256: build.program, file, mode: 0o755 });
  });
}

/** Finds a file on a page of an index (PEP 503). Only the index's own host gets its password. */
function linkTo(name: string, page: string, index: Address): Address {
  for (const [, href = ""] of page.matchAll(/\bhref=["']([^"'#]+)/g)) {
    const text = href.replaceAll("&amp;", "&");
    const url = URL.canParse(text, index.url) ? new URL(text, index.url) : null;
    if (!url?.pathname.endsWith(`/${name}`) || !/^https?:$/.test(url.protocol)) continue;
    // Errors show the URL.
    url.username = "";
    url.password = "";
    const isOwn = url.origin === new URL(index.url).origin;
    return { url: url.href, authorization: isOwn ? index.authorization : undefined };
  }
  throw new EnvironmentError(`${index.url} does not list ${name}.`);
}

/** pip only downloads the wheel, and runs nothing of it. */
function fetchByPip(name: string, { tag }: Z3Build, env: Environment): Promise<Buffer> {
  const flags =
    "download --quiet --no-input --disable-pip-version-check --no-deps --only-binary=:all: " +
    `--retries=0 --timeout=${PATIENCE_SECONDS} --platform=${tag} z3-solver==${Z3_VERSION}.0`;
  // A command line would show the password.
  const withIndex = { ...env, PIP_INDEX_URL: env[variableOfIndex(env)] || undefined };
  return fetchBy("pip3", withIndex, name, (file) => [...flags.split(" "), "--dest", dirname(file)]);
}
