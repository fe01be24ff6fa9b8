package org.apache.kafka.raft;

import com.fasterxml.jackson.databind.node.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Utils;

/** Kafka's messages as those of a wire trace, by "Followers that pull their entries" in loggers/README.md. */
final class Recipe {
  /**
   * Returns null for a message that says nothing about votes or logs.
   *
   * @param request the request that the message answers, or the message itself
   * @param log that of its sender
   */
  static ObjectNode translate(ApiMessage message, ApiMessage request, ReplicatedLog log) {
    if (message instanceof VoteRequestData data) {
      var vote = data.topics().get(0).partitions().get(0);
      return begin("RequestVoteRequest", vote.replicaEpoch())
          .put("lastLogIndex", vote.lastOffset())
          .put("lastLogTerm", vote.lastOffsetEpoch())
          .put("preVote", vote.preVote());
    }

    if (message instanceof VoteResponseData data) {
      var vote = data.topics().get(0).partitions().get(0);
      return begin("RequestVoteResponse", vote.leaderEpoch())
          .put("voteGranted", vote.voteGranted())
          .put("preVote", ((VoteRequestData) request).topics().get(0).partitions().get(0).preVote());
    }

    if (message instanceof FetchRequestData data) {
      var fetch = data.topics().get(0).partitions().get(0);
      return begin("AppendEntriesResponse", fetch.currentLeaderEpoch())
          .put("matchIndex", fetch.fetchOffset())
          .put("success", fetch.lastFetchedEpoch() == fetch.currentLeaderEpoch());
    }

    if (message instanceof FetchResponseData data) {
      var fetch = ((FetchRequestData) request).topics().get(0).partitions().get(0);
      return translateFetched(data.responses().get(0).partitions().get(0), fetch, log);
    }

    if (message instanceof FetchSnapshotResponseData data) {
      var part = data.topics().get(0).partitions().get(0);
      if (part.errorCode() != 0) return null;
      return begin("InstallSnapshotRequest", part.currentLeader().leaderEpoch())
          .put("lastIncludedIndex", part.snapshotId().endOffset())
          .put("lastIncludedTerm", part.snapshotId().epoch());
    }
    return null;
  }

  private static ObjectNode translateFetched(
      FetchResponseData.PartitionData reply, FetchRequestData.FetchPartition fetch, ReplicatedLog log) {
    if (reply.errorCode() != 0 || reply.snapshotId().epoch() >= 0) return null;
    var diverging = reply.divergingEpoch();
    boolean truncates = diverging.epoch() >= 0;
    var result =
        begin("AppendEntriesRequest", reply.currentLeader().leaderEpoch())
            .put("prevLogIndex", truncates ? diverging.endOffset() : fetch.fetchOffset())
            .put("prevLogTerm", truncates ? diverging.epoch() : fetch.lastFetchedEpoch())
            .put("leaderCommit", Math.max(0, reply.highWatermark()));

    var entries = result.putArray("entries");
    var records =
        truncates ? log.read(diverging.endOffset(), Isolation.UNCOMMITTED).records : (Records) reply.records();
    for (var batch : records.batches()) {
      for (var record : batch) {
        String command = batch.isControlBatch() ? null : Utils.utf8(record.value());
        entries.addObject().put("term", batch.partitionLeaderEpoch()).put("command", command);
        if (truncates) return result;
      }
    }
    return result;
  }

  private static ObjectNode begin(String type, int epoch) {
    return JsonNodeFactory.instance.objectNode().put("type", type).put("term", epoch);
  }
}
