/** Small random changes of a wire trace. Most make it wrong, and some leave it right. */
import type { Line, Random } from "../damage/correct-runs.ts";

const NUMBERS = [
  "term",
  "lastLogIndex",
  "lastLogTerm",
  "prevLogIndex",
  "prevLogTerm",
  "leaderCommit",
  "lastIncludedIndex",
  "lastIncludedTerm",
  "matchIndex",
];

/** Both ends of a message share its object, so most changes reach both. */
export function damaged(run: readonly Line[], random: Random): Line[] {
  const [header = {}, ...lines] = structuredClone(run) as Line[];
  const pick = <Item>(items: readonly Item[]) => items[random(items.length)] as Item;
  const messages = lines.flatMap((line) => line.sent ?? line.received ?? []);
  const replies = messages.filter(({ type }) => type.endsWith("Response"));
  const changes = [
    () => lines.splice(random(lines.length), 1),
    () => lines.splice(random(lines.length), 0, ...lines.splice(random(lines.length), 1)),
    () => lines.splice(random(lines.length), 0, { server: pick(header.servers), restarted: true }),
    () => lines.push(pick(lines)),
    () => {
      const message = pick(messages);
      const field = pick(NUMBERS.filter((name) => message[name] > 0));
      message[field] = Math.max(1, message[field] + pick([-1, 1]));
    },
    () => {
      const message = pick(messages);
      if (message.entries !== undefined) message.leaderCommit = random(4);
      if (message.success) message.matchIndex = random(4);
    },
    () => {
      const message = pick(messages);
      if (message.entries !== undefined) message.entries = message.entries.slice(0, -1);
    },
    () => {
      for (const reply of replies) reply.id = undefined;
    },
    () => {
      for (const message of messages) if (typeof message.id === "number") message.id %= 2;
    },
    () => {
      const reply = pick(replies) ?? {};
      for (const field of ["success", "voteGranted"])
        if (field in reply) reply[field] = !reply[field];
    },
    () => Object.assign(header, { goesByApplied: !header.goesByApplied }),
    () => Object.assign(header, { votersChange: !header.votersChange }),
    () => Object.assign(header, { voters: header.servers.slice(0, 1 + random(4)) }),
    () =>
      lines.push({
        server: pick(header.servers),
        applied: { index: 1 + random(3), command: "set 1" },
      }),
  ];
  for (let count = 1 + random(3); count > 0; count--) pick(changes)();
  return JSON.parse(JSON.stringify([header, ...lines]));
}
