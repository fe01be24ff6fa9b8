/** Gives the other lists of actions each one that an edit has added to `Next` or `Receive`. */
import type { Token, Unit } from "../edits/outline.ts";
import { listItems, spell } from "./draft.ts";
import type { Drafts } from "./drafts.ts";

/** What the unedited lists call. If an edit drops one of these from a list, it stays dropped. */
const OURS = [
  "Timeout",
  "Receive",
  "BecomeLeader",
  "ClientRequest",
  "AppendNoOp",
  "SendSomeEntries",
  "SendAppendEntries",
  "AdvanceCommitIndex",
  "Apply",
  "Restart",
  "HandleRequestVoteRequest",
  "HandleRequestVoteResponse",
  "HandleAppendEntriesRequest",
  "HandleAppendEntriesResponse",
];

/** The head of an action whose arguments a line of a trace can give. */
const TRACED_HEAD = /^\w+\(s(, (index|command|m|p))*\)$/;

/** `\E s \in Server :`, or the first part of a longer `\E`. */
const CHOICE_OF_SERVER = /\\E s \\in Server *: *|(?<=\\E )s( \\in Server)?, */;

/** The lists that repeat `Next`, each with the relation that copies.json knows it by. */
const LISTS = [
  ["RaftSnapshots", "StepWithoutSnapshots", "SnapshotsNext"],
  ["RaftReads", "StepWithoutReads", "ReadsNext"],
  ["RaftMembership", "StepWithoutMajority", "MembershipNext"],
] as const;

const COMPLETE = "RaftComplete";

interface NewAction {
  readonly action: Unit;
  /** Its item in `Next` or in `Receive`. */
  readonly lines: readonly string[];
  /** `CompleteNext` takes only such items. */
  readonly isBareCall: boolean;
}

export function deriveActions(drafts: Drafts): void {
  const handlers = listNew(drafts, "Receive");
  for (const added of listNew(drafts, "Next")) {
    if (handlers.some(({ action }) => action === added.action)) continue;
    for (const [module, list, relation] of LISTS) {
      if (lacks(drafts, module, relation, added.action.name))
        addToList(drafts, module, list, added.lines);
    }
    addToComplete(drafts, "CompleteNext", added);
  }
  // The other modules call `Receive` itself.
  for (const added of handlers) addToComplete(drafts, "ReceiveAny", added);
}

function listNew(drafts: Drafts, name: string): NewAction[] {
  const { uses } = drafts;
  return listItems(drafts.readTokens("Raft", name), "\\/").flatMap((item) => {
    const [action, other] = uses.find("Raft", spell(item)).filter((each) => uses.isAction(each));
    if (action === undefined || other !== undefined || OURS.includes(action.name)) return [];
    const lines = dropServer(drafts.of("Raft").quote(item));
    return { action, lines, isBareCall: onlyCalls(item, action.name) };
  });
}

/** An item of `Next` chooses its server. The other lists have chosen `s` before their items. */
function dropServer(lines: readonly string[]): string[] {
  // In several lines, the columns of a list of `/\` must stay.
  const drop = (text: string) => (lines.length > 1 ? " ".repeat(text.length) : "");
  return lines.with(0, (lines[0] ?? "").replace(CHOICE_OF_SERVER, drop));
}

/** Whether an item only chooses the arguments of an action, and calls it. */
function onlyCalls(item: readonly Token[], name: string): boolean {
  let depth = 0;
  const outsideBrackets = spell(item.slice(1)).filter((word) => {
    if (/^[([{]$/.test(word)) depth += 1;
    const isOutside = depth === 0;
    if (/^[)\]}]$/.test(word)) depth -= 1;
    return isOutside;
  });
  const clauses = outsideBrackets.join(" ").split(" : ");
  return clauses.pop() === name && clauses.every((clause) => clause.startsWith("\\E "));
}

/** Whether a relation neither has an action, nor leaves it out on purpose. */
function lacks(drafts: Drafts, module: string, relation: string, name: string): boolean {
  const { groups = [], leavesOut = [] } = drafts.copies[`${module}.${relation}`] ?? {};
  const words = drafts.uses.find(module, [relation, ...groups]).flatMap((list) => list.words);
  return ![...words, ...leavesOut].some((word) => word === name || word === `Do${name}`);
}

function addToList(drafts: Drafts, module: string, list: string, lines: readonly string[]): void {
  // With changing members, a configuration is a command too, but no client may ask for it.
  const hasMembers = drafts.uses.scope(module).has("ClientCommands");
  const adapted = lines.map((line) =>
    hasMembers ? line.replace(/\bCommand\b/, "ClientCommands") : line,
  );
  const last = listItems(drafts.readTokens(module, list), "\\/").at(-1);
  if (last !== undefined) drafts.of(module).addItem(last, adapted);
}

/** The checker's report on an action that gets no lines here says that `CompleteNext` lacks it. */
function addToComplete(drafts: Drafts, list: string, added: NewAction): void {
  const { action, lines, isBareCall } = added;
  const { uses } = drafts;
  const { name } = action;
  const head = writeHead(drafts.readTokens("Raft", name));
  const parts = [...uses.reach([action])];
  const isTraced = TRACED_HEAD.test(head) && parts.some((part) => part.name === "Send");
  if (!isTraced || !isBareCall) return;

  const isLacking = lacks(drafts, COMPLETE, "CompleteNext", name);
  const calls = lines.map((line) => line.replace(new RegExp(`\\b${name}\\b`), `Do${name}`));
  if (isLacking) addToList(drafts, COMPLETE, list, calls);
  // The user may have removed the mark of the call, and not that of the definition.
  const isCalled = isLacking || spell(drafts.readTokens(COMPLETE, list)).includes(`Do${name}`);
  if (!isCalled || uses.scope(COMPLETE).has(`Do${name}`)) return;

  const setsRole = parts.some(({ words }) => ` ${words.join(" ")}`.includes(" role ' ="));
  const end = setsRole ? "MayEndRole(s)" : "KeepsRole";
  const before = drafts.readTokens(COMPLETE, "DoChangeConfiguration").at(-1);
  if (before !== undefined)
    drafts.of(COMPLETE).addAfter(before.line, 0, [`Do${head} == ${head} /\\ ${end}`]);
}

/** Such as `SendPing(s, p)`. */
function writeHead(tokens: readonly Token[]): string {
  const words = spell(tokens);
  return words.slice(0, words.indexOf("==")).join("").replaceAll(",", ", ");
}
