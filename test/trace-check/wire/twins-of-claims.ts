/** A leader calls an entry committed that a later leader replaces. */
import { EMPTY, entry, type Script } from "./script.ts";
import { and, begun, type Twins } from "./twins.ts";

/** n1 has sent entry 2 of term 1, which nobody has got. */
export const withLostEntry = () =>
  and(begun(), (it) => it.append(1, 2, 1, [1, 1], [entry(1, "lost")], 1));

/** n2 commits and applies another entry 2 in term 2, with the help of these followers. */
export const replaceEntry = (script: Script, followers: string) =>
  script
    .elect(2, "3", 2, [1, 1])
    .copy(2, followers, 2, EMPTY, [entry(1), entry(2, "kept")])
    .copy(2, followers, 2, [2, 2], [], 2)
    .apply(2, 1, "set 1")
    .apply(2, 2, "kept");

export const CLAIMS: readonly Twins[] = [
  [
    "KeepsPromise",
    "a follower keeps an entry whose commit a replaced leader sends late",
    (isSafe) =>
      and(
        begun()
          .copy(1, "2", 1, [1, 1], [entry(1)])
          .elect(1, "3", 2, [2, 1]),
        (it) => {
          it.commit(1, 2, [2, 1], 0).commit(1, 1, [2, 1]).restart(2);
          const request = it.receive(it.append(1, 2, 2, [3, 2]));
          it.agree(request, { success: false, lastLogIndex: isSafe ? 2 : 1 });
        },
      ),
  ],
  [
    "IsCommitted",
    "a thread of a replaced leader sends its old commit index, and not that of the next term",
    (isSafe) => replaceEntry(withLostEntry(), "1").commit(1, 1, [1, 1], isSafe ? 1 : 2),
  ],
  [
    "IsCommitted",
    "a leader does not call an entry committed that the next leader replaces",
    (isSafe) => replaceEntry(withLostEntry().commit(1, 1, [2, 1], isSafe ? 1 : 2), "3"),
  ],
];
