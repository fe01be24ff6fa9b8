/** A tape as a file that a person can read and edit. docs/reference/replays.md has its lines. */
import {
  type Fate,
  type Item,
  type Link,
  type LinkChange,
  type StepItem,
  splitLink,
  type Tape,
  toLink,
  type WriteItem,
} from "./tape.ts";

/** The first line. Its number is the version of the format. */
export const TAPE_HEADER = "lockstep chaos replay 1";

/** What separates an event from the change of the links that meets it. */
export const THEN = ", then ";

export const TRIGGER_WORDS = {
  campaigns: "campaigns",
  leads: "leads",
  snapshots: "sends a snapshot",
} as const;

/** The whole file. @param names of all servers */
export function writeTape(tape: Tape, names: readonly string[], remark: string): string {
  const own = names.slice(0, tape.count).map(escapeName);
  const voters = tape.voters < tape.count ? [`voters ${own.slice(0, tape.voters).join(" ")}`] : [];
  const head = [TAPE_HEADER, `# ${remark}`, `servers ${own.join(" ")}`, ...voters];
  return [...head, `chance ${tape.chance}`, "", ...describeItems(tape.items, own), ""].join("\n");
}

/** A name may have a character that the lines use. */
export function escapeName(name: string): string {
  return name.replace(/[\s>,%#]/gu, encodeURIComponent);
}

/** One line for each item, but one for waits that follow each other. @param names of the run's servers */
export function describeItems(items: readonly Item[], names: readonly string[]): string[] {
  const lines: string[] = [];
  let waits = 0;
  for (const item of items) {
    waits = item.kind === "wait" ? waits + 1 : 0;
    if (waits > 1) lines.pop();
    lines.push(waits > 0 ? `wait ${waits}` : describeItem(item, names));
  }
  return lines;
}

function describeItem(item: Item, names: readonly string[]): string {
  const after = (changes: readonly LinkChange[]) =>
    changes.map((change) => THEN + describeChange(change, names)).join("");
  switch (item.kind) {
    case "cut":
    case "hold":
    case "release":
      return describeChange(item, names);
    case "campaigns":
    case "leads":
    case "snapshots":
      return `${names[item.server]} ${TRIGGER_WORDS[item.kind]}${after(item.changes)}`;
    case "write":
      return describeWrite(item, names[item.server]) + after(item.changes);
    case "fates":
      return `on ${describeLinks([item.link], names)}: ${item.fates.map(describeFate).join(", ")}`;
    case "favour":
      return item.server === undefined
        ? "hear all campaigns"
        : `hear only the campaigns of ${names[item.server]}`;
    case "calm":
      return "end the faults";
    default:
      return describeStep(item, names);
  }
}

/** A step in words, such as "propose c7 at n1". */
export function describeStep(
  { kind, server, member, command }: StepItem,
  names: readonly string[],
): string {
  if (server === undefined) return kind;
  if (kind === "transfer") return `transfer from ${names[server]} to ${names[member ?? 0]}`;
  const what = member === undefined ? command : names[member];
  return what === undefined ? `${kind} ${names[server]}` : `${kind} ${what} at ${names[server]}`;
}

/** @param names of the run's servers */
export function describeChange(change: LinkChange, names: readonly string[]): string {
  if (change.kind === "release") return "release the late messages";
  const { kind, links } = change;
  if (kind === "hold") return `hold ${describeLinks(links, names)}`;
  if (links.length === 0) return "heal the network";

  const all = [...names.keys()];
  const isExactly = (fits: (from: number, to: number) => boolean) =>
    all.every((from) =>
      all.every((to) => from === to || links.includes(toLink(from, to)) === fits(from, to)),
    );
  if (isExactly(() => true)) return "cut all links";
  const deaf = all.find((server) => isExactly((_, to) => to === server));
  if (deaf !== undefined) return `let nothing reach ${names[deaf]}`;
  const mute = all.find((server) => isExactly((from) => from === server));
  if (mute !== undefined) return `let nobody hear ${names[mute]}`;

  const far = all.filter((server) => links.includes(toLink(0, server)));
  if (!isExactly((from, to) => far.includes(from) !== far.includes(to)))
    return `cut only ${describeLinks(links, names)}`;
  const side = 2 * far.length <= all.length ? far : all.filter((it) => !far.includes(it));
  return `cut off ${side.map((server) => names[server]).join(" ")}`;
}

function describeLinks(links: readonly Link[], names: readonly string[]): string {
  return links
    .map((link) =>
      splitLink(link)
        .map((server) => names[server])
        .join(">"),
    )
    .join(" ");
}

function describeWrite({ write, fault }: WriteItem, name: string | undefined): string {
  if (fault === "crash") return `crash ${name} in write ${write}`;
  return fault === "fail"
    ? `fail write ${write} of ${name}`
    : `delay write ${write} of ${name} by ${fault}`;
}

function describeFate([delay, copy]: Fate): string {
  if (delay === undefined) return "lose";
  const first = delay === 0 ? "pass" : `delay by ${delay}`;
  return copy === undefined ? first : `${first} and repeat after ${copy}`;
}
