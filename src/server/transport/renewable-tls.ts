import { X509Certificate } from "node:crypto";
import type { ServerId } from "../../core/index.ts";
import type { TlsOptions } from "../settings/options.ts";
import { checkChain } from "./certificate-chain.ts";
import { checkConnections } from "./certificate-watch.ts";
import { certificatesIn, checkOwnCertificate, serverTlsOf } from "./tls.ts";

/** The method by which a server of `node:tls` or `node:https` gets a new certificate. */
interface TlsServer {
  setSecureContext(options: ReturnType<typeof serverTlsOf>): void;
}

/**
 * The certificate of a running server. Its fields always have the latest one, so each outgoing
 * connection uses that. Listening servers are updated when it changes.
 */
export class RenewableTls implements TlsOptions {
  readonly #id: ServerId;
  readonly #accepting = new Set<TlsServer>();
  #current: TlsOptions;

  constructor(id: ServerId, options: TlsOptions) {
    this.#id = id;
    this.#current = options;
  }

  get authority(): string {
    return this.#current.authority;
  }

  get certificate(): string {
    return this.#current.certificate;
  }

  get key(): string {
    return this.#current.key;
  }

  /** The earliest expiry in the certificate chain and the authorities, in milliseconds since 1970. */
  get expiresAt(): number {
    const dates = [this.authority, this.certificate]
      .flatMap(certificatesIn)
      .map((pem) => Date.parse(new X509Certificate(pem).validTo));
    return Math.min(...dates);
  }

  /**
   * Uses another certificate for all new connections, and ends those whose authority it lacks.
   *
   * @throws SettingError if it cannot be used; the old one stays then
   */
  renew(options: TlsOptions): void {
    checkOwnCertificate(options, this.#id);
    checkChain(options);
    // The first check notes the old authority, for handshakes that are in progress.
    checkConnections(this);
    this.#current = options;
    // `setSecureContext` ignores the timeout of the handshake, so the 0 has no effect.
    for (const server of this.#accepting) server.setSecureContext(serverTlsOf(options, 0));
    checkConnections(this);
  }

  /** Registers a listening server, which gets each new certificate. */
  keepRenewed(server: TlsServer): void {
    this.#accepting.add(server);
  }
}

/** Registers a listening server for new certificates, if `tls` is renewable. */
export function keepRenewed(server: TlsServer, tls: TlsOptions): void {
  if (tls instanceof RenewableTls) tls.keepRenewed(server);
}
