/** Which addresses and ids a server may have, with and without TLS. */
import { isIP } from "node:net";
import type { ServerId } from "../../core/index.ts";
import type { TlsOptions } from "../settings/options.ts";
import { SettingError } from "../settings/settings.ts";
import { type Address, addressText, assertTlsBeyondLoopback, parseAddress } from "./address.ts";
import { isDnsName, secureContextOf } from "./tls.ts";

interface Addresses {
  readonly id: ServerId;
  readonly listen: string;
  readonly servers: Readonly<Record<ServerId, string>>;
  readonly tls: TlsOptions | null;
}

/** Validates the addresses, and returns the one to listen on. Throws a SettingError. */
export function addressOf({ id, listen, servers, tls }: Addresses): Address {
  const address = parseAddress(listen);
  assertTlsBeyondLoopback(address, tls !== null);
  const byAddress = new Map<string, ServerId>();
  for (const [peer, text] of Object.entries(servers)) {
    const dialled = parseAddress(text);
    assertMayDial(peer, dialled, tls !== null);
    if (peer !== id && dialled.port === 0) {
      throw new SettingError(`server ${peer} has port 0, at which it cannot be reached.`);
    }
    const reached = addressText(dialled);
    const other = byAddress.get(reached);
    if (other !== undefined) {
      throw new SettingError(`servers ${other} and ${peer} have the same address, ${text}.`);
    }
    byAddress.set(reached, peer);
  }
  if (tls !== null) {
    assertCertifiable(id);
    // Called only for its checks: it throws for an invalid certificate.
    secureContextOf(tls);
  }
  return address;
}

/** The rule for every address of a server, at a start and in a change. Throws a SettingError. */
export function assertMayDial(id: ServerId, address: Address, hasTls: boolean): void {
  assertTlsBeyondLoopback(address, hasTls);
  if (hasTls) assertCertifiable(id);
}

function assertCertifiable(id: ServerId): void {
  if (isDnsName(id) && isIP(id) === 0) return;
  throw new SettingError(
    `server ${id}: with TLS the id must be a valid DNS name, for the certificate: letters and digits, with "-" and "." between them.`,
  );
}
