/**
 * Decodes a usual line from its bytes, straight into the spec's record. It accepts a line only if
 * `checkEvent` would, and gives what `decodeEvent` would. It reports no error: the caller parses
 * any line that it leaves. test/trace-check/scanner.costly.test.ts compares the two ways.
 */
import { EMPTY_TUPLE, record, tuple } from "../../../src/tla/engine/runtime.ts";
import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";
import { MAX_LINE_BYTES } from "../../../src/trace/format.ts";
import type { TraceForm } from "../../../src/trace/trace-form.ts";
import {
  APPLIED,
  AT,
  addPeerParameters,
  blankEvent,
  type DecodedEvent,
} from "../steps/event-records.ts";
import type { Names } from "../steps/names.ts";
import type { MessageKey, Receipts } from "../steps/receipts.ts";
import {
  ACTION_WORDS,
  type ActionSyntax,
  BYTE,
  bitsOf,
  type FormSyntax,
  MESSAGE_WORDS,
  TEXT,
  VARIABLE_WORDS,
  type VariableSyntax,
} from "./grammar.ts";
import { type ScannedServer, ValueScanner } from "./value-scanner.ts";

const RECOVERED = bitsOf(["currentTerm", "votedFor", "log"]);

export class LineScanner extends ValueScanner {
  readonly #form: TraceForm;
  readonly #receipts: Receipts;
  /** The variables that the header lists. */
  readonly #logged: number;

  /** @param form advances with each accepted line, as in `checkEvent` */
  constructor(names: Names, form: TraceForm, receipts: Receipts) {
    super(names, form);
    this.#form = form;
    this.#receipts = receipts;
    this.#logged = bitsOf(form.variables);
  }

  /** Decodes the line that begins at `start`, and moves past its newline. Null if it is unusual. */
  event(start: number): DecodedEvent | null {
    this.moveTo(start);
    this.count = 3;
    this.expect(TEXT.server);
    const own = this.server();
    this.expect(TEXT.seq);
    const seq = this.integer(1);
    this.expect(TEXT.action);
    const syntax = this.word(ACTION_WORDS);
    if (this.hasFailed || own === undefined || syntax === undefined) return null;
    const { onlyServer, membersChange } = this.#form;
    if (seq !== own.progress.seq + 1 || (onlyServer !== null && own.name !== onlyServer))
      return null;
    if (syntax.changesMembers && !membersChange) return null;

    const { action, toPeer } = syntax;
    const event = blankEvent(own.name, own.inSpec, seq, action);
    this.#parameters(syntax, own, event);
    if (action === "Apply" && this.skip(TEXT.applied)) event.fields[AT.applied] = this.#applied();
    if (action !== "Restart" && this.skip(TEXT.sent)) this.#sent(own, event, toPeer);
    else this.require(toPeer === null);
    const changed = this.skip(TEXT.changed) ? this.#changes(own, event.fields) : 0;
    if (action === "Restart") this.require((RECOVERED & this.#logged & ~changed) === 0);
    this.expectByte(BYTE.closeObject);
    this.skipByte(BYTE.return);
    this.expectByte(BYTE.newline);
    if (this.hasFailed || this.at - start > MAX_LINE_BYTES) return null;
    if (event.fields[AT.log] !== EMPTY_TUPLE && !this.#takeLogChange(own, event)) return null;
    if (toPeer !== null) addPeerParameters(event);
    own.progress.seq = seq;
    return event;
  }

  /**
   * The id of a message, with its quotes. Undefined unless another server than `own` has sent it.
   */
  receivedId(own?: ScannedServer): MessageKey | undefined {
    this.expectByte(BYTE.quote);
    const sender = this.server();
    this.expectByte(BYTE.colon);
    const seq = this.integer(1);
    this.expectByte(BYTE.colon);
    const number = this.integer(1);
    this.expectByte(BYTE.quote);
    this.require(sender !== own);
    if (this.hasFailed || sender === undefined) return undefined;
    return this.#receipts.keyOfParts(sender.name, seq, number);
  }

  #parameters({ parameters }: ActionSyntax, own: ScannedServer, event: DecodedEvent): void {
    for (let number = 0; number < parameters.length; number++) {
      const { key, kind, position } = parameters[number] as (typeof parameters)[number];
      this.expect(key);
      if (kind === "id") {
        this.count++;
        event.received = this.receivedId(own);
      } else if (kind === "command") event.fields[position] = this.command();
      else if (kind === "configuration") event.fields[position] = tuple([this.configuration()]);
      else event.fields[position] = this.value(kind);
    }
  }

  #applied(): Value {
    const commands: Value[] = [];
    do commands.push(record(APPLIED, [this.commandOrNull()]));
    while (this.hasMore(BYTE.closeList));
    return tuple([tuple(commands)]);
  }

  /** @param toPeer if it is not null, the event must send exactly one message, of this type */
  #sent(own: ScannedServer, event: DecodedEvent, toPeer: string | null): void {
    const { seq } = event;
    const sent: Value[] = [];
    const keys: MessageKey[] = [];
    do {
      const number = sent.length + 1;
      this.expect(TEXT.id);
      this.require(this.server() === own);
      this.expectByte(BYTE.colon);
      this.require(this.integer(1) === seq);
      this.expectByte(BYTE.colon);
      this.require(this.integer(1) === number);
      this.expect(TEXT.type);
      const syntax = this.word(MESSAGE_WORDS);
      if (this.hasFailed || syntax === undefined) return;
      this.count += 2;
      sent.push(this.#message(syntax.forms, own));
      keys.push(this.#receipts.keyOfParts(own.name, seq, number));
      this.require(toPeer === null || (number === 1 && syntax.type === toPeer));
    } while (this.hasMore(BYTE.closeList));
    event.sent = sent;
    event.keys = keys;
  }

  /** The rest of a message, after its type. It must have one of these forms. */
  #message(forms: readonly FormSyntax[], own: ScannedServer): Value {
    const { at, count } = this;
    for (let number = 0; number < forms.length; number++) {
      const { blank, fields, shape } = forms[number] as FormSyntax;
      const values = blank.slice();
      this.moveTo(at);
      this.count = count;
      for (let field = 0; field < fields.length && !this.hasFailed; field++) {
        const { key, domain, position, isSender } = fields[field] as (typeof fields)[number];
        this.expect(key);
        const value = this.value(domain);
        if (domain === "server") this.require((value === own.inSpec) === isSender);
        values[position] = value;
      }
      this.expectByte(BYTE.closeObject);
      if (!this.hasFailed) return record(shape, values);
    }
    this.hasFailed = true;
    return EMPTY_TUPLE;
  }

  /** Reads the variables in any order, and returns their set. */
  #changes(own: ScannedServer, fields: Value[]): number {
    let changed = 0;
    do {
      this.expectByte(BYTE.quote);
      const variable = this.word(VARIABLE_WORDS);
      if (variable === undefined) break;
      // The header must list it, and it must not come twice.
      this.require((variable.bit & this.#logged & ~changed) !== 0);
      changed |= variable.bit;
      fields[variable.position] = this.#change(variable, own);
    } while (this.hasMore(BYTE.closeObject));
    return changed;
  }

  #change({ domain, isByPeer }: VariableSyntax, own: ScannedServer): Value {
    if (isByPeer) return tuple([this.indexes(domain, own)]);
    if (domain !== "entries") return tuple([this.value(domain)]);
    this.expectByte(BYTE.openList);
    const from = this.value("positive");
    this.expectByte(BYTE.comma);
    const entries = this.entries();
    this.expectByte(BYTE.closeList);
    return tuple([from, entries]);
  }

  /**
   * Notes the new length of the log. False if the change leaves a hole, or a Restart lacks a part.
   */
  #takeLogChange({ progress }: ScannedServer, { action, fields }: DecodedEvent): boolean {
    const change = (fields[AT.log] as FunctionValue).values;
    const snapshot = fields[AT.snapshotIndex] as FunctionValue;
    const from = change[0] as number;
    const isWhole = from === (snapshot === EMPTY_TUPLE ? 1 : (snapshot.values[0] as number) + 1);
    if (!isWhole && (action === "Restart" || from > progress.lastIndex + 1)) return false;
    progress.lastIndex = from - 1 + (change[1] as FunctionValue).domain.size;
    return true;
  }
}
