import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** A small Raft as somebody writes it who has read the paper, in a simulated network. */
public final class SmallRaft {
  static final List<String> NAMES = List.of("j1", "j2", "j3");

  static final class LogEntry {
    final int term;
    final Object command;

    LogEntry(int term, Object command) {
      this.term = term;
      this.command = command;
    }
  }

  abstract static class Message {
    String from;
    String to;
    int term;
  }

  static final class RequestVote extends Message {
    int lastLogIndex;
    int lastLogTerm;
  }

  static final class RequestVoteReply extends Message {
    boolean voteGranted;
  }

  static final class AppendEntries extends Message {
    int prevLogIndex;
    int prevLogTerm;
    List<LogEntry> entries;
    int leaderCommit;
  }

  static final class AppendEntriesReply extends Message {
    boolean success;
    Integer matchIndex;
  }

  enum Role {
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  static final class Node {
    private final String name;
    private int currentTerm = 1;
    private String votedFor;
    private final List<LogEntry> log = new ArrayList<>();
    private Role state = Role.FOLLOWER;
    private int commitIndex = 1;
    private int lastApplied = 1;
    private String stateDigest = "1";
    private Set<String> votesGranted = new HashSet<>();
    private Map<String, Integer> nextIndex = new HashMap<>();
    private Map<String, Integer> matchIndex = new HashMap<>();

    Node(String name) {
      this.name = name;
      log.add(new LogEntry(1, Map.of("members", NAMES)));
    }

    /** Gives what is committed to the state machine. */
    List<LogEntry> apply() {
      List<LogEntry> applied = new ArrayList<>(log.subList(lastApplied, commitIndex));
      lastApplied = commitIndex;
      stateDigest = "" + lastApplied;
      return applied;
    }

    private <M extends Message> M to(String peer, M message) {
      message.from = name;
      message.to = peer;
      message.term = currentTerm;
      return message;
    }

    private int termAt(int index) {
      return index == 0 ? 0 : index > log.size() ? -1 : log.get(index - 1).term;
    }

    private Message entriesFor(String peer) {
      AppendEntries request = to(peer, new AppendEntries());
      request.prevLogIndex = nextIndex.get(peer) - 1;
      request.prevLogTerm = termAt(request.prevLogIndex);
      request.entries = new ArrayList<>(log.subList(request.prevLogIndex, log.size()));
      request.leaderCommit = commitIndex;
      return request;
    }

    List<Message> tick() {
      List<Message> sent = new ArrayList<>();
      if (state != Role.LEADER) {
        currentTerm++;
        votedFor = name;
        state = Role.CANDIDATE;
        votesGranted = new HashSet<>(Set.of(name));
      }
      for (String peer : NAMES) {
        if (peer.equals(name)) continue;
        if (state == Role.LEADER) {
          sent.add(entriesFor(peer));
          continue;
        }
        RequestVote request = to(peer, new RequestVote());
        request.lastLogIndex = log.size();
        request.lastLogTerm = termAt(log.size());
        sent.add(request);
      }
      return sent;
    }

    List<Message> propose(Object command) {
      if (state != Role.LEADER) return List.of();
      log.add(new LogEntry(currentTerm, command));
      return tick();
    }

    List<Message> receive(Message message) {
      if (message.term > currentTerm) {
        currentTerm = message.term;
        votedFor = null;
        state = Role.FOLLOWER;
      }
      boolean isCurrent = message.term == currentTerm;
      if (message instanceof RequestVote) return List.of(vote((RequestVote) message, isCurrent));
      if (message instanceof AppendEntries) return List.of(append((AppendEntries) message, isCurrent));
      if (message instanceof RequestVoteReply) {
        if (!isCurrent || state != Role.CANDIDATE || !((RequestVoteReply) message).voteGranted) return List.of();
        votesGranted.add(message.from);
        if (2 * votesGranted.size() <= NAMES.size()) return List.of();
        state = Role.LEADER;
        for (String peer : NAMES) {
          if (peer.equals(name)) continue;
          nextIndex.put(peer, log.size() + 1);
          matchIndex.put(peer, 0);
        }
        return tick();
      }
      if (!isCurrent || state != Role.LEADER) return List.of();
      AppendEntriesReply reply = (AppendEntriesReply) message;
      int known = matchIndex.get(reply.from);
      if (!reply.success) {
        nextIndex.put(reply.from, Math.max(known + 1, nextIndex.get(reply.from) - 1));
        return List.of(entriesFor(reply.from));
      }
      matchIndex.put(reply.from, Math.max(known, reply.matchIndex));
      nextIndex.put(reply.from, Math.max(known, reply.matchIndex) + 1);
      for (int index = commitIndex + 1; index <= log.size(); index++) {
        int holders = 1;
        for (int match : matchIndex.values()) if (match >= index) holders++;
        if (2 * holders > NAMES.size() && termAt(index) == currentTerm) commitIndex = index;
      }
      return List.of();
    }

    private Message vote(RequestVote request, boolean isCurrent) {
      int last = termAt(log.size());
      boolean isFresh =
          request.lastLogTerm == last ? request.lastLogIndex >= log.size() : request.lastLogTerm > last;
      RequestVoteReply reply = to(request.from, new RequestVoteReply());
      reply.voteGranted = isCurrent && isFresh && (votedFor == null || votedFor.equals(request.from));
      if (reply.voteGranted) votedFor = request.from;
      return reply;
    }

    private Message append(AppendEntries request, boolean isCurrent) {
      if (isCurrent) state = Role.FOLLOWER;
      AppendEntriesReply reply = to(request.from, new AppendEntriesReply());
      reply.success = isCurrent && termAt(request.prevLogIndex) == request.prevLogTerm;
      if (!reply.success) return reply;
      int index = request.prevLogIndex;
      for (LogEntry entry : request.entries) {
        if (termAt(++index) == entry.term) continue;
        log.subList(index - 1, log.size()).clear();
        log.add(entry);
      }
      reply.matchIndex = index;
      commitIndex = Math.max(commitIndex, Math.min(index, request.leaderCommit));
      return reply;
    }
  }

  public static void main(String[] args) throws Exception {
    Random random = new Random(Long.parseLong(args[1]));
    Map<String, Node> nodes = new HashMap<>();
    for (String name : NAMES) nodes.put(name, new Node(name));
    List<Message> network = new ArrayList<>();
    try (RaftTrace trace = new RaftTrace(args[0], NAMES, System.getenv("EXECUTION"))) {
      for (Node node : nodes.values()) trace.initial(node.name, node);
      for (int step = 0; step < 1500; step++) {
        Node node = nodes.get(NAMES.get(random.nextInt(3)));
        Message received = null;
        int chance = random.nextInt(100);
        List<Message> sent;
        if (chance < 5) {
          sent = node.tick();
        } else if (chance < 15) {
          sent = node.propose(Map.of("set", "x", "to", step));
        } else {
          if (network.isEmpty()) continue;
          received = network.remove(random.nextInt(Math.min(4, network.size())));
          if (random.nextInt(20) == 0) continue;
          node = nodes.get(received.to);
          sent = node.receive(received);
        }
        trace.call(node.name, node, received, sent, node.apply());
        network.addAll(sent);
      }
    }
  }
}
