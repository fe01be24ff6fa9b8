/** The changes of the kernel that no case notices, by the reason why none can. */

// biome-ignore format: one change a line
export const HARMLESS_PARTS: Readonly<Record<string, readonly string[]>> = {
  "The hash of a message has this field too. same-message.test.ts tests the comparison itself.": [
    "same-message.ts looksSame: always (one.id === other.id || toKey(one.id) === toKey(other.id))",
    "same-message.ts looksSame: always one.count === other.count",
    "same-message.ts looksSame: always one.from === other.from",
    "same-message.ts looksSame: always one.index === other.index",
    "same-message.ts looksSame: always one.leaderCommit === other.leaderCommit",
    "same-message.ts looksSame: always one.rest === other.rest",
    "same-message.ts looksSame: always one.term === other.term",
    "same-message.ts looksSame: always one.to === other.to",
  ],
  "No line has the number 0, and none is taken twice.": [
    "assumed.ts takeLogged: looser host.lastLine < 0",
    "etcd.ts skip: looser line < pending.initial.line",
    "lines.ts buildLost: looser host.lastLine > 0",
  ],
  "It bounds time and memory, so its exact value does not matter.": [
    "json.ts count: looser room > 0",
    "verify.ts take: looser this.#moves++ < limit",
  ],
  "It narrows a type. What follows has the same result for such a value, or throws.": [
    "etcd-event.ts decodeEtcdEvent: never !isObject(logged)",
    "network.ts send: always message !== undefined",
  ],
  "Equal terms pass the comparison that this would skip.": [
    "network.ts #compare: looser (logged.term as number) < message.term",
  ],
};

/** The same for the changes that could hide an assumption. */
// biome-ignore format: one change a line
export const HARMLESS_FOR_ASSUMPTIONS: Readonly<Record<string, readonly string[]>> = {
  "It narrows a type. The next comparison is false for such a value.": [
    "echoes.ts takeOwn: always term !== undefined",
  ],
  "In a log that counts from 1, the next condition is true only if nothing was promised. Then no assumption is due.": [
    "losses.ts #compare: always numbering.positions > 0",
    "losses.ts #compare: looser numbering.positions > 0",
  ],
  "Only a state machine that is behind can need the assumption. Then the loop ends at its position, before 0.": [
    "machine.ts #waitsForList: never index === 0",
  ],
  "A vote claims no entry, so the next condition gives the same result. No other message is a ballot.": [
    'network.ts #isAskOfRemoved: never type !== "Ask"',
  ],
  "The other branch shows the same term, and can only add an assumption.": [
    'network.ts review: always logged.kind !== "Vote"',
  ],
};
