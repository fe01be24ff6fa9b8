import { describe, expect, test } from "vitest";
import { type Option, optionsOf } from "../../../src/teach/explorer/model/choices.ts";
import {
  type Asked,
  explainAction,
  explainProperty,
  falseGuard,
} from "../../../src/teach/explorer/model/explain.ts";
import { firstFrame, nextFrame } from "../../../src/teach/explorer/model/frame.ts";
import {
  nextRandom,
  randomFrom,
  stepAtRandom,
} from "../../../src/teach/explorer/model/random-steps.ts";
import { definitionsOf } from "../../../src/teach/explorer/model/sources.ts";
import { SpecSide } from "../../../src/teach/explorer/model/spec-side.ts";
import { viewOf } from "../../../src/teach/explorer/model/view.ts";
import { indexOf, replaced } from "../../../src/tla/engine/functions.ts";
import { text } from "../../../src/tla/engine/generated/explained-raft.ts";
import { EMPTY_SET, equal, union } from "../../../src/tla/engine/runtime.ts";
import type { State } from "../../../src/tla/engine/spec.ts";
import { FunctionValue, type Value } from "../../../src/tla/engine/values.ts";
import type { TraceMessage } from "../../../src/trace/format.ts";
import { ACTION, ACTIONS, MODULE, RULES } from "../../../src/trace/protocol/index.ts";
import { readSources } from "../../../tools/build/page.ts";
import { REDUNDANT_RULES } from "../../spec/rule-names.ts";

const definitions = definitionsOf(readSources().spec);
const servers = ["s1", "s2", "s3"];
const spec = new SpecSide(servers);

function asked(now: State, after: State | null, forgotten: string | null = null): Asked {
  return { spec, definitions, forgotten, now, after };
}

let random = randomFrom(1);

function anyOf<T>(list: readonly T[]): T {
  random = nextRandom(random);
  return list[random % list.length] as T;
}

interface Moment {
  readonly now: State;
  readonly after: State;
  readonly options: readonly Option[];
  readonly option: Option;
}

/** An execution in which every action is taken: steps at random, and now and then the rarest. */
function execution(steps: number, handsOver = false): readonly Moment[] {
  let frame = firstFrame(servers, spec);
  const taken = new Map<string, number>();
  const count = ({ choice }: Option): number => taken.get(choice.action) ?? 0;
  return Array.from({ length: steps }, () => {
    const options = optionsOf(frame, spec);
    const view = viewOf(frame.state, servers, spec.names);
    random = nextRandom(random);
    const likely = stepAtRandom(options, frame, view, random);
    // Leaders that step down often make little progress.
    const isKept = ({ choice }: Option): boolean =>
      handsOver || ACTION[choice.action].module !== "RaftLeadership";
    const possible = options.filter((each) => each.isAllowed && isKept(each));
    const option = anyOf([possible.toSorted((a, b) => count(a) - count(b))[0], likely, likely]);
    if (option == null) throw new Error("nothing is possible");
    taken.set(option.choice.action, count(option) + 1);
    const next = nextFrame(frame, { kind: "step", choice: option.choice }, spec);
    if (typeof next === "string") throw new Error(next);
    const moment = { now: frame.state, after: next.state, options, option };
    frame = next;
    return moment;
  });
}

const moments = [execution(100), execution(100), execution(50, true)].flat();

/** A state that may be unreachable. Each variable of each server comes from a random moment. */
function mixedState(): State {
  const mixed = Object.entries(anyOf(moments).now).map(([variable, value]) => {
    const isOfServers = value instanceof FunctionValue && value.domain.kind === "record";
    if (!isOfServers || anyOf([true, false])) return [variable, value];
    const ofServers = servers.reduce((all, server) => {
      const other = anyOf(moments).now[variable] as FunctionValue;
      const index = indexOf(all, spec.names.server(server));
      return replaced(all, index, other.values[index] as Value) as FunctionValue;
    }, value);
    return [variable, ofServers];
  });
  return Object.fromEntries(mixed);
}

interface Situation extends Pick<Option, "event" | "message"> {
  readonly now: State;
  /** The spec's next state. */
  readonly after: State | null;
}

/** The compiled spec's state after an event, with all messages that were sent. */
function taken({ now, event, message }: Omit<Situation, "after">, rule: string | null) {
  const after = spec.step(now, event, message, rule);
  if (after === null) return null;
  return { ...after, messages: union(now.messages ?? EMPTY_SET, after.sent ?? EMPTY_SET) };
}

/** An event of an action in some state, with some message of the type that it takes. */
function anySituation(action: string): Situation {
  const same = moments.filter(({ option }) => option.choice.action === action);
  const { event } = anyOf(same).option;
  const state = withRole(mixedState(), event.server);
  const received = anyOf(same).option.message;
  const message = received === null ? null : alteredMessage(received, event.server, state);
  const { now } = spec.withMessages(state, state, message, []);
  const situation = { now, event, message };
  return { ...situation, after: taken(situation, null) };
}

function withRole(state: State, server: string): State {
  const roles = state.role as FunctionValue;
  const role = anyOf(["Follower", "Candidate", "Leader"]);
  return { ...state, role: replaced(roles, indexOf(roles, spec.names.server(server)), role) };
}

/** The message with another receiver, and usually with that receiver's term. */
function alteredMessage(message: TraceMessage, to: string, state: State): TraceMessage {
  const { currentTerm } = viewOf(state, servers, spec.names).servers.get(to) ?? { currentTerm: 0 };
  const term = anyOf([currentTerm, currentTerm, message.term]);
  const altered = { ...message, to, term, from: anyOf(servers.filter((server) => server !== to)) };
  return "leaderCommit" in altered ? { ...altered, leaderCommit: anyOf([0, 2, 4]) } : altered;
}

function isSame(a: State | null, b: State | null): boolean {
  if (a === null || b === null) return a === b;
  return Object.entries(a).every(([variable, value]) => {
    const other = b[variable];
    return value === other || (value !== undefined && other !== undefined && equal(value, other));
  });
}

/** The clusters of these tests never change their members. */
const isOfMembers = (name: string): boolean =>
  [...MODULE.RaftMembership.actions, ...MODULE.RaftMembership.rules].some((each) => each === name);
const SHOWN = ACTIONS.filter((name) => !isOfMembers(name));

describe("the page's explanation agrees with the compiled spec", () => {
  test("for every action, when it is taken and when it is not enabled", () => {
    const actions = new Set(moments.map(({ option }) => option.choice.action));
    expect([...actions].sort()).toEqual([...SHOWN].sort());
    for (const { now, after, options, option } of moments) {
      const explained = explainAction(asked(now, after), option.event, option.message);
      expect(explained?.truth, option.choice.action).toBe(true);
      for (const { event, message, isAllowed } of options) {
        const guard = falseGuard(asked(now, null), event, message);
        expect(guard === null, `${event.action} ${guard?.text}`).toBe(isAllowed);
      }
    }
  });

  // In a trace, nextIndex is what was logged: there the rule for it cannot be forgotten.
  test.each(RULES.filter((name) => name !== "NextIndexChoices" && !isOfMembers(name)))(
    "for an action that %s decides, with the rule and with it forgotten",
    (rule) => {
      const actions = ACTIONS.filter((action) => ACTION[action].rules.includes(rule));
      for (let tried = 0; tried < 10_000; tried++) {
        const situation = anySituation(anyOf(actions));
        const { now, event, message, after } = situation;
        const without = taken(situation, rule);
        if (isSame(without, after)) continue;
        const truths = [rule, null].map((forgotten) =>
          [without, after].map(
            (state) => explainAction(asked(now, state, forgotten), event, message)?.truth === true,
          ),
        );
        expect(truths).toEqual([
          [without !== null, false],
          [false, after !== null],
        ]);
        return;
      }
      // These situations have two leaders of a term, but not what every other redundant rule forbids.
      const excused = REDUNDANT_RULES.filter((name) => name !== "MayBeOverwritten");
      expect(excused, "the rule decided nothing").toContain(rule);
    },
  );

  test("for an unconfirmed read: the missing majority is the false guard", () => {
    const found = moments.flatMap(({ now, options }) =>
      options
        .filter(({ event, isAllowed }) => event.action === "AnswerRead" && !isAllowed)
        .map(({ event, message }) => falseGuard(asked(now, null), event, message)),
    );
    expect(found).toContainEqual({
      text: "IsMajority(ConfirmersOf(s, read))",
      note: "1 of 3: no majority",
    });
    expect(found.map((guard) => guard?.text)).not.toContain("read \\in reads[s]");
  });

  test("for every property, where it holds and where it does not", () => {
    const names = Object.keys(text.properties);
    const falseOn = (now: State, after: State) =>
      names.filter((name) => explainProperty(asked(now, after), name).truth !== true);
    for (const { now, after } of moments) expect(falseOn(now, after)).toEqual([]);
    const broken = new Set<string>();
    for (let tried = 0; tried < 1000; tried++) {
      const [now, after] = [anyOf(moments).now, mixedState()];
      const found = spec.broken(now, after, "s1");
      // Where types are wrong, others may have no value.
      if (found.includes("TypeOK") || found.includes("CommitIndexWithinLog")) continue;
      expect(falseOn(now, after)).toEqual(names.filter((name) => found.includes(name)));
      for (const name of found) broken.add(name);
    }
    expect(broken.size).toBeGreaterThan(15);
  });
});
