/** Random values for the fields and variables that the spec declares, and scenes.ts does not know. */
import type { Server } from "../../core/index.ts";
import type { Random } from "../../support/random.ts";
import {
  type Declarations,
  type DeclaredVariable,
  listFixedFields,
} from "../../tla/declared/declarations.ts";
import type { Domain } from "../../tla/declared/types.ts";
import type { Scene, SceneOptions } from "./scenes.ts";

/** The scene with the new variables, and with all declared fields in its messages. */
export function addDeclared(
  scene: Scene,
  declared: Declarations,
  random: Random,
  { isNew }: SceneOptions,
): Scene {
  const { server, servers } = scene;
  // Most numbers are terms or indexes.
  const largest = Math.max(server.currentTerm, server.commitIndex, 2) + 1;
  const choose = (domain: Domain) => chooseValue(domain, servers, largest, random);

  const added = declared.variables.filter(({ name }) => name in server);
  for (const { name, domain, isByPeer } of isNew ? [] : added) {
    const peers = servers.filter((each) => each !== server.id);
    const value = isByPeer ? new Map(peers.map((peer) => [peer, choose(domain)])) : choose(domain);
    Reflect.set(server, name, Array.isArray(value) ? new Set(value) : value);
  }

  const args = scene.args.map((argument) => {
    if (typeof argument !== "object" || argument === null || !("type" in argument)) return argument;
    const forms = declared.messages.find(({ type }) => type === argument.type)?.forms ?? [];
    const fitting = forms.filter((form) =>
      listFixedFields(form).every(([name, value]) => Reflect.get(argument, name) !== !value),
    );
    if (fitting.length === 0) return argument;
    const form = (fitting.length === 1 ? fitting[0] : random.pick(fitting)) ?? {};
    const lacking = Object.entries(form).filter(([name]) => !(name in argument));
    const more = Object.fromEntries(lacking.map(([name, domain]) => [name, choose(domain)]));
    return { ...argument, ...more };
  });
  return { ...scene, args, added };
}

function chooseValue(domain: Domain, servers: readonly string[], largest: number, random: Random) {
  switch (domain) {
    case "natural":
    case "positive":
      return random.between(domain === "natural" ? 0 : 1, largest);
    case "boolean":
      return random.happens(500);
    case "true":
    case "false":
      return domain === "true";
    case "server":
      return random.pick(servers);
    case "vote":
      return random.pick([null, ...servers]);
    case "servers":
      return servers.filter(() => random.happens(500));
    case "role":
      return "Follower";
    case "entries":
    case "records":
      return [];
  }
}

/** The values of these variables in a server, as the spec has them. */
export function readAdded(
  server: Server,
  added: readonly DeclaredVariable[],
  servers: readonly string[],
): Record<string, unknown> {
  const read = (name: string) => {
    const value: unknown = Reflect.get(server, name);
    if (value instanceof Map)
      return Object.fromEntries(servers.map((peer) => [peer, value.get(peer) ?? 0]));
    return value instanceof Set ? [...value] : value;
  };
  return Object.fromEntries(added.map(({ name }) => [name, read(name)]));
}
