/** Twins for the two ends of a message. */
import { EMPTY, entry, Script } from "./script.ts";
import { and, begun, type Twins } from "./twins.ts";

/** A later line of the server shows that its lines are not cut. */
const goesOn = (server: number, script: Script) => script.restart(server);

/** The fault shows only if the sender's lines are known to be whole. */
export const IN_ONE_FILE: readonly Twins[] = [
  [
    "MayApply",
    "a message of an unknown type carries only a commit that its sender may know",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const ping = () => it.receive(it.send(1, 2, { type: "Ping", term: 1, hwm: 1 }));
        if (!isSafe) ping();
        it.copy(1, "2", 1, EMPTY, [entry(1)]);
        if (isSafe) ping();
        it.apply(2, 1, "set 1").commit(1, 1, [1, 1]);
      }),
  ],
  [
    "WasSent",
    "one acknowledgement completes the requests below its own",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const first = it.receive(it.append(1, 2, 1, EMPTY, [entry(1)]));
        const second = it.receive(it.append(1, 2, 1, [1, 1], [entry(1)]));
        const reply = it.agree(isSafe ? second : first);
        for (const { id } of [first, second]) it.receive({ ...reply, id });
        goesOn(2, it);
      }),
  ],
  [
    "WasSent",
    "the lines of a follower end early in a merged file",
    (isSafe) =>
      and(begun(), (it) => {
        it.copy(1, "2", 1, [1, 1], [entry(1)]).lines.splice(-3, 2);
        if (!isSafe) goesOn(2, it);
      }),
  ],
  [
    "WasSent",
    "the lines of a leader end early in a merged file",
    (isSafe) =>
      and(begun(), (it) => {
        it.copy(1, "2", 1, [1, 1], [entry(1)]).lines.splice(-4, 1);
        it.lines.pop();
        if (!isSafe) goesOn(1, it);
      }),
  ],
  [
    "WasSent",
    "a buffer writes the lines of a follower late, and loses the last",
    (isSafe) =>
      and(begun(), (it) => {
        const last = it.lines.splice(-2, 1);
        it.copy(1, "2", 1, [1, 1], [entry(1)]).lines.splice(-3, 2);
        // The receipt of the vote now comes before its send.
        if (isSafe) it.lines.splice(2, 0, ...it.lines.splice(4, 1));
        it.lines.push(...last);
      }),
  ],
  [
    "WasSent",
    "a buffer writes the requests of a leader late, and loses the last",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const first = it.append(1, 2, 1, EMPTY, [entry(1)]);
        const late = isSafe ? it.lines.splice(-1) : [];
        it.receive(first);
        it.receive({ ...first, id: 9, entries: [entry(1), entry(1)] });
        it.lines.push(...late);
        goesOn(1, it);
      }),
  ],
  [
    "IsCommitted",
    "an acknowledgement without an id counts in full after the lines of its sender have ended",
    (isSafe) =>
      and(begun(), (it) => {
        const reply = it.agree(it.receive(it.append(1, 2, 1, [1, 1])), { id: undefined });
        it.append(1, 2, 1, [1, 1], [entry(1)]);
        it.receive(reply);
        it.receive(reply);
        it.commit(1, 1, [2, 1]);
        if (!isSafe) goesOn(2, it);
      }),
  ],
  [
    "WasSent",
    "a candidate receives the vote that was sent",
    (isSafe) =>
      and(new Script(), (it) => {
        const request = it.receive(it.ask(1, 2, 1));
        it.receive({ ...(isSafe ? it.agree(request) : it.reject(request)), voteGranted: true });
      }),
  ],
  [
    "WasSent",
    "a rejection stays one, although the follower later gets that far",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const rejection = it.reject(it.receive(it.append(1, 2, 1, [1, 1], [entry(1)])));
        it.receive({ ...rejection, success: !isSafe });
        it.copy(1, "2", 1, EMPTY, [entry(1), entry(1), entry(1)]);
      }),
  ],
  [
    "WasSent",
    "a matchIndex arrives as it was sent",
    (isSafe) =>
      and(begun(), (it) => {
        const reply = it.agree(it.receive(it.append(1, 2, 1, [1, 1])), { matchIndex: 1 });
        it.receive({ ...reply, matchIndex: isSafe ? 1 : 2 });
      }),
  ],
  [
    "WasSent",
    "a reply without an id arrives in its own term",
    (isSafe) =>
      and(begun(), (it) => {
        const reply = it.agree(it.receive(it.append(1, 2, 1, [1, 1])), { id: undefined });
        it.elect(1, "3", 2, [1, 1]).append(1, 2, 2, [1, 1]);
        it.receive({ ...reply, term: isSafe ? 1 : 2 });
        goesOn(2, it);
      }),
  ],
  [
    "WasSent",
    "a RequestVote arrives with the log that it claimed",
    (isSafe) =>
      and(begun(), (it) => {
        it.receive({ ...it.ask(2, 1, 2, [1, 1]), lastLogIndex: isSafe ? 1 : 2 });
        goesOn(2, it);
      }),
  ],
  [
    "WasSent",
    "a request arrives with the entries that were sent",
    (isSafe) =>
      and(begun(), (it) => {
        it.receive({ ...it.append(1, 2, 1, [1, 1]), entries: isSafe ? [] : [entry(1)] });
        goesOn(1, it);
      }),
  ],
  [
    "WasSent",
    "a request arrives with the commit index that was sent",
    (isSafe) =>
      and(begun(), (it) => {
        it.receive({ ...it.append(1, 2, 1, [1, 1]), leaderCommit: isSafe ? 0 : 1 });
        goesOn(1, it);
      }),
  ],
  [
    "IsCommitted",
    "an acknowledgement without an id counts for a request that the follower has received",
    (isSafe) =>
      and(begun(), (it) => {
        const request = it.append(1, 2, 1, [1, 1], [entry(1)]);
        if (isSafe) it.receive(request);
        it.receive(it.agree(request, { id: undefined }));
        it.commit(1, 1, [2, 1]).receive(request);
      }),
  ],
];
