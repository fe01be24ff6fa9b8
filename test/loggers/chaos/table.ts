/**
 * The inputs of plan.tsv, and what the plan in JavaScript answers. Each line has an input, a tab,
 * and the answer with the lines that the plan has logged. The players of the other languages read
 * the inputs, and must print the same file.
 */
import { _Plan } from "../../../loggers/raft-chaos.mjs";

const ALL = "compact,read,members";

/** Each size, both kinds of link, a spared leader, and a run that never commits. */
const PLANS = [
  ["1 unordered none", true],
  [`2 ordered ${ALL}`, true],
  [`3 unordered ${ALL}`, false],
  ["5 unordered compact", true],
  ["6 ordered none", true],
  ["999999999 unordered members", true],
] as const;

/** What a cluster might do: candidates and leaders in rising terms, messages and writes. */
function listInputs(plan: string, commits: boolean): string[] {
  const terms = Array.from({ length: 10 }, (_, turn) => [
    "waits 28",
    `sent ${turn % 3} ${turn + 1} follower`,
    `sent ${(turn + 1) % 3} ${turn + 1} leader`,
    "delays",
    "waits 1",
    `writes ${turn % 2 === 0 ? "mayFail" : "onlyStop"}`,
    // Either at once, or after more than an election timeout.
    ...(turn % 4 === 0 ? ["waits 10", "rejections"] : ["rejections", "waits 10"]),
  ]);
  const end = ["applied 7", "waits 30", "delays", "waits 45", `applied ${commits ? 8 : 7}`];
  return [`plan ${plan}`, ...terms.flat(), ...end, "waits 999"];
}

function answer(plan: _Plan, [input, one = "", two, three]: readonly string[]): string {
  const all = [...plan.names.keys()];
  if (input === "waits") {
    const end = plan.now + Number(one);
    while (plan.now < end && plan.next() !== undefined);
    return String(plan.now);
  }
  if (input === "delays")
    return all
      .flatMap((from) => all.map((to) => plan.chooseDelays(from, to).join("+") || "-"))
      .join(" ");
  if (input === "writes")
    return all
      .flatMap((server) => [0, 1, 2].map(() => Number(plan.allowsWrite(server, one === "mayFail"))))
      .join("");
  if (input === "rejections")
    return all.flatMap((server) => [0, 1].map(() => Number(plan.allowsRejection(server)))).join("");
  if (input === "sent") plan.noteSent(Number(one), Number(two), three === "leader");
  if (input === "applied") plan.noteApplied(Number(one));
  return plan.hasCommitted ? "committed" : "ok";
}

/** The text of plan.tsv. */
export function playTable(): string {
  const lines = PLANS.flatMap(([settings, commits]) => {
    const [seed, links, offers = ""] = settings.split(" ");
    const log: string[] = [];
    const plan = new _Plan(
      Number(seed),
      ["a", "b", "c", "d", "e"],
      links === "ordered",
      offers.split(","),
      (text) => log.push(text),
    );
    return listInputs(settings, commits).map(
      (input) => `${input}\t${[answer(plan, input.split(" ")), ...log.splice(0)].join("; ")}\n`,
    );
  });
  return lines.join("");
}
