/** A storm of messages beside a Raft that works. */
import type { AdapterAnswer } from "../../../src/check.ts";
import type { Request } from "./small-raft.ts";

type Raft = (request: Request) => AdapterAnswer;

/** A RequestVote begins the storm. Each of its first `count` messages causes three more. */
export function withNoise(raft: Raft, count: number): Raft {
  let left = count;
  return (call) => {
    if (call.do !== "receive") return raft(call);
    const { from, to, type } = call.message;
    const isNoise = (type as string) === "Noise";
    const answer = isNoise ? { state: {} } : raft(call);
    const more = (isNoise ? left-- > 0 : type === "RequestVoteRequest") ? [1, 2, 3] : [];
    const noise = more.map(() => ({ type: "Noise", from: to, to: from }));
    return { ...answer, sent: [...(answer.sent ?? []), ...noise] };
  };
}
