/**
 * Checks the claims in the texts of lessons against the state at their step. Claims use a few fixed
 * phrases.
 */

import { type Option, optionOf, optionsOf } from "../../../src/teach/explorer/model/choices.ts";
import { falseGuard } from "../../../src/teach/explorer/model/explain.ts";
import type { Frame } from "../../../src/teach/explorer/model/frame.ts";
import { moveOf } from "../../../src/teach/explorer/model/script.ts";
import { goTo, type Session } from "../../../src/teach/explorer/model/session.ts";
import { definitionsOf } from "../../../src/teach/explorer/model/sources.ts";
import { storeAfter } from "../../../src/teach/explorer/model/store-state.ts";
import { type ClusterView, viewOf } from "../../../src/teach/explorer/model/view.ts";
import { spaced } from "../../../src/teach/explorer/page/words.ts";
import { text as spec } from "../../../src/tla/engine/generated/explained-raft.ts";
import { readSources } from "../../../tools/build/page.ts";

export const definitions = definitionsOf(readSources().spec);

/** What a reader sees at a step of a lesson. */
export interface Moment {
  readonly frame: Frame;
  readonly view: ClusterView;
  readonly violated: readonly string[];
  /** The steps that cannot be taken, each with the formula that is false. */
  readonly impossible: readonly {
    readonly server: string;
    readonly action: string;
    readonly guard: string;
    /** Whether this rule is the false formula, or the step would be possible without the rule. */
    readonly isForbiddenBy: (rule: string) => boolean;
  }[];
  /** The names in the panel of the step. */
  readonly visibleText: string;
}

/** @param notEnabled the step that the panel shows in place of the one that was taken */
export function momentAt(session: Session, position: number, notEnabled?: string): Moment {
  const { path, spec: side } = session;
  const frame = path.at(position);
  const forgotten = frame.forgotten?.rule ?? null;
  const view = viewOf(frame.state, side.servers, side.names);
  const option = notEnabled === undefined ? null : disabledOption(session, position, notEnabled);
  const options = [...optionsOf(frame, side), ...(option === null ? [] : [option])];
  const asked = { spec: side, definitions, forgotten, now: frame.state, after: null };
  const impossible = options
    .filter(({ isAllowed }) => !isAllowed)
    .map(({ choice: { server, action }, event, message }) => {
      const guard = falseGuard(asked, event, message)?.text ?? "";
      const isForbiddenBy = (rule: string): boolean =>
        guard.startsWith(`${rule}(`) ||
        (option?.event === event && side.step(frame.state, event, message, rule) !== null);
      return { server, action, guard, isForbiddenBy };
    });
  const taken = frame.move?.kind === "step" ? frame.move.choice.action : "";
  const action = option?.choice.action ?? taken;
  const visibleText = [
    action,
    definitions.get(action)?.text,
    ...(option === null
      ? (frame.step?.calls ?? []).map(({ rule }) => rule)
      : [definitions.get(impossible.at(-1)?.guard.split("(")[0] ?? "")?.text]),
    forgotten,
  ];
  return {
    frame,
    view,
    violated: [...path.violatedAt(position).keys()],
    impossible,
    visibleText: visibleText.join(" "),
  };
}

function disabledOption(session: Session, position: number, words: string): Option {
  const { path, spec } = session;
  const move = moveOf(goTo(session, position), words);
  if (move.kind !== "step") throw new Error(`${words} is not a step`);
  const { state } = path.at(position);
  return optionOf(path.at(position), spec, viewOf(state, spec.servers, spec.names), move.choice);
}

const serversIn = (words: string): readonly string[] => words.match(/s\d/g) ?? [];

/** A phrase, and a function that checks it. */
type Claim = readonly [phrase: RegExp, isTrue: (moment: Moment, ...groups: string[]) => boolean];

const SERVERS = "(s\\d(?:(?:, | and )s\\d)*)";

export const CLAIMS: readonly Claim[] = [
  [
    /(s\d) (?:still )?leads term (\d+)/g,
    ({ view }, id = "", term) => isInTerm(view, id, "Leader", term),
  ],
  [
    /(s\d) is a (follower|candidate) in term (\d+)/g,
    ({ view }, id = "", role = "", term) =>
      isInTerm(view, id, role === "candidate" ? "Candidate" : "Follower", term),
  ],
  [
    new RegExp(`${SERVERS} (?:has|have) voted for (s\\d|itself)`, "g"),
    ({ view }, ids = "", other = "") =>
      serversIn(ids).every(
        (id) => view.servers.get(id)?.votedFor === (other === "itself" ? id : other),
      ),
  ],
  [/(s\d) is down/g, ({ frame }, id = "") => frame.network.down.has(id)],
  [
    /(s\d) is cut off/g,
    ({ frame }, id = "") => frame.network.groups?.some((group) => group.join() === id) ?? false,
  ],
  [/[Tt]he network works again/g, ({ frame }) => frame.network.groups === null],
  [/log of (s\d) is empty/g, ({ view }, id = "") => view.servers.get(id)?.log.length === 0],
  [
    new RegExp(`“([^”]+)” is on ${SERVERS}`, "g"),
    ({ view }, command, ids = "") => {
      const holders = [...view.servers].filter(([, { log }]) =>
        log.some((entry) => entry.command === command),
      );
      return holders.map(([id]) => id).join() === serversIn(ids).join();
    },
  ],
  [
    /commit index of (s\d) is (\d+)/g,
    ({ view }, id = "", index) => view.servers.get(id)?.commitIndex === Number(index),
  ],
  [
    /(matchIndex|nextIndex) of (s\d) for (s\d) is (\d+)/g,
    ({ view }, name, id = "", peer = "", index) =>
      view.servers.get(id)?.[name as "matchIndex"][peer] === Number(index),
  ],
  [
    /[Oo]n (s\d), (\w+ is \d+(?: and \w+ is \d+)*)/g,
    ({ view }, id = "", pairs = "") => {
      const { log = [], lastApplied } = view.servers.get(id) ?? {};
      const store = storeAfter(log.slice(0, lastApplied));
      return pairs.split(" and ").every((pair) => {
        const [key = "", value] = pair.split(" is ");
        return store?.get(key) === value;
      });
    },
  ],
  [
    /([A-Z]\w+) is (true|false)/g,
    ({ frame, impossible }, rule = "", truth) => {
      const answer = frame.step?.calls?.findLast((call) => call.rule === rule)?.answer;
      const isInTheWay = impossible.some(({ isForbiddenBy }) => isForbiddenBy(rule));
      return String(answer ?? (isInTheWay ? false : undefined)) === truth;
    },
  ],
  [
    new RegExp(`([A-Z]\\w+) is impossible for ${SERVERS}`, "g"),
    ({ impossible }, action, ids = "") =>
      serversIn(ids).every((id) =>
        impossible.some((each) => each.action === action && each.server === id),
      ),
  ],
  [
    /(\d) of (\d)[\w ]*?[:,]? (?:is |are )?(a|no|not a) majority/g,
    (_moment, some, all, article) => 2 * Number(some) > Number(all) === (article === "a"),
  ],
  [/Every property holds/g, ({ violated }) => violated.length === 0],
];

function isInTerm(view: ClusterView, id: string, role: string, term: string | undefined): boolean {
  const server = view.servers.get(id);
  return server?.role === role && server.currentTerm === Number(term);
}

/** The rules, actions and messages that a text names. */
export function namesIn(text: string): ReadonlySet<string> {
  return new Set(text.match(/\b[A-Z][a-z]+(?:[A-Z][a-z]*)+\b/g));
}

/** The claims of a text, each with its truth. */
export function claimsIn(text: string, moment: Moment): ReadonlyMap<string, boolean> {
  const found = new Map<string, boolean>();
  for (const [phrase, isTrue] of CLAIMS) {
    for (const [claim, ...groups] of text.matchAll(phrase))
      found.set(claim, isTrue(moment, ...groups));
  }
  for (const property of Object.keys(spec.properties)) {
    const isViolated = moment.violated.includes(property);
    for (const [claim, verb] of text.matchAll(
      new RegExp(`${spaced(property)} (is violated|(?:still )?holds)`, "g"),
    )) {
      found.set(claim, isViolated === (verb === "is violated"));
    }
  }
  // A rule or an action that the text names must be visible on the page.
  for (const name of namesIn(text)) found.set(name, moment.visibleText.includes(name));
  return found;
}
