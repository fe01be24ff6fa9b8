/** Exchanges of messages that many lessons use, in the notation of model/script.ts. */

/** A server times out, and is elected with these votes besides its own. */
export function elected(candidate: string, ...voters: readonly string[]): readonly string[] {
  return [
    `${candidate} Timeout`,
    ...voters.map((voter) => `${voter} HandleRequestVoteRequest ${candidate}`),
    ...voters.map((voter) => `${candidate} HandleRequestVoteResponse ${voter}`),
    `${candidate} BecomeLeader`,
  ];
}

/**
 * A leader sends entries to followers, and they acknowledge them. By default it sends what each
 * lacks.
 */
export function sent(leader: string, followers: readonly string[], slice = ""): readonly string[] {
  return [
    ...followers.map((follower) => `${leader} SendAppendEntries ${follower} ${slice}`.trim()),
    ...followers.map((follower) => `${follower} HandleAppendEntriesRequest ${leader}`),
    ...followers.map((follower) => `${leader} HandleAppendEntriesResponse ${follower}`),
  ];
}

/** s1 leads term 1 with the votes of s2 and s3. */
export const S1_LEADS = elected("s1", "s2", "s3");
