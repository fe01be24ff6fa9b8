/**
 * Checks what the clients of a chaos test have seen, by spec/checker/ServiceHistory.tla. The state machine is
 * the list of its commands, and each command is unique. So each state shows their order, and no
 * search is needed. A command may run twice, because the network may repeat a forwarded one.
 */
import { counted } from "../../../src/support/counted.ts";
import { FormatError } from "../../../src/trace/error.ts";
import type { At, ObservedEvent, WireEvent } from "../../read/wire/format.ts";
import type { ChangeKind, Observation, RequestKind } from "../../read/wire/observed.ts";
import type { Findings } from "./findings.ts";
import type { ServiceRuleName } from "./service-rules.ts";

/** A broken rule of the protocol may be the cause, so these findings come after all of those. */
const LAST_TERM = Number.MAX_SAFE_INTEGER;
const MAX_CAUSES = 1000;

interface Request {
  readonly id: string;
  readonly kind: RequestKind | ChangeKind;
  /** Those that have got it before its answer. No line says which of them has answered. */
  readonly servers: Set<string>;
  readonly asked: At;
  answered?: At;
  refused?: At;
  /** The number of commands in its state. */
  length?: number;
}

type Failure = Extract<Observation, { is: "failure" }>;

/** An answered request. */
type Answered = Request & { readonly answered: At };

function nameServer({ servers }: Request): string {
  return [...servers].join(" or ");
}

/** One history: the lines of one file, which are in the order of time. */
class History {
  readonly #findings: Findings;
  readonly #requests = new Map<string, Request>();
  /** Each request when it is asked, and again when it is answered. */
  readonly #events: { readonly request: Request; readonly isAnswer: boolean }[] = [];
  /** The longest state so far. Each command has the first answer that showed it. */
  readonly #order: { readonly command: string; readonly shownBy: Answered }[] = [];

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  ask(id: string, kind: Request["kind"], { at, server }: ObservedEvent): void {
    if (this.#requests.has(id))
      throw new FormatError("chaos", `${id} is asked twice`, "Give each request an id of its own");
    const request = { id, kind, servers: new Set([server]), asked: at };
    this.#requests.set(id, request);
    this.#events.push({ request, isAnswer: false });
  }

  retry(id: string, server: string): void {
    const request = this.#requests.get(id);
    if (request?.answered === undefined) request?.servers.add(server);
  }

  reject(id: string, at: At): void {
    this.#find(id).refused ??= at;
  }

  /** Only the first answer to a request counts. */
  answer(id: string, state: readonly string[] | undefined, at: At): void {
    const request = this.#find(id);
    if ((request.kind === "propose") !== (state === undefined))
      throw new FormatError(
        "chaos",
        `the answer does not fit ${id}`,
        "Give a state to each read and inspection, and to no proposal",
      );
    if (request.answered !== undefined) return;

    const answered = Object.assign(request, { answered: at }, state && { length: state.length });
    this.#events.push({ request, isAnswer: true });
    if (state !== undefined) this.#compare(answered, state);
  }

  /** Applies the rules that need the whole order. */
  end(): void {
    const places = new Map<string, number>();
    for (const [place, { command }] of this.#order.entries())
      if (!places.has(command)) places.set(command, place);
    const reachOf = ({ id, length }: Request) => length ?? (places.get(id) ?? Infinity) + 1;

    // Of the answers before a request, only the one that reaches furthest can contradict it.
    const further = (one: Answered | undefined, other: Answered) =>
      one === undefined || reachOf(other) > reachOf(one) ? other : one;
    let [write, seen]: (Answered | undefined)[] = [];
    for (const { request, isAnswer } of this.#events) {
      // An inspection is no request of a client. It may show a follower that is ahead of its leader.
      if (isAnswer && request.kind !== "inspect") seen = further(seen, request as Answered);
      if (isAnswer && request.kind === "propose") write = further(write, request as Answered);
      if (isAnswer) continue;

      const shownBy = this.#order[places.get(request.id) ?? Infinity]?.shownBy;
      if (shownBy && write && reachOf(write) > reachOf(request))
        this.#loseAnswer(write, request, shownBy);
      if (request.kind === "read" && seen && reachOf(seen) > (request.length ?? Infinity))
        this.#missAnswer(request as Answered, seen);
      this.#checkRejection(request, shownBy);
    }
  }

  #compare(view: Answered, state: readonly string[]): void {
    for (const [place, command] of state.entries()) {
      const known = this.#order[place];
      if (known?.command === command) continue;
      if (known === undefined && this.#requests.get(command)?.kind === "propose") {
        this.#order.push({ command, shownBy: view });
        continue;
      }

      const shows = `${nameServer(view)} shows ${JSON.stringify(command)} as command ${place + 1}`;
      const fault = known
        ? `and ${nameServer(known.shownBy)} has shown ${JSON.stringify(known.command)} there`
        : "which nobody has proposed";
      const evidence = known ? [known.shownBy.answered] : [];
      this.#add("OneHistory", view.answered, evidence, `${shows}, ${fault}`);
      return;
    }
  }

  #loseAnswer(write: Answered, later: Request, shownBy: Answered): void {
    const text = `${nameServer(write)} acknowledged ${write.id}. ${later.id} was proposed after that, and ${nameServer(shownBy)} shows it without ${write.id} before it`;
    const evidence = [write.asked, later.asked, shownBy.answered];
    const subject = write.servers.size > 1 ? nameServer(write) : undefined;
    this.#add("KeepsAnswer", write.answered, evidence, text, subject);
  }

  #missAnswer(read: Answered, earlier: Answered): void {
    const shows = `${nameServer(read)} answers the read ${read.id} with ${counted(read.length ?? 0, "command")}`;
    const lack =
      earlier.length === undefined
        ? `That lacks ${earlier.id}, which ${nameServer(earlier)} had acknowledged before the read began`
        : `${nameServer(earlier)} had shown ${earlier.length} before the read began`;
    this.#add("ReadIsFresh", read.answered, [earlier.answered, read.asked], `${shows}. ${lack}`);
  }

  #checkRejection(request: Request, shownBy: Answered | undefined): void {
    const { id, asked, refused, answered } = request;
    const ran = shownBy?.answered ?? answered;
    if (refused === undefined || ran === undefined) return;
    this.#add(
      "RefusedNeverRuns",
      refused,
      [asked, ran],
      `${nameServer(request)} rejected ${id}, and yet it has run`,
    );
  }

  #add(
    rule: ServiceRuleName,
    at: At,
    evidence: readonly At[],
    text: string,
    subject?: string,
  ): void {
    this.#findings.add({ rule, term: LAST_TERM, at, evidence, text, subject });
  }

  #find(id: string): Request {
    const request = this.#requests.get(id);
    if (request !== undefined) return request;
    throw new FormatError(
      "chaos",
      `no earlier line of this file asks for ${id}`,
      "Log each request before its answer",
    );
  }
}

/** Takes the lines `chaos` of one trace. */
export class Service {
  readonly #findings: Findings;
  readonly #histories = new Map<string, History>();
  /** By server: the last message that it has received, and the last that it has sent. */
  readonly #lastMessages = new Map<string, { received?: At; sent?: At }>();
  #failures = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** A stall is shown with its server's last exchange. */
  noteMessage({ kind, server, at }: WireEvent): void {
    if (kind !== "sent" && kind !== "received") return;
    const last = this.#lastMessages.get(server);
    if (last === undefined) this.#lastMessages.set(server, { [kind]: at });
    else last[kind] = at;
  }

  /** @throws FormatError */
  take(event: ObservedEvent): void {
    const { observation: it, file, at } = event;
    const history = this.#histories.getOrInsertComputed(file, () => new History(this.#findings));
    if (it.is === "request") history.ask(it.id, it.kind, event);
    else if (it.is === "answer") history.answer(it.id, it.state, at);
    else if (it.is === "retry") history.retry(it.id, event.server);
    else if (it.is === "rejection") history.reject(it.id, at);
    else if (it.is === "change") history.ask(it.id, it.kind, event);
    else if (it.is === "failure") this.#fail(it, event);
  }

  /** Whether a chaos test has written a cause of its own. It needs no message. */
  get hasFailure(): boolean {
    return this.#failures > 0;
  }

  #fail({ name, text, cause, subject }: Failure, { server, at }: ObservedEvent): void {
    const evidence = Object.values(this.#lastMessages.get(server) ?? {});
    // The findings keep one of each rule in each term, and an expected error must hide no other.
    const term = cause === undefined ? LAST_TERM : LAST_TERM - MAX_CAUSES + this.#failures;
    this.#failures++;
    this.#findings.add({
      rule: name,
      term,
      at,
      evidence,
      text,
      cause,
      subject,
      isConsequence: true,
    });
  }

  end(): void {
    for (const history of this.#histories.values()) history.end();
  }
}
