/** Folds the deeds of one server into rows, and chooses the rows that a report shows. */
import type { RecapRow } from "../../../../trace-check/index.ts";
import type { Deed } from "./deeds.ts";

/** Where a deed is in the trace. */
export type Place = Pick<RecapRow, "line" | "time">;

interface Row extends RecapRow {
  readonly kind: Deed["kind"] | "evidence" | "failedWrite";
  /** Orders the rows of one line. */
  readonly order: number;
}

/** So many rows stay in memory, and so many requests wait for their replies. */
const MAX_ROWS = 256;
const MAX_WAITING = 16;
const MAX_FAULTS_IN_ROW = 3;

/** The last row of each of these kinds is shown, however long ago it was. The first matters most. */
const RARE: readonly Row["kind"][] = [
  "restart",
  "failedWrite",
  "snapshot",
  "note",
  "fault",
  "stored",
];

/** A row has the text of its last deed. Rows are in the order of those. */
export class Rows {
  /** By their shapes, the latest last. */
  readonly #rows = new Map<string, Row>();
  readonly #evidence: Row[] = [];
  readonly #lastOfKind = new Map<Row["kind"], Row>();
  /** The error that has repeated most often. */
  #worst: Row | undefined;
  #waiting: (Deed & Place)[] = [];
  /** No usual row folds across a fault or a restart. Each of those begins a period. */
  #period = 0;
  #order = 0;
  #faults: readonly string[] = [];
  #faultsOrder = -1;

  add(deed: Deed, place: Place): void {
    const { kind, message } = deed;
    if (kind === "restart") this.#beginPeriod();
    if (message?.isSent === false && message.isRequest !== false) {
      this.#wait({ ...deed, ...place });
      return;
    }

    const request = message?.isSent && !message.isRequest ? this.#takeRequest(deed) : undefined;
    if (request === undefined) this.#fold(deed, place);
    else this.#fold(joinExchange(request, deed), place, request.line);
  }

  /** Faults with no row between them share one. */
  addFault(text: string, place: Place): void {
    this.#flush();
    const isJoined = this.#faultsOrder === this.#order && this.#faults.length < MAX_FAULTS_IN_ROW;
    if (!isJoined) this.#beginPeriod();
    this.#faults = isJoined ? [...this.#faults, text] : [text];
    this.#faultsOrder = ++this.#order;

    const key = `${this.#period}`;
    const first = this.#rows.get(key)?.first ?? place.line;
    const hasFailed = this.#faults.some((it) => it.startsWith("fail a write"));
    const row = { ...place, first, count: 1, text: `[chaos] ${this.#faults.join("; ")}` };
    if (this.#lastOfKind.get("fault") === this.#rows.get(key)) this.#lastOfKind.delete("fault");
    this.#keep(key, { ...row, kind: hasFailed ? "failedWrite" : "fault", order: this.#order });
  }

  /** Adds a line that the failure rests on. It is never folded. */
  addEvidence(text: string, place: Place): void {
    const row = { ...place, first: place.line, count: 1, text };
    this.#evidence.push({ ...row, kind: "evidence", order: ++this.#order });
  }

  /** Lets the next deeds begin new rows. */
  separate(): void {
    this.#period++;
  }

  /** The evidence, the rare deeds, and then the latest ones, in the order of the trace. */
  choose(count: number): readonly RecapRow[] {
    this.#flush();
    const latest = [...this.#rows.values()].sort(compareRows).reverse();
    const wanted = new Set([
      ...latest.slice(0, 2),
      this.#worst,
      ...this.#evidence.slice(-Math.ceil(count / 2)),
      ...RARE.map((kind) => this.#lastOfKind.get(kind)),
      ...this.#evidence.toReversed(),
      ...latest,
    ]);
    const rows = [...wanted].filter((row) => row !== undefined).slice(0, count);
    return rows.sort(compareRows).map(({ kind, order, ...row }) => row);
  }

  #beginPeriod(): void {
    this.#flush();
    this.#period++;
  }

  #wait(request: Deed & Place): void {
    // Without an id, a reply belongs to the last request of its peer.
    const { id, peer } = request.message ?? {};
    if (id === undefined) this.#flush(({ message }) => message?.peer === peer);
    if (this.#waiting.length === MAX_WAITING) this.#flush((_, at) => at === 0);
    this.#waiting.push(request);
  }

  #takeRequest({ message: reply }: Deed) {
    const at = this.#waiting.findLastIndex(
      ({ message }) =>
        message?.peer === reply?.peer && (reply?.id === undefined || message?.id === reply.id),
    );
    return at < 0 ? undefined : this.#waiting.splice(at, 1)[0];
  }

  /** Gives rows of their own to requests that have no reply yet. */
  #flush(isDue: (request: Deed, at: number) => boolean = () => true): void {
    const due = this.#waiting.filter(isDue);
    this.#waiting = this.#waiting.filter((it) => !due.includes(it));
    for (const request of due) this.#fold(request, request);
  }

  #fold({ kind, text, shape }: Deed, { line, time }: Place, start = line): void {
    // One error is one row, whatever the faults were meanwhile.
    const key = `${kind === "error" ? "" : this.#period} ${shape}`;
    const old = this.#rows.get(key);
    const [first, count] = [Math.min(old?.first ?? start, start), (old?.count ?? 0) + 1];
    const last = old && old.line > line ? old : { line, time, text };
    const row = { ...last, first, count, kind, order: ++this.#order };
    const worst = this.#worst;
    if (kind === "error" && (old === worst || count >= (worst?.count ?? 0))) this.#worst = row;
    this.#keep(key, row);
  }

  #keep(key: string, row: Row): void {
    this.#rows.delete(key);
    this.#rows.set(key, row);
    this.#lastOfKind.set(row.kind, row);
    if (this.#rows.size <= MAX_ROWS) return;
    const [oldest = key] = this.#rows.keys().filter((it) => this.#rows.get(it) !== this.#worst);
    this.#rows.delete(oldest);
  }
}

function compareRows(one: Row, other: Row): number {
  return one.line - other.line || one.order - other.order;
}

function joinExchange(request: Deed, reply: Deed): Deed {
  return {
    kind: reply.kind === "usual" ? request.kind : reply.kind,
    text: `${request.text}, sent ${reply.message?.words}`,
    shape: `${request.shape} ${reply.shape}`,
  };
}
