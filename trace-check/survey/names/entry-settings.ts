/** The settings for the entries of a log that may help a trace. Only a trial says whether one does. */
import { listFields } from "../../kernel/read/canonical.ts";
import { canonical } from "../../kernel/read/json.ts";
import { parseRule } from "../../kernel/read/notation.ts";
import { type Census, listSightings, type Sighting } from "../../read/mapping/census.ts";
import { guessContent, guessEmpty, isLocalNote } from "../../read/mapping/guess/content.ts";
import { isMissing, listFieldsIn } from "../../read/mapping/values.ts";

/** A field with more values than these is no type of an entry. */
const MAX_TYPES = 8;

/** The fields that a server may note in its own copy of an entry. The command is never among them. */
export function listLocalFields(census: Census): readonly string[] {
  const entries = listSightings(census, "entry");
  const findCopy = (it: Sighting) => canonical([it.read.term, findPayload(it, census)]);
  const withPayload = entries.filter((it) => !isMissing(findPayload(it, census)));
  const copies = [...Map.groupBy(withPayload, findCopy).values()];

  return [...groupSideFields(entries, census)].flatMap(([field, values]) => {
    const isFlag = [...values].every((it) => typeof it === "boolean");
    const differs = (some: readonly Sighting[]) =>
      (groupSideFields(some, census).get(field)?.size ?? 0) > 1;
    return isLocalNote(field) || isFlag || copies.some(differs) ? field : [];
  });
}

/** The settings that say which entries are empty, or which field is the command. Each says when it is right. */
export function listCommandSettings(census: Census) {
  // Beside a command, any further field may be a part of it, or a note that an empty entry has too.
  const hasCommands = listSightings(census, "entry").some(({ logged }) => "command" in logged);
  const bare = hasCommands ? guessEmpty(census, "command", "command") : [];
  const all = new Map([...guessContent(census), ...bare].map((it) => [it.text, it]));
  const guessed = [...all.values()].flatMap(({ field, text, right }) => {
    if (field === "command") return { text, condition: `only ${right} is the command of an entry` };
    const condition = `an entry without ${right.slice(1)} is empty, whatever other fields it has`;
    return field === "empty" ? { text, condition } : [];
  });
  const types = listUnappliedTypes(census).map((type) => ({
    text: `entry.empty=${type}`,
    condition: `an entry with ${type} has no command`,
  }));
  return [...guessed, ...types];
}

/**
 * The types of entries that no state machine gets, as `kind=term_start`. The rarest comes first. If
 * one entry of a type is applied, a state machine that skips another has a bug.
 */
function listUnappliedTypes(census: Census): readonly string[] {
  const entries = listSightings(census, "entry");
  const applied = new Set(
    listSightings(census, "applied").map(({ read }) => canonical(read.command ?? null)),
  );
  const isApplied = (it: Sighting) => applied.has(canonical(findPayload(it, census) ?? null));

  const types = [...groupSideFields(entries, census)].flatMap(([field, values]) => {
    if (values.size < 2 || values.size > MAX_TYPES) return [];
    return [...values].flatMap((value) => {
      const hasType = ({ read }: Sighting) => new Map(listFieldsIn(read)).get(field) === value;
      const own = entries.filter(hasType);
      const text = `${field}=${value}`;
      const isWord = typeof value !== "object" && parseRule(`entry.empty=${text}`) !== undefined;
      return isWord && !own.some(isApplied) ? { text, count: own.length } : [];
    });
  });
  return types.sort((a, b) => a.count - b.count).map(({ text }) => text);
}

function findPayload({ read }: Sighting, { mapping }: Census): unknown {
  return read[["command", ...mapping.payloads].find((name) => name in read) ?? "command"];
}

/** The values of each field that is neither the format's nor the payload. */
function groupSideFields(entries: readonly Sighting[], { mapping }: Census) {
  const known = [...listFields("entry"), ...mapping.payloads];
  const fields = new Map<string, Set<unknown>>();
  for (const [field, value] of entries.flatMap(({ read }) => listFieldsIn(read))) {
    if (known.includes(field)) continue;
    const values = fields.get(field) ?? new Set();
    fields.set(field, values.add(typeof value === "object" ? canonical(value) : value));
  }
  return fields;
}
