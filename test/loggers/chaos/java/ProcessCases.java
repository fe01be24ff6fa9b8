import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A chaos test of SmallRaft, whose servers are processes. The test carries their messages through their pipes.
 * With the argument "crash", a thread of each process throws.
 */
public final class ProcessCases {
  private static final class Child {
    final Process process;
    final ObjectOutputStream requests;
    final ObjectInputStream replies;

    Child(String... arguments) throws IOException {
      List<String> command = new ArrayList<>(List.of("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"), "ProcessCases"));
      command.addAll(List.of(arguments));
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      requests = new ObjectOutputStream(process.getOutputStream());
      requests.flush();
      replies = new ObjectInputStream(process.getInputStream());
    }

    /** Gives the server a step or a message, and returns what it has sent since the last call. */
    @SuppressWarnings("unchecked")
    List<Map<String, Object>> ask(String kind, String command, Map<String, Object> message) throws Exception {
      requests.writeObject(new Object[] {kind, command, message});
      requests.flush();
      return (List<Map<String, Object>>) replies.readObject();
    }
  }

  public static void main(String[] args) throws Exception {
    if (args.length > 1) serve(args[0], args[1], Path.of(args[2]));
    else new RaftChaos(RaftChaos.Links.UNORDERED, 50).offers("read", "inspect").runs(1).test(run -> play(run, args[0]));
  }

  private static void play(RaftChaos.Run run, String name) throws Exception {
    Path storage = Files.createTempDirectory(Path.of("."), "storage");
    Map<String, Child> children = new HashMap<>();
    List<Map<String, Object>> messages = new ArrayList<>();
    try {
      for (RaftChaos.Step step : run.steps()) {
        if (step.kind.equals("start")) children.put(step.server, new Child(name, run.address(step.server), storage.resolve(step.server).toString()));
        else if (step.kind.equals("stop")) children.remove(step.server).process.destroyForcibly().waitFor();
        else if (!step.kind.equals("wait")) messages.addAll(children.get(step.server).ask(step.kind, step.command, null));
        else {
          for (Child child : children.values()) messages.addAll(child.ask("wait", "", null));
          while (!messages.isEmpty()) {
            Map<String, Object> message = messages.remove(0);
            if (children.containsKey(message.get("to"))) messages.addAll(children.get(message.get("to")).ask("", "", message));
          }
        }
      }
    } finally {
      for (Child child : children.values()) child.process.destroyForcibly().waitFor();
    }
  }

  @SuppressWarnings("unchecked")
  private static void serve(String name, String address, Path file) throws Exception {
    RaftChaos.Server server = RaftChaos.join(address, 50);
    if (name.equals("crash")) {
      Thread thread = new Thread(() -> {
        throw new IllegalStateException("planted crash");
      });
      thread.start();
      thread.join();
    }
    BlockingQueue<Map<String, Object>> outbox = new LinkedBlockingQueue<>();
    Idleness network = new Idleness(Idleness.read(Idleness.read(server, "endpoint"), "this$0"));
    SmallRaft raft = new SmallRaft(server.name, server, new SmallRaft.Host() {
      @Override
      public void send(String to, Map<String, Object> message) {
        if (server.trace.sent(message)) server.send(to, () -> outbox.add(message));
      }

      @Override
      public void applied(long index, String command) {
        server.trace.applied(index, command);
      }

      @Override
      public void save(SmallRaft.Storage storage) throws RaftChaos.WriteFailed {
        server.beforeWrite(server.name, false);
        write(storage, file);
      }
    }, read(file));
    ObjectOutputStream replies = new ObjectOutputStream(new BufferedOutputStream(System.out));
    replies.flush();
    ObjectInputStream requests = new ObjectInputStream(System.in);
    while (true) {
      Object[] request = (Object[]) requests.readObject();
      Map<String, Object> message = (Map<String, Object>) request[2];
      if (message == null || server.trace.received(message)) raft.take((String) request[0], (String) request[1], message);
      network.await();
      List<Map<String, Object>> sent = new ArrayList<>();
      outbox.drainTo(sent);
      replies.writeObject(sent);
      replies.flush();
    }
  }

  private static SmallRaft.Storage read(Path file) throws IOException, ClassNotFoundException {
    if (!Files.exists(file)) return new SmallRaft.Storage();
    try (ObjectInputStream input = new ObjectInputStream(Files.newInputStream(file))) {
      return (SmallRaft.Storage) input.readObject();
    }
  }

  private static void write(SmallRaft.Storage storage, Path file) {
    Path draft = Path.of(file + ".draft");
    try {
      try (ObjectOutputStream output = new ObjectOutputStream(Files.newOutputStream(draft))) {
        output.writeObject(storage);
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
