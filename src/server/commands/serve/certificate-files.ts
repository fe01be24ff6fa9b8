import { unwatchFile, watchFile } from "node:fs";
import type { Log } from "../../monitoring/log.ts";
import type { NodeServer } from "../../node-server.ts";
import type { TlsOptions } from "../../settings/options.ts";
import { readTls } from "./arguments.ts";

/** How often the files are polled. */
const POLL_MILLISECONDS = 30_000;

/**
 * Reloads a server's certificates when their files change, and at `renew`. While only some of the
 * files are new they do not match, and the server keeps the old ones.
 */
export function watchCertificates(
  server: NodeServer,
  files: TlsOptions,
  log: Log,
): { renew(): void; end(): void } {
  let retry: NodeJS.Timeout | undefined;
  const renew = (): void => {
    clearTimeout(retry);
    try {
      server.renewCertificate(readTls(files));
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      log("warn", "the new certificate is not valid: the old one stays in use", { reason });
      // A certificate that is not valid yet becomes valid without a change of its file.
      retry = setTimeout(renew, POLL_MILLISECONDS).unref();
    }
  };
  const paths = [files.authority, files.certificate, files.key];
  for (const path of paths) {
    watchFile(path, { interval: POLL_MILLISECONDS, persistent: false }, renew);
  }
  return {
    renew,
    end(): void {
      clearTimeout(retry);
      for (const path of paths) unwatchFile(path, renew);
    },
  };
}
