/** Random damage to a correct trace. */
import type { Line, Random } from "./correct-runs.ts";

const ODD_VALUES = [
  null,
  undefined,
  -1,
  0,
  2 ** 31 - 1,
  1.5,
  "",
  "n9",
  "__proto__",
  true,
  [],
  {},
  [1, []],
  { term: 1 },
];

type Calls = readonly Line[];

/** A copy with one to three faults. Some of them persist, as the bugs of programs do. */
export function damaged([header = {}, ...valid]: Calls, random: Random): Line[] {
  let calls: Calls = valid;
  for (let faults = [1, 1, 1, 2, 3][random(5)] ?? 1; faults > 0 && calls.length > 0; faults--) {
    const damage = new Damage(header, calls, random);
    calls = damage.any();
    // Without the lines after a fault, only the damaged line can show it.
    if (faults === 1 && random(2) === 0) calls = calls.slice(0, damage.at + 1);
  }
  return [header, ...calls];
}

const listOf = (value: unknown): Line[] => (Array.isArray(value) ? value : []);

/** One fault. */
class Damage {
  /** The position of the first damaged line. */
  at = 0;
  readonly #header: Line;
  readonly #calls: Calls;
  readonly #random: Random;

  constructor(header: Line, calls: Calls, random: Random) {
    this.#header = header;
    this.#calls = calls;
    this.#random = random;
  }

  any(): Calls {
    const kinds = [this.#field, this.#field, this.#line, this.#claim, this.#entry, this.#entry];
    const more = [this.#applied, this.#applied, this.#answer, this.#answer, this.#initial];
    return this.#pick([...kinds, ...more]).call(this);
  }

  #pick<Value>(values: readonly Value[]): Value {
    return values[this.#random(values.length)] as Value;
  }

  /** Chooses a line that has something, or else any line. */
  #choose(has: (line: Line) => unknown = () => true): Line {
    const positions = this.#calls.flatMap((line, position) => (has(line) ? position : []));
    this.at = this.#pick(positions) ?? this.#random(this.#calls.length);
    return this.#calls[this.at] as Line;
  }

  #replace(fields: Line): Calls {
    return this.#calls.with(this.at, { ...this.#calls[this.at], ...fields });
  }

  /** Changes the text of the chosen line, or of all lines of its server from there on. */
  #rewrite(change: (text: string) => string): Calls {
    const { server } = this.#calls[this.at] as Line;
    const end = this.#pick([this.at + 1, this.#calls.length]);
    return this.#calls.map((call, position) =>
      position >= this.at && position < end && call.server === server
        ? JSON.parse(change(JSON.stringify(call)))
        : call,
    );
  }

  #changed(value: unknown): unknown {
    const random = this.#random;
    if (random(12) === 0) return this.#pick(ODD_VALUES);
    if (typeof value === "number") return Math.max(0, value + this.#pick([-2, -1, 1, 2]));
    if (typeof value === "boolean") return !value;
    if (typeof value !== "object" || value === null)
      return this.#pick([...this.#header.servers, "Leader", "Follower"]);
    if (Array.isArray(value) && (value.length === 0 || random(3) === 0)) return value.slice(0, -1);
    const key = this.#pick(Object.keys(value));
    const other = random(8) === 0 ? undefined : this.#changed(Reflect.get(value, key));
    // A list has no gaps in JSON.
    if (Array.isArray(value)) return value.with(Number(key), other ?? null);
    return { ...value, [key]: other };
  }

  /** One value is different, or is left out. */
  #field(): Calls {
    const part = this.#pick([
      "state",
      "state",
      "state",
      "received",
      "sent",
      "applied",
      "asked",
      "answered",
    ]);
    const line = this.#choose((each) => each[part]);
    return this.#replace({ [part]: this.#changed(line[part] ?? line.state) });
  }

  #line(): Calls {
    const { server, restarted } = this.#choose();
    return this.#pick([
      () => this.#replace({ restarted: !restarted }),
      () => this.#calls.toSpliced(this.at, 1),
      () => this.#calls.toSpliced(this.at, 0, { ...this.#pick(this.#calls), server }),
    ])();
  }

  #claim(): Calls {
    this.#choose();
    const more = (text: string, index: string) => text.replace(index, `${Number(index) + 1}`);
    return this.#rewrite(
      this.#pick([
        (text: string) => text.replace(/"role":"\w+"/, '"role":"Leader"'),
        (text: string) => text.replace(/"currentTerm":\d+,(.*?)"role":"\w+"/, '$1"role":"Leader"'),
        (text: string) => text.replace(/"commitIndex":(\d+)/, more),
        (text: string) => text.replace(/"lastApplied":(\d+)/, more),
        (text: string) => text.replace(/"snapshotIndex":(\d+)/, more),
      ]),
    );
  }

  /**
   * An entry has another term, another command, a rejected one or none: everywhere, or only in the
   * log.
   */
  #entry(): Calls {
    const line = this.#choose(({ state }) => listOf(state?.log).length > 0);
    const entry = JSON.stringify(this.#pick(listOf(line.state?.log)) ?? "none").slice(0, -1);
    if (!/^\{"term":\d+,"\w+":("[^"]*"|null)$/.test(entry)) return this.#calls;
    const commands = this.#calls.flatMap(({ asked }) =>
      listOf(asked).flatMap((it) => it?.command ?? []),
    );
    const command = JSON.stringify(this.#pick(["other", this.#pick(commands) ?? "other"]));
    const other = this.#pick([
      entry.replace(/(command|payload)":.*/, `$1":${command}`),
      entry.replace(/(command|payload)":.*/, `$1":${command}`),
      entry.replace(/:(\d+)/, (_, term) => `:${Number(term) + 1}`),
      entry.replace(/,.*/, ""),
    ]);
    const everywhere = (text: string) => text.replaceAll(entry, other);
    if (this.#random(4) > 0)
      return this.#rewrite(
        this.#pick([everywhere, (text) => text.replace(/"log":\[.*?\]/, everywhere)]),
      );
    // All servers agree on the wrong entry, so only clients can notice.
    this.at = this.#calls.length;
    return JSON.parse(everywhere(JSON.stringify(this.#calls)));
  }

  /** A command is skipped, repeated, moved or replaced. */
  #applied(): Calls {
    const applied = listOf(this.#choose((line) => listOf(line.applied).length > 0).applied);
    const position = this.#random(applied.length);
    const other = this.#pick(this.#calls.flatMap((line) => listOf(line.applied)));
    const wrong = typeof other === "object" ? { ...applied[position], command: "other" } : "other";
    return this.#replace({
      applied: this.#pick([
        [],
        applied.toSpliced(position, 1),
        applied.toSpliced(position, 0, ...applied.slice(position, position + 1)),
        applied.toReversed(),
        applied.toSpliced(position, 1, other ?? {}),
        applied.toSpliced(position, 1, wrong as Line),
      ]),
    });
  }

  /** An answer has another index or id, is a rejection, or comes at once. */
  #answer(): Calls {
    if (this.#random(3) === 0) {
      const { asked, answered, state } = this.#choose((line) => line.asked);
      const end = state?.lastLogIndex ?? (state?.snapshotIndex ?? 0) + listOf(state?.log).length;
      const early = this.#pick([
        { index: end },
        { index: state?.commitIndex ?? 0 },
        { index: 0 },
        { refused: true },
      ]);
      return this.#replace({
        answered: [...listOf(answered), { id: listOf(asked)[0]?.id, ...early }],
      });
    }
    const hasIndex = (answer: Line) => answer?.index > 0;
    const answered = listOf(this.#choose((line) => listOf(line.answered).some(hasIndex)).answered);
    const position = this.#random(answered.length);
    const { id, index = 0 } = answered[position] ?? {};
    const other = this.#pick(this.#calls.flatMap((line) => listOf(line.asked)))?.id;
    const answer = this.#pick([
      { id, index: this.#random(index) },
      { id, index: this.#random(index) },
      { id, index: index + 1 },
      { id, refused: true },
      { id: other, index },
    ]);
    return this.#replace({ answered: answered.toSpliced(position, 1, answer) });
  }

  /** An initial state differs, or a server has another command where a snapshot hides it. */
  #initial(): Calls {
    const line = this.#choose(({ initial }) => initial);
    if (!line.initial) return this.#field();
    const kind = this.#random(3);
    const differs = (text: string) => text.replaceAll('"old 1"', '"other"');
    if (kind === 2) this.#choose((call) => JSON.stringify(call).includes('"old 1"'));
    const calls =
      kind === 0 ? this.#replace({ state: this.#changed(line.state) }) : this.#rewrite(differs);
    this.at = this.#calls.length;
    return calls;
  }
}
