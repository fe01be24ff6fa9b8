/** The edits of edits.long.test.ts. */
import { inFile, inFolder, type Planted } from "../planted.ts";

export const UNSAFE_EDITS = [
  ["a false property", "RaftProperties.tla", "LeaderCompleteness ==", "$& committed = <<>> /\\"],
  ["a broken rule", "Raft.tla", "vote \\in {Nil, m.from}", "TRUE"],
  ["an unsafe disjunct", "Raft.tla", ": Restart(s)", "$& \\/ Lead(s)"],
] as const;

export const STRICTER_RULES = [
  ["MayApply(s, index)", "Apply"],
  ["TakesCommands(s)", "ClientRequest"],
] as const;

const GUARD = "/\\ LastIndex(s) < 100";
export const addToRule = (rule: string) => [`\n${rule} == `, `$&TRUE ${GUARD} /\\ `] as const;
export const TAKE_FROM_RULE = [`TRUE ${GUARD} /\\ `, ""] as const;
export const addToAction = (rule: string) => [`  /\\ ${rule}\n`, `$&  ${GUARD}\n`] as const;

export const PLANTED: Planted = [
  ...UNSAFE_EDITS.map(([, ...edit]) => inFolder("spec", edit)),
  ...STRICTER_RULES.map(([rule]) =>
    inFile("spec/Raft.tla", addToRule(rule), TAKE_FROM_RULE, addToAction(rule)),
  ),
];
