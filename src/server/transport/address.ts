import { BlockList, isIP, type Server } from "node:net";
import { AddressInUse, SettingError } from "../settings/settings.ts";

/** Where a server listens or is reached. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Reads `HOST:PORT`, with an IPv6 address in brackets. Throws a SettingError. */
export function parseAddress(text: string): Address {
  const address = addressIn(text);
  if (address !== null) return address;
  throw new SettingError(
    `"${text}" is not an address: HOST:PORT is expected, such as 127.0.0.1:7001 or [::1]:7001.`,
  );
}

/** Whether `parseAddress` can read it. */
export function isAddress(text: unknown): boolean {
  return typeof text === "string" && addressIn(text) !== null;
}

/** Parses `HOST:PORT`, or `[IPV6]:PORT`. Null for any other text. */
function addressIn(text: string): Address | null {
  // The groups are a host in brackets, a host without them, and the port. Brackets need an IPv6
  // address.
  const match = /^(?:\[([^\]]+)\]|([^:[\]\s]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port > 65_535) return null;
  return match?.[1] !== undefined && isIP(host) !== 6 ? null : { host, port };
}

/** The address as text, as `parseAddress` reads it. */
export function addressText({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8, "ipv4");
LOOPBACK.addAddress("::1", "ipv6");

/** Whether traffic to this host stays on the machine. Of all names, only localhost counts. */
export function isLoopback(host: string): boolean {
  if (host === "localhost") return true;
  const family = isIP(host);
  return family !== 0 && LOOPBACK.check(host, family === 6 ? "ipv6" : "ipv4");
}

/** Throws a SettingError if the address is not loopback and there is no TLS. */
export function assertTlsBeyondLoopback(address: Address, hasTls: boolean): void {
  if (hasTls || isLoopback(address.host)) return;
  throw new SettingError(
    `${addressText(address)} is not a loopback address, so TLS is required: give a certificate, its key and the authority's certificate, or use 127.0.0.1.`,
  );
}

/**
 * Starts listening, and returns the bound address.
 *
 * @throws AddressInUse if another program listens there
 * @throws SettingError for a forbidden port, or if a supposed loopback name is not loopback
 * @throws Error for a failure that may pass by itself
 */
export async function bindTo(
  server: Server,
  address: Address,
  { hasTls }: { hasTls: boolean },
): Promise<Address> {
  await new Promise<void>((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException): void => reject(faultOf(address, error));
    server.once("error", onError);
    server.listen({ host: address.host, port: address.port }, () => {
      server.off("error", onError);
      resolve();
    });
  });
  const bound = server.address();
  if (bound === null || typeof bound === "string") throw new SettingError("no TCP address");
  if (!hasTls && !isLoopback(bound.address)) {
    server.close();
    throw new SettingError(
      `${addressText(address)} is ${bound.address}, which is not a loopback address: TLS is required.`,
    );
  }
  return { host: bound.address, port: bound.port };
}

/** Only a missing permission is a wrong setting. At a boot, a name or an address may still come. */
function faultOf(address: Address, error: NodeJS.ErrnoException): Error {
  const where = addressText(address);
  switch (error.code) {
    case "EACCES":
      return new SettingError(
        `${where} may not be listened on by this user: take a port above 1023.`,
      );
    case "EADDRINUSE":
      return new AddressInUse(
        `${where} is in use by another program: stop it, or listen elsewhere.`,
      );
    case "EADDRNOTAVAIL":
      return new Error(
        `${where} is not an address of this machine. Correct it, or start again when the network is up.`,
      );
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return new Error(
        `${where}: no machine with this name was found. Correct it, or start again when the name service knows it.`,
      );
    default:
      return new Error(`${where} cannot be listened on: ${error.message}.`);
  }
}

/** Whether two lists have the same addresses, in the same order. */
export function areSameAddresses(some: readonly Address[], others: readonly Address[]): boolean {
  return some.map(addressText).join() === others.map(addressText).join();
}
