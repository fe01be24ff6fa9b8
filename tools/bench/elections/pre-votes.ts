import type { Server, ServerId } from "../../../src/core/index.ts";
import type { PreVotes, TrialCluster } from "../../../src/fuzz/targets/core/elections/trial.ts";
import { HeardPeers } from "../../../src/server/host/heard-peers.ts";
import { PreVote } from "../../../src/server/host/pre-vote.ts";
import type { PreVoteMessage } from "../../../src/server/transport/transport.ts";

/** Runs the server's own pre-votes on the clock and the network of a trial. */
export function makePreVotes(cluster: TrialCluster): PreVotes {
  const hosts = new Map<ServerId, { readonly heard: HeardPeers; readonly preVote: PreVote }>();

  const sendPreVote = (message: PreVoteMessage): void =>
    cluster.transmit(() => hosts.get(message.to)?.preVote.receive(message));

  for (const [id, core] of cluster.servers) {
    const host = makeHost(cluster, core);
    host.preVote.start({ sendPreVote });
    hosts.set(id, host);
  }

  return {
    noteTimeout: (server) => hosts.get(server)?.preVote.begin(),
    noteMessage: ({ from, to }) => hosts.get(to)?.heard.note(from),
    noteTimerReset: (server) => hosts.get(server)?.preVote.stop(),
  };
}

function makeHost(cluster: TrialCluster, core: Server) {
  const [electionTimeoutMs] = cluster.experiment.timeouts;
  const clock = { now: () => cluster.now };
  const heard = new HeardPeers(core, electionTimeoutMs, clock);
  const onWinnable = () => cluster.beginElection(core);
  const counters = { preVotes: 0 };
  return {
    heard,
    preVote: new PreVote(
      { core, heard, counters, electionTimeoutMs, firstRound: 0, onWinnable },
      clock,
    ),
  };
}
