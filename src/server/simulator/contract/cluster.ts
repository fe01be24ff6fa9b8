import type { ServerId } from "../../../core/index.ts";

/** The servers of one history. Only the operator knows who belongs to it: names repeat. */
export class Cluster {
  /** The `servers` of its first voters, sorted; null before the first of them starts. */
  firstVoters: string | null = null;
  /** The servers that were created. */
  readonly names = new Set<ServerId>();
  /** The messages that its servers have sent, by `textOf`. */
  readonly sent = new Set<string>();
  /** By the index and term of a snapshot: the index of the last command that it includes. */
  readonly lastCommands = new Map<string, number>();
  /** By index and command: the first answer that a state machine gave, and on which server. */
  readonly answers = new Map<string, { readonly answer: string; readonly server: ServerId }>();
}
