/** The ways to get a file from a registry or its mirror: Node's fetch, curl, or the registry's client. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { type Environment, findProgram } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { runChild } from "../../support/processes/children.ts";
import { makeScratchFolder } from "../../support/scratch.ts";
import { type Download, download } from "./download.ts";

/** How long another program may take. */
const FALLBACK_MILLISECONDS = 180_000;

export type Address = Pick<Download, "url" | "authorization">;

/** Fetches one file. @throws EnvironmentError if it cannot */
export type HttpClient = (wanted: Download) => Promise<Buffer>;

/**
 * The URL of a path in a registry, and the credentials apart from it.
 * @param variable the environment variable that named the registry, for the error
 */
export function addressIn(registry: string, path: string, variable: string): Address {
  const text = `${registry.replace(/\/+$/, "")}/${path}`;
  const url = URL.canParse(text) ? new URL(text) : null;
  // After a slash, an @ probably ends a password that is not encoded. So the text is never shown.
  if (url === null || `${url.pathname}${url.search}${url.hash}`.includes("@")) {
    throw new EnvironmentError(
      `${variable} is not an address. Write it as https://NAME:PASSWORD@HOST/PATH, ` +
        "with %2F for a slash in the password, %23 for #, %3F for ? and %40 for @.",
    );
  }
  const login = unescapeUrl(`${url.username}:${url.password}`);
  url.username = "";
  url.password = "";
  const authorization =
    login === ":" ? undefined : `Basic ${Buffer.from(login).toString("base64")}`;
  return { url: url.href, authorization };
}

/** Node's fetch and curl, in the order in which to try them. */
export function httpClients(given: Environment): readonly HttpClient[] {
  const env = addProxyOfNpm(given);
  const byCurl: HttpClient = (wanted) => fetchByCurl(wanted, env);
  // Node's fetch ignores a proxy, and takes minutes to find that there is no direct way.
  return SCHEMES.some((scheme) => hasProxy(env, scheme)) ? [byCurl, download] : [download, byCurl];
}

/** The variables that curl reads for each scheme. It ignores `HTTP_PROXY` in capitals. */
const PROXY_VARIABLES = {
  http: ["http_proxy", "all_proxy", "ALL_PROXY"],
  https: ["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"],
};
const SCHEMES = ["http", "https"] as const;

function hasProxy(env: Environment, scheme: (typeof SCHEMES)[number]): boolean {
  return PROXY_VARIABLES[scheme].some((name) => env[name]);
}

/** npm and npx pass the proxy of `.npmrc` on under their own names. The usual variables come first. */
export function addProxyOfNpm(env: Environment): Environment {
  const proxy = [env.npm_config_https_proxy, env.npm_config_proxy].find((each) =>
    each?.includes(":"),
  );
  const lacking = SCHEMES.filter((scheme) => !hasProxy(env, scheme));
  if (proxy === undefined || !lacking.includes("https")) return env;
  const added = Object.fromEntries(lacking.map((scheme) => [`${scheme}_proxy`, proxy]));
  const exceptions = [env.no_proxy || env.NO_PROXY, env.npm_config_noproxy?.replace(/\s+/g, ",")];
  return { ...env, ...added, no_proxy: exceptions.filter(Boolean).join() || undefined };
}

function fetchByCurl(wanted: Download, env: Environment): Promise<Buffer> {
  const { url, authorization, attempts = 3, stallMilliseconds = 30_000 } = wanted;
  const seconds = Math.ceil(stallMilliseconds / 1000);
  const flags =
    `--config - --fail --silent --show-error --location --retry ${attempts - 1} ` +
    `--connect-timeout ${seconds} --speed-time ${seconds} --speed-limit 1 --output`;
  // Other users of the machine can read a command line, so curl gets the password as its input.
  const config = authorization === undefined ? "" : `header = "Authorization: ${authorization}"\n`;
  return fetchBy("curl", env, "download", (file) => [...flags.split(" "), file, url], config);
}

/**
 * Tries one way after another, until `save` accepts what one has fetched.
 * @returns null after a success. Otherwise the reasons, as the lines of a list.
 */
export async function tryEach(
  ways: readonly (() => Promise<Buffer>)[],
  save: (bytes: Buffer) => Promise<void>,
): Promise<string | null> {
  const reasons: string[] = [];
  for (const way of ways) {
    try {
      await save(await way());
      return null;
    } catch (error) {
      if (!(error instanceof EnvironmentError)) throw error;
      reasons.push(`  - ${error.message}`);
    }
  }
  return reasons.join("\n");
}

/** Reports progress after each quarter of the file. */
export function reportQuarters(
  what: string,
  report: (line: string) => void,
): NonNullable<Download["onProgress"]> {
  let reported = 0;
  return (received, total) => {
    const quarter = total > 0 ? Math.floor((received * 4) / total) : 0;
    if (quarter <= reported) return;
    reported = quarter;
    report(`fetching ${what}: ${quarter * 25} %`);
  };
}

/** Runs a program that downloads a file of this name, and returns the file's bytes. */
export async function fetchBy(
  name: string,
  env: Environment,
  fileName: string,
  argumentsFor: (file: string) => readonly string[],
  input = "",
): Promise<Buffer> {
  const program = findProgram(name, env);
  if (program === undefined) throw new EnvironmentError(`${name} is not on the PATH.`);
  await using scratch = makeScratchFolder("lockstep-download-");
  try {
    const file = join(scratch.folder, fileName);
    const { command, args, shell } = invocationOf(program, argumentsFor(file));
    const options = { env: { ...addProxyOfNpm(env) }, shell, timeout: FALLBACK_MILLISECONDS };
    await runChild(command, args, { ...options, input });
    return await readFile(file);
  } catch (error) {
    throw new EnvironmentError(`${program} failed: ${withoutLogins(lastLine(error))}`);
  }
}

/** Node runs a batch file of Windows, such as mvn.cmd, only through the shell. */
export function invocationOf(program: string, args: readonly string[]) {
  if (!/\.(cmd|bat)$/i.test(program)) return { command: program, args, shell: false };
  const command = [program, ...args].map((word) => `"${word}"`).join(" ");
  return { command, args: [], shell: true };
}

/** Another program may quote the address of a proxy, or of a mirror in its own settings. */
function withoutLogins(text: string): string {
  return text.replace(/(\w+:\/\/)?[^\s'"(]+@/g, "$1***@");
}

function lastLine(error: unknown): string {
  const output =
    error instanceof Error && "stderr" in error && typeof error.stderr === "string"
      ? error.stderr
      : "";
  // A program that could not start, or was killed, may have written nothing. Then Node's message is
  // used.
  const text = output.trim() === "" && error instanceof Error ? error.message : output;
  return text.trim().split("\n").at(-1) ?? "";
}
