/** More twins: changes of the voters that the paper does not have. */
import { changeSets, EMPTY, entry, names, Script } from "./script.ts";

/** n1 commits an entry, and then each change of a path such as "123 123+145 145", on all servers. */
export function follow(path: string, header = {}): Script {
  const [first = "", ...changes] = path.split(" ");
  const script = new Script("12345", { voters: names(first), ...header }).elect(1, "2345", 1);
  script.copy(1, "2345", 1, EMPTY, [entry(1)]);
  for (const [before, sets] of changes.entries())
    script.copy(1, "2345", 1, [before + 1, 1], [changeSets(1, sets)], before + 1);
  return script;
}

/** n1 and n2 vote, and n3 does not. These followers get the first entry, and those the second. */
export function commitBesideJoiner(first: string, second: string): Script {
  const script = new Script("123", { voters: names("12") }).elect(1, "2", 1);
  script.copy(1, first, 1, EMPTY, [entry(1)]).append(1, 2, 1, [1, 1], [entry(1)]);
  return script.copy(1, second, 1, [1, 1], [entry(1)]).commit(1, 1, [2, 1]);
}

const either = (safe: string, unsafe: string) => (isSafe: boolean) =>
  follow(isSafe ? safe : unsafe);

export const CHANGES_OF_SETS = [
  ["IsOneVoterApart", "one voter is swapped", either("1234 1235", "123 125")],
  ["IsOneVoterApart", "two voters are removed", either("1234 12", "12345 123")],
  ["BeginsJointPhase", "a joint phase begins near the voters", either("123 1234+15", "123 124+15")],
  ["BeginsJointPhase", "only two sets together meet each quorum", either("123 1+2", "123 1+4")],
  [
    "EndsJointPhase",
    "a joint phase ends near its old voters",
    either("123 123+145 12", "123 123+145 24"),
  ],
  ["EndsJointPhase", "only the middle set stays", either("123 123+145+2 145", "123 123+2 145")],
  [
    "IsMajority",
    "an election needs the middle set",
    (isSafe: boolean) =>
      follow("123 123+4+12")
        .elect(2, isSafe ? "14" : "13", 2, [2, 1])
        .copy(2, "1", 2, [2, 1], [entry(2)]),
  ],
  [
    "IsMajority",
    "a leader without an entry of its term needs the middle set too",
    (isSafe: boolean) =>
      follow("123 123+4+12")
        .elect(2, isSafe ? "14" : "13", 2, [2, 1])
        .copy(2, "1", 2, [2, 1], []),
  ],
  [
    "LatestChangeIsCommitted",
    "a second swap waits for the first",
    (isSafe: boolean) =>
      follow("1234")
        .copy(1, isSafe ? "23" : "2", 1, [1, 1], [changeSets(1, "1235")])
        .copy(1, "2", 1, [2, 1], [changeSets(1, "1245")]),
  ],
  [
    "OwnTermIsCommitted",
    "a change that keeps no set of a joint phase waits for a commit in its term",
    (isSafe: boolean) =>
      follow("123 123+145")
        .commit(1, 1, [2, 1])
        .elect(2, "14", 2, [2, 1])
        .copy(2, isSafe ? "14" : "1", 2, [2, 1], [entry(2)])
        .copy(2, "1", 2, [3, 2], [changeSets(2, "12")]),
  ],
  [
    "IsCommitted",
    "half of one voter set commits after a change that is never sent",
    (isSafe: boolean) =>
      follow("1234 1234+345", { votersChange: true })
        .copy(1, isSafe ? "2" : "5", 1, [2, 1], [entry(1)])
        .commit(1, 1, [3, 1]),
  ],
  [
    "IsCommitted",
    "a spare name in the header excuses no commit by one of two",
    (isSafe: boolean) => commitBesideJoiner("2", isSafe ? "2" : ""),
  ],
  [
    "IsCommitted",
    "a joiner that catches up excuses no commit by one of two",
    (isSafe: boolean) => commitBesideJoiner("23", isSafe ? "2" : ""),
  ],
] as const;
