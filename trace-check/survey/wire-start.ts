/** Whether the messages of a trace show the first election of its cluster. */
import type { DecodedWireLine } from "../kernel/read/decode.ts";
import { toList } from "../kernel/read/json.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { HandlerHeader } from "../read/handlers/call.ts";
import { LATE_START } from "../read/late-start.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { QUESTIONS } from "../verdict/questions.ts";

/** A new cluster may begin with entries of this term, such as its first configuration. */
const BOOTSTRAP_TERM = 1;

type Header = HandlerHeader & { readonly startIndex?: number | null };

/** What the requests of the lowest term show. */
interface FirstTerm {
  readonly term: number;
  readonly place: FileLocation;
  readonly candidates: Set<string>;
  leader?: string;
  /** The latest earlier term of which a candidate has an entry. */
  claimedTerm: number;
}

/** The rules let all servers begin new. The first requests may show that they have run before. */
export class WireStart implements Unknown {
  readonly doubts: Doubted = ["start"];
  readonly #header: Header;
  #first: FirstTerm | undefined;

  constructor(header: Header) {
    this.#header = header;
  }

  take({ server, received, sent }: DecodedWireLine, place: FileLocation): void {
    for (const message of [...toList(received), ...toList(sent)]) {
      const { type, term, from = server, lastLogTerm = 0, preVote } = message;
      if (!type.endsWith("Request") || preVote === true) continue;
      if (this.#first === undefined || term < this.#first.term)
        this.#first = { term, place, candidates: new Set(), claimedTerm: 0 };

      const first = this.#first;
      if (term > first.term) continue;
      if (type === "AppendEntriesRequest") first.leader ??= from;
      if (type !== "RequestVoteRequest") continue;
      if (from === server) first.candidates.add(from);
      if (lastLogTerm < term) first.claimedTerm = Math.max(first.claimedTerm, lastLogTerm);
    }
  }

  /** Null unless the trace seems to begin late, and does not say so. */
  get question(): Question | null {
    const { voters, lateStart, startIndex = null } = this.#header;
    if (this.#first === undefined || lateStart || voters.length === 1) return null;

    const { term, place, candidates, leader, claimedTerm } = this.#first;
    const showsElection = leader === undefined ? candidates.size > 0 : candidates.has(leader);
    if (showsElection && (claimedTerm <= BOOTSTRAP_TERM || startIndex !== null)) return null;

    const sign = showsElection
      ? `a candidate has entries of term ${claimedTerm}`
      : "no line shows its election";
    const remedy = `${QUESTIONS.lateStart.next}. If it begins with one voter, write that in "voters"`;
    return new Question(place, {
      ...LATE_START,
      problem: `the trace begins in term ${term}, and ${sign}`,
      remedy,
    });
  }

  askAbout({ call }: Accusation): Question | null {
    // An initial state may explain the start of a call: see start.ts.
    return call === undefined ? this.question : null;
  }
}
