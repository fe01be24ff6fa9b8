/** The same run, written down in other ways. */
import type { Line, Random } from "../damage/correct-runs.ts";

const isClientLine = ({ asked, answered }: Line) => Boolean(asked?.length || answered?.length);

/** Adds lines that only repeat the state of their server or a part of it, in a few bursts. */
export function withIdleLines(lines: readonly Line[], count: number, random: Random): Line[] {
  const bursts = new Map<number, number>();
  for (let left = count; left > 0;) {
    const size = 1 + random(left);
    bursts.set(1 + random(lines.length - 1), size);
    left -= size;
  }
  return lines.flatMap((line, position) => {
    const { server, state } = line;
    const idle = {
      server,
      state: state && [state, {}, { currentTerm: state.currentTerm }][position % 3],
    };
    return [line, ...Array.from({ length: bursts.get(position) ?? 0 }, () => idle)];
  });
}

/**
 * Another order of one file. It keeps the order of each server's lines. A receipt stays behind every
 * earlier line that sends from its sender to its server. One file is the order of time, so requests,
 * answers and the new entries of leaders keep their order too.
 */
export function reordered([header = {}, ...calls]: readonly Line[], random: Random): Line[] {
  const last = new Map<string, number>();
  const logs = new Map<string, string>();
  const needs = calls.map((call, position) => {
    const { server, received, sent = [], state } = call;
    const log = JSON.stringify(state?.log);
    const appends = state?.role === "Leader" && log !== logs.get(server);
    logs.set(server, log);
    const own = [`server ${server}`, ...(appends || isClientLine(call) ? ["clients"] : [])];
    const heard = received ? [`${received.from} to ${server}`] : [];
    const earlier = [...own, ...heard].flatMap((key) => last.get(key) ?? []);
    for (const key of [...own, ...sent.map(({ to }: Line) => `${server} to ${to}`)])
      last.set(key, position);
    return earlier;
  });
  const queues = new Map<string, number[]>();
  calls.forEach(({ server }, position) => {
    queues.set(server, [...(queues.get(server) ?? []), position]);
  });
  const taken = new Set<number>();
  while (taken.size < calls.length) {
    const ready = [...queues.values()].filter(
      ([next]) => next !== undefined && needs[next]?.every((each) => taken.has(each)),
    );
    taken.add(ready[random(ready.length)]?.shift() as number);
  }
  return [header, ...[...taken].map((position) => calls[position] as Line)];
}

/** One file that has all lines of one server, and then all of the next. */
export function concatenated([header = {}, ...calls]: readonly Line[]): Line[] {
  const servers = [...new Set(calls.map(({ server }) => server))];
  return [header, ...servers.flatMap((name) => calls.filter(({ server }) => server === name))];
}

/** The same lines, where no message has an id. */
export function withoutMessageIds(lines: readonly Line[]): Line[] {
  const bare = (message: Line) => ({ ...message, id: undefined });
  return lines.map((line) => ({
    ...line,
    ...(line.received && { received: bare(line.received) }),
    ...(line.sent && { sent: line.sent.map(bare) }),
  }));
}

/** Changes one request or one answer. The result is often wrong, and sometimes still right. */
export function withWrongClient(lines: readonly Line[], random: Random): Line[] {
  const copy: Line[] = structuredClone([...lines]);
  const answering = copy.filter(({ answered }) => answered?.some((it: Line) => !it.refused));
  const line = answering[random(answering.length)];
  if (line === undefined) return copy;
  const answer = line.answered.find((it: Line) => !it.refused);
  const asking = copy.find(({ asked }) => asked?.some(({ id }: Line) => id === answer.id));
  const asked = asking?.asked.find(({ id }: Line) => id === answer.id);
  const kind = random(5);
  if (kind === 0 || asking === undefined) answer.index = Math.max(0, answer.index - 1 - random(3));
  else if (kind === 1) answer.refused = true;
  else {
    // The request moves to a later line: of its own server, or of any.
    const between = copy.slice(copy.indexOf(asking), copy.indexOf(line) + 1);
    const later = between.filter(({ server }) => kind === 2 || server === asking.server);
    const target = (kind === 3 ? later.at(-1 - random(2)) : later[random(later.length)]) ?? asking;
    asking.asked = asking.asked.filter((each: Line) => each !== asked);
    target.asked = [...(target.asked ?? []), asked];
  }
  return copy;
}
