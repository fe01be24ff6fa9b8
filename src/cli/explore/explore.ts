/**
 * `lockstep explore`: serves or writes the page that shows the spec and the code taking the same
 * steps.
 */

import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join, resolve } from "node:path";
import { listTraces, type MalformedTrace, type ViewerOptions } from "../../../trace-check/index.ts";
import { identityOf, statsOf } from "../../support/folders.ts";
import { parseReadOption, readMappingFile } from "../check/mapping.ts";
import { openAddress } from "../check/open.ts";
import { badInput, type Command, CommandError, type CommandIo, EXIT } from "../command.ts";
import type { Help } from "../help.ts";
import { requireNoTrace } from "../keep-traces.ts";
import { parseWords } from "../option-table.ts";
import { integerOption, oneOf, requireNonEmpty, requireNonEmptyPaths } from "../options.ts";
import { writeOut } from "../out-folder.ts";
import { stopSignal } from "../signals.ts";
import { copyStandardInput } from "../standard-input.ts";
import { tuneV8 } from "../tune-v8.ts";
import { type PageOfTraces, readPage, readPicture } from "./page.ts";
import { offeringProgram, PROGRAM, readProgram } from "./program.ts";
import { siteOf } from "./site.ts";

const OPTIONS = {
  "out FILE": `write the page as one file, and do not serve it. With FOLDER/, write index.html,
    its parts and lockstep.mjs into a folder, for any web server: its links work for everybody. With FILE.svg, draw the
    divergence of a trace, or the counterexample of any model, in place of the page`,
  "from etcd-raft": "the traces are those of etcd's raft",
  "mapping FILE": "what the names in your traces mean, as for lockstep check",
  "read FIELD=PATH...": "say what one of your names means, as a line of --mapping does",
  "late-start": "the cluster may have run before the first line of a wire trace or a handler trace",
  "port N": "the port to serve it on; by default a free one; not with --out",
  "no-open": "open no browser",
  open: "open the page in a browser (the default)",
  json: "where the page is, as one JSON document",
};

const HELP: Help = {
  summary: [
    `Opens the explorer: a page on which you take the steps of Raft, with the specification, the code and
the properties side by side. It also has the lessons, and a book that teaches Raft and TLA+. Only
this machine can reach the page, until Ctrl-C or SIGTERM. --out writes it as one file, which needs
no server and no network, or as a folder for any web server.`,
  ],
  usages: ["lockstep explore [TRACE...] [OPTIONS]", "lockstep explore MODEL.cfg [OPTIONS]"],
  operands: [
    `  TRACE         files or folders, as lockstep check reads them. The page shows the first trace that
                fails, or else the first one`,
    `  MODEL.cfg     a model on Raft.tla, as lockstep model takes it: TLC looks for a counterexample, and
                the page plays it`,
  ],
  sections: [{ table: OPTIONS }],
  examples: [
    "lockstep explore",
    "lockstep explore spec/counterexamples/Figure8.ndjson",
    "lockstep explore MyModel.cfg",
    "lockstep explore MyModel.cfg --out counterexample.svg",
    "lockstep explore --out explorer.html",
    "lockstep explore my-trace.ndjson --mapping raft.mapping",
    "lockstep explore my-trace.ndjson --out site/",
    "lockstep explore my-trace.ndjson --out divergence.svg",
  ],
  exitCodes: `0 done, or stopped by a signal; 2 bad usage, a trace that cannot be read or not to
its end, a model without a counterexample, no divergence to draw, or a place that cannot be written;
3 the port is taken, there is no room for the file, or for a model no Java.`,
};

export const exploreCommand: Command = {
  name: "explore",
  help: HELP,
  options: OPTIONS,
  run: async (args, io) => {
    const { values, positionals } = parseWords(args, OPTIONS);
    requireNonEmpty("--out", values.out);
    requireNonEmptyPaths(positionals);
    const output = values.out === undefined ? null : outputOf(values.out);
    if (output !== null) await requireNoOverwriting(output.file, positionals, values.mapping);
    const port = portOf(values.port, values.out);
    const reading = parseReading(values);
    const paths = await copyStandardInput(positionals);
    if (paths.length > 0) tuneV8();
    const traces =
      output !== null && isPicture(output)
        ? await readPicture(paths, io, reading)
        : await readPage(paths, io, reading);
    for (const { message } of traces.malformed) {
      io.stderr(`lockstep explore: ${message}. The page shows what comes before.\n`);
    }
    if (output !== null) writePage(traces, output, values.json, io);
    else await serve(traces, port, { ...values, open: values.open || !values["no-open"] }, io);
    return traces.malformed.length === 0 ? EXIT.holds : EXIT.badInput;
  },
};

/** @throws CommandError */
function parseReading(values: {
  readonly from?: string | undefined;
  readonly mapping?: string | undefined;
  readonly read?: readonly string[] | undefined;
  readonly "late-start"?: boolean | undefined;
}): ViewerOptions {
  const { from, mapping, read } = values;
  requireNonEmpty("--mapping", mapping);
  return {
    from: from === undefined ? undefined : oneOf("--from", from, ["etcd-raft"] as const),
    mapping: mapping === undefined ? undefined : readMappingFile(mapping),
    mappingFile: mapping,
    read: parseReadOption(read),
    lateStart: values["late-start"],
  };
}

/** The port to listen on; 0 for a free one. */
function portOf(text: string | undefined, file: string | undefined): number {
  if (text !== undefined && file !== undefined) {
    throw badInput(
      "--port goes not with --out, which writes a file and serves nothing: leave one of them out.",
    );
  }
  return integerOption("--port", text, 1, 65_535) ?? 0;
}

/** Where `--out` writes the page. */
interface Output {
  readonly file: string;
  /** Whether the file is the `index.html` of a folder for a web server. */
  readonly isSite: boolean;
}

/** An existing folder, or a path that ends in a slash, gets an `index.html`. */
function outputOf(out: string): Output {
  const isSite = /[/\\]$/.test(out) || statsOf(out)?.isDirectory() === true;
  return { file: isSite ? join(out, "index.html") : out, isSite };
}

function isPicture({ file }: Output): boolean {
  return /\.svg$/i.test(file);
}

async function requireNoOverwriting(
  file: string,
  paths: readonly string[],
  mapping: string | undefined,
): Promise<void> {
  const traces = [...paths, ...(await listTraces(paths)).sources.map((source) => source.file)];
  const written = identityOf(file);
  if (written !== null && mapping !== undefined && written === identityOf(mapping))
    throw badInput(`--out ${file} is the mapping: name another file.`);
  if (written !== null && traces.map(identityOf).includes(written))
    throw badInput(`--out ${file} is the trace that the page shows: name another file.`);
  await requireNoTrace("--out", file);
}

function writePage(
  { page, malformed }: PageOfTraces,
  { file, isSite }: Output,
  isJson: boolean,
  io: CommandIo,
): void {
  const { index, parts } = isSite ? siteOf(offeringProgram(page)) : { index: page, parts: [] };
  const files = isSite ? [...parts, [PROGRAM, readProgram()] as const] : [];
  writeOut(file, index, "name another file", `--out ${file}`);
  for (const [name, text] of files)
    writeOut(join(dirname(file), name), text, "name another folder");
  const bytes = Buffer.byteLength(index);
  if (isJson) {
    const document = { file: resolve(file), bytes, malformed: malformed.map(malformedJson) };
    io.stdout(`${JSON.stringify(document)}\n`);
    return;
  }
  const advice = isSite ? "have a web server serve its folder" : "open it in a browser";
  io.stdout(`${file}: ${Math.round(bytes / 1024)} KiB; ${advice}\n`);
}

/** The fields of a malformed trace that `lockstep check --json` also reports. */
function malformedJson({ file, line, field, message }: MalformedTrace): MalformedTrace {
  return { file, line, field, message };
}

async function serve(
  { page, malformed }: PageOfTraces,
  port: number,
  { json: isJson, open }: { readonly json: boolean; readonly open: boolean },
  io: CommandIo,
): Promise<void> {
  // Before the address is printed, so that a signal right after it still ends the command normally.
  const signalled = stopSignal();
  const server = await servePage(page, port);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const document = { url, malformed: malformed.map(malformedJson) };
  io.stdout(isJson ? `${JSON.stringify(document)}\n` : `${url}\n`);
  if (!isJson) io.stderr("Ctrl-C ends it.\n");
  // A script opens no browser.
  if (open && (io.isTerminal ?? io.color)) await openAddress(url, io.env);
  await signalled;
  server.close();
  server.closeAllConnections();
}

/**
 * A web page can point its own name at 127.0.0.1, and then read the user's traces. Its requests
 * have that name as their Host. Any port is right, because a tunnel may change it.
 */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/i;

/**
 * Serves a page and the single file on the loopback address.
 *
 * @param port 0 for a free one
 * @throws CommandError if the port cannot be used
 */
async function servePage(page: string, port: number): Promise<Server> {
  const files = new Map<string, { type: string; body: Buffer }>([
    ["/", { type: "text/html", body: Buffer.from(offeringProgram(page)) }],
    [`/${PROGRAM}`, { type: "text/javascript", body: readProgram() }],
  ]);
  const server = createServer((request, response) => {
    if (!LOOPBACK_HOST.test(request.headers.host ?? "")) {
      const text = "The Host header must be 127.0.0.1 or localhost.\n";
      response.writeHead(403, { "content-type": "text/plain" }).end(text);
      return;
    }
    const file = files.get(request.url?.replace(/\?.*/, "") ?? "");
    if (file === undefined || (request.method !== "GET" && request.method !== "HEAD")) {
      const text = `There are only / and /${PROGRAM} here.\n`;
      response.writeHead(404, { "content-type": "text/plain" }).end(text);
      return;
    }
    const { type, body } = file;
    response
      .writeHead(200, {
        "content-type": `${type}; charset=utf-8`,
        "content-length": body.length,
        "cache-control": "no-store",
        "x-content-type-options": "nosniff",
      })
      .end(request.method === "HEAD" ? undefined : body);
  });
  await once(server.listen(port, "127.0.0.1"), "listening").catch((error: Error) => {
    const reason = `port ${port} of 127.0.0.1 cannot be used (${error.message}): name another`;
    throw new CommandError(EXIT.environment, reason);
  });
  return server;
}
