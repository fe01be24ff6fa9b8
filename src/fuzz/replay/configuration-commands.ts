import { commandOf } from "../../core/index.ts";
import type { TraceEntry, TraceEvent } from "../../trace/format.ts";

/**
 * Translates the commands of configuration entries. A trace may use any text for them, but the
 * core's text must name the members.
 */
export class ConfigurationCommands {
  readonly #coreCommands = new Map<string, string>();
  /**
   * The core's commands that are used as translations. The same text in the trace must be renamed.
   */
  readonly #used = new Set<string>();

  /**
   * Translates an event. A command is translated from the event that defines its configuration on.
   */
  inCore(event: TraceEvent): TraceEvent {
    const { command, configuration } = event;
    if (command !== undefined && configuration !== undefined) {
      const own = commandOf(configuration);
      if (own !== command) {
        this.#coreCommands.set(command, own);
        this.#used.add(own);
      }
    }
    // Each field of an event that holds a command must be translated below.
    if (this.#coreCommands.size === 0) return event;
    const { sent, changed } = event;
    return {
      ...event,
      ...(command === undefined ? {} : { command: this.#commandOf(command) }),
      ...(sent === undefined
        ? {}
        : {
            sent: sent.map((message) =>
              message.type === "AppendEntriesRequest"
                ? { ...message, entries: this.#entriesOf(message.entries) }
                : message,
            ),
          }),
      ...(changed?.log === undefined
        ? {}
        : { changed: { ...changed, log: [changed.log[0], this.#entriesOf(changed.log[1])] } }),
    };
  }

  #entriesOf(entries: readonly TraceEntry[]): readonly TraceEntry[] {
    return entries.map(({ term, command }) => {
      return { term, command: command === null ? null : this.#commandOf(command) };
    });
  }

  #commandOf(command: string): string {
    const own = this.#coreCommands.get(command);
    if (own !== undefined) return own;
    return this.#used.has(command) ? `another ${command}` : command;
  }
}
