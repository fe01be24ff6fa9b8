import type { ServerId } from "../../core/index.ts";
import { ClusterClient } from "../client/cluster-client.ts";
import type { ServerStatus } from "../running-server.ts";
import type { AnyServerOptions } from "../settings/options.ts";
import { parseAddress } from "../transport/address.ts";
import { assertMayDial } from "../transport/address-rules.ts";

/**
 * Asks for the status of a server at an address; null if that server does not answer there, and
 * `busy` if too many are being asked. Rejects with a SettingError for an address that must not be
 * dialled.
 */
export type AskServer = (id: ServerId, address: string) => Promise<ServerStatus | null | "busy">;

/** Connecting and asking together take less than a client waits for one answer of the leader. */
const ASK_MILLISECONDS = 800;

/**
 * The most servers that are asked at a time for a change of the members; further changes wait. Each
 * question takes a descriptor, and any client can cause one.
 * @limit requests
 */
const MAX_QUESTIONS = 8;

/** Asks as a client does, so that the connections between the servers stay as they are. */
export function askOverTcp(options: AnyServerOptions): AskServer {
  const { clusterId, tls = null, through = (address) => address } = options;
  let questions = 0;
  return async (id, address) => {
    assertMayDial(id, parseAddress(address), tls !== null);
    if (questions >= MAX_QUESTIONS) return "busy";
    const client = new ClusterClient({
      clusterId,
      name: options.id,
      attemptMilliseconds: ASK_MILLISECONDS,
      servers: { [id]: through(address) },
      tls: tls && { authority: tls.authority, certificate: tls.certificate, key: tls.key },
    });
    questions++;
    const status = await client.status(id).catch(() => null);
    questions--;
    client.close();
    return status;
  };
}
