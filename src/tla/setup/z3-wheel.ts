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
export const Z3_VERSION = "5.5.0";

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
    megabytes: 40,
    wheel: "fd14a8733748c4e5a6f8aa458ab592753436c97ee0900a17bcfd6f618bc7d060",
    program: "da6ff4e0768c4deb4fff02b9feb77d7f0a300fcef85dccb96dff896330e874fa",
  },
  "linux-arm64": {
    tag: "manylinux_2_38_aarch64",
    megabytes: 34,
    wheel: "c5b8e9128dc835a341ab603541e8439af2c8643ee90900f77dc37e8edd6442f4",
    program: "61a9fdcb995c7d0a8f63d9afed24bf60415362458c24a6ba19b9d4678aadb59a",
  },
  "darwin-arm64": {
    tag: "macosx_13_0_arm64",
    megabytes: 47,
    wheel: "e891d3a0e31f5899d3beed8345b4565787cb59d9e2bb205ec86a776674096e89",
    program: "f14c495a26147f522d49e0ee82f875163b36599d39ebbaa8e6559f669f0e56b0",
  },
  "darwin-x64": {
    tag: "macosx_13_0_x86_64",
    megabytes: 51,
    wheel: "a48f023c77cbd15a9b1a91289e72a4cf186670478a06434e1bc77c98c76b2374",
    program: "925b53d178c6bcc9f6c91ab4a47d6295a991cba710b92328a9ce5aaab35e04cc",
  },
  "win32-x64": {
    tag: "win_amd64",
    megabytes: 18,
    wheel: "da263914d924fae7893d4c85a6fcecfe5fd114a6db44919d38ed7b7ff7efef5c",
    program: "565ceabcee90547659368f9a929c6e66a1d42eb194f400eecf6c75daf3ced261",
  },
  "win32-arm64": {
    tag: "win_arm64",
    megabytes: 18,
    wheel: "bbd26dcdadf3e40f234fa51680298602831746741edb5346a55b6ee898d2834a",
    program: "bc4b403389254b421bf834227acca4ed36166cc2d194b4efa0f677f71659f208",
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
