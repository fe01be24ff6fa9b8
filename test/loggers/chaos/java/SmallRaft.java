import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** A Raft that counts ticks, and whose replies are messages of their own. A read is an entry without a command. */
final class SmallRaft {
  /** All that a server needs from the test. */
  interface Host {
    void send(String to, Map<String, Object> message);

    void applied(long index, String command);

    void save(Storage storage) throws RaftChaos.WriteFailed;
  }

  static final class Storage implements Serializable {
    private static final long serialVersionUID = 1;
    int term;
    String vote = "";
    List<Map<String, Object>> log = new ArrayList<>();

    Storage copy() {
      Storage copy = new Storage();
      copy.term = term;
      copy.vote = vote;
      copy.log = new ArrayList<>(log);
      return copy;
    }
  }

  /** The name of a planted bug, or empty. */
  static String bug = "";

  private final String name;
  private final RaftChaos.Reporter run;
  private final Host host;
  private final Storage state;
  private final Random random = new Random();
  private final Set<String> votes = new HashSet<>();
  private final Map<String, Integer> next = new HashMap<>(), match = new HashMap<>();
  private final Map<Integer, Runnable> answers = new HashMap<>();
  private final List<String> commands = new ArrayList<>();
  private boolean isLeader, isStopped;
  private int commit, ticksLeft;

  SmallRaft(String name, RaftChaos.Reporter run, Host host, Storage storage) {
    this.name = name;
    this.run = run;
    this.host = host;
    state = storage.copy();
    resetTimer();
  }

  synchronized void stop() {
    isStopped = true;
  }

  /** Takes a step of the plan, or a message. It stops for good at a failed write. */
  synchronized void take(String kind, String command, Map<String, Object> message) {
    if (isStopped) return;
    try {
      if (message != null) receive(message);
      else if (kind.equals("wait")) tick();
      else if (kind.equals("inspect")) run.answered(command, commands);
      else ask(kind, command);
    } catch (RaftChaos.WriteFailed error) {
      isStopped = true;
      run.report(error);
    }
  }

  private void ask(String kind, String command) throws RaftChaos.WriteFailed {
    boolean isRead = kind.equals("read");
    if (isRead && bug.equals("staleRead")) run.answered(command, commands);
    else if (isLeader) {
      append(isRead ? null : command);
      answers.put(state.log.size(), isRead ? () -> run.answered(command, commands) : () -> run.answered(command));
      if (!isRead && bug.equals("wrongRejection")) {
        answers.remove(state.log.size());
        run.refused(command);
      }
    } else if (!isRead) run.refused(command);
  }

  private void append(String command) throws RaftChaos.WriteFailed {
    Map<String, Object> entry = new HashMap<>(Map.of("term", state.term));
    entry.put("command", command);
    state.log.add(entry);
    host.save(state.copy());
  }

  private void tick() throws RaftChaos.WriteFailed {
    if (--ticksLeft > 0) return;
    if (isLeader) {
      ticksLeft = 2;
      for (String peer : next.keySet()) replicate(peer);
      return;
    }
    resetTimer();
    state.term++;
    state.vote = name;
    host.save(state.copy());
    votes.clear();
    votes.add(name);
    for (String peer : run.servers) {
      if (!peer.equals(name)) request(peer, Map.of("type", "RequestVoteRequest", "lastLogIndex", state.log.size(), "lastLogTerm", termAt(state.log.size())));
    }
  }

  private void replicate(String peer) {
    int previous = next.get(peer) - 1;
    request(peer, Map.of("type", "AppendEntriesRequest", "prevLogIndex", previous, "prevLogTerm", termAt(previous),
        "entries", new ArrayList<>(state.log.subList(previous, state.log.size())), "leaderCommit", commit));
  }

  private void receive(Map<String, Object> message) throws RaftChaos.WriteFailed {
    int term = (int) message.get("term");
    if (term > state.term) {
      state.term = term;
      state.vote = "";
      host.save(state.copy());
      if (isLeader) resetTimer();
      isLeader = false;
      votes.clear();
      answers.clear();
    }
    boolean isCurrent = term == state.term;
    String from = (String) message.get("from");
    switch ((String) message.get("type")) {
      case "RequestVoteRequest":
        send(from, message.get("id"), Map.of("type", "RequestVoteResponse", "voteGranted", isCurrent && vote(from, message)));
        break;
      case "AppendEntriesRequest":
        int end = isCurrent ? follow(message) : -1;
        send(from, message.get("id"), Map.of("type", "AppendEntriesResponse", "success", end >= 0, "end", end >= 0 ? end : commit));
        break;
      case "RequestVoteResponse":
        if (isCurrent && (boolean) message.get("voteGranted") && !votes.isEmpty()) countVote(from);
        break;
      default:
        if (isCurrent && isLeader) countReply(from, (boolean) message.get("success"), (int) message.get("end"));
    }
  }

  private boolean vote(String candidate, Map<String, Object> request) throws RaftChaos.WriteFailed {
    int lastTerm = (int) request.get("lastLogTerm"), ownTerm = termAt(state.log.size());
    boolean isUpToDate = lastTerm > ownTerm || lastTerm == ownTerm && (int) request.get("lastLogIndex") >= state.log.size();
    if (!isUpToDate || !(state.vote.isEmpty() || state.vote.equals(candidate))) return false;
    state.vote = candidate;
    host.save(state.copy());
    resetTimer();
    return true;
  }

  private void countVote(String voter) throws RaftChaos.WriteFailed {
    votes.add(voter);
    if (2 * votes.size() <= run.servers.size()) return;
    votes.clear();
    isLeader = true;
    match.clear();
    for (String peer : run.servers) if (!peer.equals(name)) next.put(peer, state.log.size() + 1);
    append(null);
    ticksLeft = 0;
  }

  /** Returns the index of the request's last entry, or -1 if the logs do not match. */
  @SuppressWarnings("unchecked")
  private int follow(Map<String, Object> request) throws RaftChaos.WriteFailed {
    resetTimer();
    votes.clear();
    int index = (int) request.get("prevLogIndex");
    if (index > state.log.size() || termAt(index) != (int) request.get("prevLogTerm")) return -1;
    boolean hasChanged = false;
    for (Map<String, Object> entry : (List<Map<String, Object>>) request.get("entries")) {
      if (++index <= state.log.size() && termAt(index) == (int) entry.get("term")) continue;
      state.log.subList(index - 1, state.log.size()).clear();
      state.log.add(entry);
      hasChanged = true;
    }
    if (hasChanged) host.save(state.copy());
    commitUpTo(Math.min(index, (int) request.get("leaderCommit")));
    return index;
  }

  private void countReply(String peer, boolean isSuccess, int end) {
    next.put(peer, Math.min(end, state.log.size()) + 1);
    if (!isSuccess) return;
    match.merge(peer, end, Math::max);
    long holders = 1 + match.values().stream().filter(index -> index >= end).count();
    if (2 * holders > run.servers.size() && termAt(end) == state.term) commitUpTo(end);
  }

  private void commitUpTo(int index) {
    while (commit < index) {
      String command = (String) state.log.get(commit++).get("command");
      host.applied(commit, command);
      if (command != null) commands.add(command);
      if (answers.containsKey(commit)) answers.remove(commit).run();
    }
  }

  private void request(String to, Map<String, Object> fields) {
    send(to, UUID.randomUUID().toString(), fields);
  }

  private void send(String to, Object id, Map<String, Object> fields) {
    Map<String, Object> message = new HashMap<>(fields);
    message.putAll(Map.of("from", name, "to", to, "id", id, "term", state.term));
    host.send(to, message);
  }

  private int termAt(int index) {
    return index == 0 ? 0 : (int) state.log.get(index - 1).get("term");
  }

  private void resetTimer() {
    ticksLeft = 10 + random.nextInt(10);
  }
}
