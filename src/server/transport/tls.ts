import { constants, X509Certificate } from "node:crypto";
import { connect, type Socket } from "node:net";
import {
  connect as connectTls,
  createSecureContext,
  type PeerCertificate,
  type TLSSocket,
} from "node:tls";
import type { ServerId } from "../../core/index.ts";
import { errorText } from "../../support/unknown.ts";
import type { TlsOptions } from "../settings/options.ts";
import { SettingError } from "../settings/settings.ts";
import type { Address } from "./address.ts";

/** The options of `node:tls` for both sides. Throws a SettingError for an invalid certificate. */
export function secureContextOf(options: TlsOptions) {
  const context = {
    ca: options.authority,
    cert: options.certificate,
    key: options.key,
    minVersion: "TLSv1.3",
  } as const;
  try {
    // `node:tls` would ignore an invalid authority, and trust all public authorities instead.
    for (const certificate of certificatesIn(options.authority)) new X509Certificate(certificate);
    createSecureContext(context);
  } catch (error) {
    const reason = errorText(error);
    throw new SettingError(
      `the certificate, its key or the authority cannot be used (${reason}): PEM files are expected, and the key must be that of the certificate.`,
    );
  }
  return context;
}

/**
 * The options for a server of `node:tls` or `node:https` that accepts only certificates which the
 * authority has signed. Throws a SettingError as `secureContextOf` does.
 */
export function serverTlsOf(options: TlsOptions, handshakeTimeout: number) {
  return {
    ...secureContextOf(options),
    requestCert: true,
    rejectUnauthorized: true,
    // Disables session resumption, so that the certificate of each connection is checked.
    secureOptions: constants.SSL_OP_NO_TICKET,
    handshakeTimeout,
  } as const;
}

/**
 * The reason to reject a peer's certificate; null if it is valid. `authorized` alone does not prove
 * that the peer showed one: Node also sets it for a resumed TLS 1.3 session without a certificate.
 */
export function certificateFault(
  socket: Pick<TLSSocket, "authorized" | "authorizationError" | "getPeerX509Certificate">,
): string | null {
  const { authorized, authorizationError } = socket;
  if (!authorized) return `the certificate is not valid here (${authorizationError})`;
  return socket.getPeerX509Certificate() === undefined ? "no certificate was shown" : null;
}

/** The certificates of a PEM text. Throws if there is none. */
export function certificatesIn(pem: string): readonly string[] {
  const found = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (found === null) throw new Error("the authority has no certificate");
  return found;
}

/** Describes a failed connection. OpenSSL's own messages have memory addresses and source files. */
export function connectionFault(error: NodeJS.ErrnoException): string {
  // Node tries each address of a name, and gives their errors together, without a message.
  if ("errors" in error && Array.isArray(error.errors) && error.errors.length > 0)
    return error.errors.map(connectionFault).join("; ");
  const isTlsError = error.code?.startsWith("ERR_SSL_") === true;
  return isTlsError ? `TLS failed (${error.code})` : error.message || String(error);
}

/** Whether a server id is a valid DNS name, as a certificate needs. */
export function isDnsName(id: ServerId): boolean {
  return /^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*$/.test(
    id,
  );
}

/** Whether a certificate names the server. A common name or a wildcard does not count. */
export function isCertificateOf(certificate: X509Certificate | undefined, id: ServerId): boolean {
  const found = certificate?.checkHost(id, { subject: "never", wildcards: false });
  return found !== undefined;
}

/**
 * Throws a SettingError if a server's own certificate is unusable or does not name that server. The
 * other servers would reject it.
 */
export function checkOwnCertificate(options: TlsOptions, id: ServerId): void {
  secureContextOf(options);
  if (isCertificateOf(new X509Certificate(options.certificate), id)) return;
  throw new SettingError(
    `the certificate is not that of server ${id}: it needs DNS:${id} among its names (subjectAltName), by which the others know it.`,
  );
}

/** Dials a server. With TLS, its certificate must name the intended server. */
export function dial(address: Address, id: ServerId, tls: TlsOptions | null): Socket {
  const where = { ...address, noDelay: true, keepAlive: true };
  if (tls === null) return connect(where);
  const checkServerIdentity = (_: string, { raw }: PeerCertificate): Error | undefined =>
    isCertificateOf(new X509Certificate(raw), id)
      ? undefined
      : new Error(`its certificate is not that of server ${id} (no DNS:${id} among its names)`);
  const options = {
    ...where,
    ...secureContextOf(tls),
    servername: id,
    checkServerIdentity,
    // Otherwise NODE_TLS_REJECT_UNAUTHORIZED=0, perhaps set for another program, disables the
    // check.
    rejectUnauthorized: true,
  };
  return connectTls(options).setNoDelay(true);
}
