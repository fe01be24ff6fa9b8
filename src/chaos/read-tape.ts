/** Reads the file of a replay. `plan/tape-text.ts` writes it. */
import {
  type Fate,
  type Item,
  type LinkChange,
  type StepKind,
  type Tape,
  toLink,
} from "./plan/tape.ts";
import { escapeName, TAPE_HEADER, THEN, TRIGGER_WORDS } from "./plan/tape-text.ts";
import { ClientMistake, MAX_SEED, type Offer, type Settings } from "./settings.ts";

/** Nobody needs a longer replay, and a slip must not fill the memory. */
const MAX_WAITS = 100_000;

/** The offer that each kind of step needs. */
const OFFERED_BY: Partial<Record<StepKind, Offer>> = {
  read: "read",
  inspect: "inspect",
  compact: "compact",
  add: "members",
  remove: "members",
  transfer: "transfer",
  unplug: "unplug",
};

type Form<Result> = readonly [RegExp, (...parts: string[]) => Result];

class Slip extends Error {}

/** @param file its name, for an error @throws ClientMistake */
export function readTape(text: string, file: string, settings: Settings): Tape {
  const lines = text
    .split(/\r\n?|\n/)
    .map((line, at) => ({
      words: line
        .replace(/(^|\s)#.*/, "")
        .trim()
        .replace(/\s+/g, " "),
      number: at + 1,
    }))
    .filter(({ words }) => words !== "");
  const [first, ...rest] = lines;
  if (first?.words !== TAPE_HEADER) {
    const isNewer = /^lockstep chaos replay \d+$/.test(first?.words ?? "");
    const advice = isNewer
      ? "It needs a later release of Lockstep"
      : "Give the file that a red chaos test has named";
    throw new ClientMistake(`${file} does not begin with "${TAPE_HEADER}". ${advice}.`);
  }

  const reader = new TapeReader(settings);
  for (const { words, number } of rest) {
    try {
      reader.take(words);
    } catch (error) {
      if (!(error instanceof Slip)) throw error;
      throw new ClientMistake(`${file}:${number}: ${error.message}.`);
    }
  }
  if (reader.count === 0)
    throw new ClientMistake(`${file} has no line such as "servers n1 n2 n3".`);
  const { count, voters = count, chance, items } = reader;
  return { count, voters, chance, items };
}

class TapeReader {
  count = 0;
  voters: number | undefined;
  chance = 1;
  readonly items: Item[] = [];
  readonly #settings: Settings;
  readonly #names: readonly string[];
  readonly #ids = new Set<string>();

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#names = settings.names.map(escapeName);
  }

  take(line: string): void {
    const [word, ...values] = line.split(" ");
    if (this.items.at(-1)?.kind === "calm") throw new Slip('Nothing may follow "end the faults"');
    if (word === "servers" && this.count === 0) this.count = this.#countFirst(values);
    else if (this.count === 0) throw new Slip('A line such as "servers n1 n2 n3" must come first');
    else if (word === "voters") this.voters = Math.min(this.count, this.#countFirst(values));
    else if (/^chance \d{1,10}$/.test(line))
      this.chance = Math.min(Number(values[0]), 2 * MAX_SEED);
    else if (/^wait \d+$/.test(line)) this.#wait(Number(values[0]));
    else this.items.push(this.#readItem(line));
  }

  #wait(count: number): void {
    if (this.items.length + count > MAX_WAITS)
      throw new Slip(`A replay may have at most ${MAX_WAITS} waits`);
    for (let left = count; left > 0; left--) this.items.push({ kind: "wait" });
  }

  #countFirst(names: readonly string[]): number {
    const expected = this.#names.slice(0, Math.max(1, names.length));
    if (names.join() !== expected.join())
      throw new Slip(`These must be the first of the test's names, as in "${expected.join(" ")}"`);
    if (names.length < 3) this.#require("alone", "Fewer than three voters");
    return names.length;
  }

  #readItem(line: string): Item {
    const [first = "", ...later] = line.split(THEN);
    const changes = later.map((text) => match(text, this.#changeForms()));
    const find = (name: string) => this.#find(name);
    const write = (server: string, number: string, fault: "crash" | "fail" | number): Item =>
      ({ kind: "write", server: find(server), write: Number(number), fault, changes }) as const;
    const events: Form<Item>[] = [
      ...Object.entries(TRIGGER_WORDS).map(
        ([kind, words]): Form<Item> => [
          new RegExp(`^(\\S+) ${words}$`),
          (server) => ({ kind: kind as keyof typeof TRIGGER_WORDS, server: find(server), changes }),
        ],
      ),
      [/^crash (\S+) in write ([1-9]\d?)$/, (server, number) => write(server, number, "crash")],
      [/^fail write ([1-9]\d?) of (\S+)$/, (number, server) => write(server, number, "fail")],
      [
        /^delay write ([1-9]\d?) of (\S+) by (\d{1,3})$/,
        (number, server, waits) => write(server, number, Number(waits)),
      ],
    ];
    if (changes.length > 0) return match(first, events);
    return match<Item>(first, [
      ...events,
      ...this.#changeForms(),
      ...this.#stepForms(),
      [
        /^on (\S+): (.+)$/,
        (link, fates) => ({
          kind: "fates",
          link: this.#readLink(link),
          fates: this.#readFates(fates),
        }),
      ],
      [/^hear all campaigns$/, () => ({ kind: "favour" })],
      [
        /^hear only the campaigns of (\S+)$/,
        (server) => ({ kind: "favour", server: find(server) }),
      ],
      [/^end the faults$/, () => ({ kind: "calm" })],
    ]);
  }

  #stepForms(): Form<Item>[] {
    const step = (
      word: string,
      server: string,
      more: { member?: number; command?: string } = {},
    ) => {
      const kind = word as StepKind;
      const offer = OFFERED_BY[kind];
      if (offer !== undefined) this.#require(offer, `The step "${kind}"`);
      return { kind, server: this.#find(server), ...more };
    };
    const request = (kind: string, command: string, server: string) => {
      if (this.#ids.has(command) && kind !== "propose") throw new Slip(`${command} is asked twice`);
      if (this.#ids.has(command)) this.#require("retry", "A second try of a command");
      this.#ids.add(command);
      return step(kind, server, { command });
    };
    return [
      [/^(start|stop|unplug|compact) (\S+)$/, (kind, server) => step(kind, server)],
      [/^(propose) (c[1-9]\d{0,8}) at (\S+)$/, request],
      [/^(read) (r[1-9]\d{0,8}) at (\S+)$/, request],
      [/^(inspect) (i[1-9]\d{0,8}) at (\S+)$/, request],
      [
        /^(add|remove) (\S+) at (\S+)$/,
        (kind, member, server) => step(kind, server, { member: this.#find(member) }),
      ],
      [
        /^transfer from (\S+) to (\S+)$/,
        (server, member) => step("transfer", server, { member: this.#find(member) }),
      ],
    ];
  }

  #changeForms(): Form<LinkChange>[] {
    const all = Array.from({ length: this.count }, (_, server) => server);
    const cut = (fits: (from: number, to: number) => boolean): LinkChange => ({
      kind: "cut",
      links: all.flatMap((from) =>
        all.filter((to) => to !== from && fits(from, to)).map((to) => toLink(from, to)),
      ),
    });
    const readLinks = (text: string) => text.split(" ").map((it) => this.#readLink(it));
    const cutOff = (side: readonly number[]) =>
      cut((from, to) => side.includes(from) !== side.includes(to));
    return [
      [/^release the late messages$/, () => ({ kind: "release" })],
      [/^heal the network$/, () => cut(() => false)],
      [/^cut all links$/, () => cut(() => true)],
      [/^let nothing reach (\S+)$/, (server) => cut((_, to) => to === this.#find(server))],
      [/^let nobody hear (\S+)$/, (server) => cut((from) => from === this.#find(server))],
      [/^cut off (.+)$/, (side) => cutOff(side.split(" ").map((it) => this.#find(it)))],
      [/^cut only (.+)$/, (links) => ({ kind: "cut", links: readLinks(links) })],
      [/^hold (.+)$/, (links) => ({ kind: "hold", links: readLinks(links) })],
    ];
  }

  #readFates(text: string): Fate[] {
    const fates = text.split(", ").map((fate) =>
      match<Fate>(fate, [
        [/^lose$/, () => []],
        [
          /^(?:pass|delay by (\d{1,4}))(?: and repeat after (\d{1,4}))?$/,
          (delay = "0", copy) =>
            copy === undefined ? [Number(delay)] : [Number(delay), Number(copy)],
        ],
      ]),
    );
    if (fates.length > 3) throw new Slip("A link has at most three fates in one step");
    if (this.#settings.isOrdered && fates.some((fate) => fate.length > 1))
      throw new Slip("An ordered link repeats nothing");
    return fates;
  }

  #readLink(text: string) {
    const [from = "", to = "", more] = text.split(">");
    if (to === "" || more !== undefined) throw new Slip(`${text} is no link. Write one as n1>n2`);
    return toLink(this.#find(from), this.#find(to));
  }

  #find(name: string): number {
    const own = this.#names.slice(0, this.count);
    if (!own.includes(name)) throw new Slip(`${name} is not among its servers, ${own.join(" ")}`);
    return own.indexOf(name);
  }

  #require(offer: Offer, what: string): void {
    if (!this.#settings.offers.includes(offer))
      throw new Slip(`${what} needs the offer "${offer}"`);
  }
}

function match<Result>(text: string, forms: readonly Form<Result>[]): Result {
  for (const [pattern, read] of forms) {
    const found = pattern.exec(text);
    if (found !== null) return read(...found.slice(1));
  }
  throw new Slip(
    `"${text}" is no step and no fault. Lockstep's docs/reference/replays.md has all lines`,
  );
}
