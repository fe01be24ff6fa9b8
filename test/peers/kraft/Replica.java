// The constructor of KafkaRaftClient that takes a queue is private to this package.
package org.apache.kafka.raft;

import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.raft.internals.*;
import org.apache.kafka.server.common.*;
import org.apache.kafka.snapshot.SnapshotReader;

/** One KafkaRaftClient, with its network, its timers and its state machine. */
final class Replica implements NetworkChannel, RaftClient.Listener<String>, ExpirationService {
  private static final ListenerName LISTENER = ListenerName.normalised("CONTROLLER");

  final String name;
  final MockLog log;
  /** Only replicas on the same side reach each other. */
  int side;

  private final Runs run;
  private final int id;
  private final MockQuorumStateStore store = new MockQuorumStateStore();
  /** Null while the replica is down. */
  private KafkaRaftClient<String> client;
  private MockMessageQueue queue;

  Replica(Runs run, int id) {
    this.run = run;
    this.id = id;
    name = "k" + id;
    log = new MockLog(new TopicPartition("__cluster_metadata", 0), Uuid.METADATA_TOPIC_ID, new LogContext()) {
      @Override
      public void flush(boolean force) {
        if (!run.skipsFlushes || run.random.nextInt(5) == 0) super.flush(force);
      }
    };
  }

  void start() {
    log.reopen();
    queue = new MockMessageQueue();
    var config = new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, Map.of(), false));
    var memory = new BatchMemoryPool(2, KafkaRaftClient.MAX_BATCH_SIZE_BYTES);
    var endpoints = Endpoints.fromInetSocketAddresses(Map.of(LISTENER, run.voters.get(id)));
    client = new KafkaRaftClient<>(
        OptionalInt.of(id), new Uuid(7, id + 7), new StringSerde(), this, queue, log, memory, run, this, 500, true,
        "cluster", List.of(), endpoints, Feature.KRAFT_VERSION.supportedVersionRange(), new LogContext(), run.random,
        config);
    client.register(this);
    client.initialize(run.voters, store, new Metrics(run), ignored -> {});
  }

  void crash() {
    if (client == null) return;
    client = null;
    run.schedule(run.random.nextInt(run.random.nextBoolean() ? 30 : 3000), () -> {
      write("restarted", true);
      start();
    });
  }

  boolean leads() {
    return client != null && client.quorum().isLeader();
  }

  void work() {
    if (client == null) return;
    if (leads() && run.random.nextInt(30) == 0) {
      client.prepareAppend(client.quorum().epoch(), List.of("c" + run.lastId++));
      client.schedulePreparedAppend();
    }
    do client.poll();
    while (!queue.isEmpty());
  }

  void write(String field, Object value) {
    run.out.println("{\"server\":\"" + name + "\",\"" + field + "\":" + value + "}");
  }

  @Override
  public void send(RaftRequest.Outbound request) {
    var peer = run.replicas.get(request.destination().id());
    var sender = client;
    var data = request.data();
    int number = request.correlationId();

    run.carry(this, peer, data, data, () -> peer.client != null, () -> {
      short version = ApiMessageType.fromApiKey(data.apiKey()).highestSupportedVersion(true);
      var inbound = new RaftRequest.Inbound(LISTENER, number, version, data, run.milliseconds());
      inbound.completion.thenAccept(reply -> {
        var response = new RaftResponse.Inbound(number, reply.data(), request.destination());
        run.carry(peer, this, reply.data(), data, () -> client == sender, () -> request.completion.complete(response));
      });
      peer.client.handle(inbound);
    });
  }

  @Override
  public void handleCommit(BatchReader<String> reader) {
    while (reader.hasNext()) {
      var batch = reader.next();
      long index = batch.baseOffset();
      for (var value : batch) write("applied", "{\"index\":" + ++index + ",\"command\":\"" + value + "\"}");
      if (!reader.hasNext() && run.random.nextInt(25) == 0)
        compact(new OffsetAndEpoch(batch.lastOffset() + 1, batch.epoch()));
    }
    reader.close();
  }

  private void compact(OffsetAndEpoch end) {
    var owner = client;
    run.schedule(1, () -> {
      if (client != owner || end.offset() <= log.startOffset()) return;
      client.createSnapshot(end, 0).ifPresent(snapshot -> {
        snapshot.append(List.of("state"));
        snapshot.freeze();
        snapshot.close();
        log.deleteBeforeSnapshot(end);
      });
    });
  }

  @Override
  public void handleLoadSnapshot(SnapshotReader<String> reader) {
    reader.close();
  }

  @Override
  public <T> CompletableFuture<T> failAfter(long milliseconds) {
    var future = new CompletableFuture<T>();
    var owner = client;
    run.schedule(milliseconds, () -> {
      if (client == owner) future.completeExceptionally(new TimeoutException());
    });
    return future;
  }

  @Override
  public int newCorrelationId() {
    return run.lastId++;
  }

  @Override
  public ListenerName listenerName() {
    return LISTENER;
  }
}
