import java.lang.reflect.Field;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Replaces the threads of a FaultyNetwork. A test can then wait until it is idle, so that a busy machine changes no verdict. */
final class Idleness extends ThreadPoolExecutor {
  private int running;

  Idleness(Object network) throws ReflectiveOperationException {
    super(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), FaultyNetwork::daemon);
    open(network, "deliveries").set(network, this);
  }

  static Object read(Object owner, String field) throws ReflectiveOperationException {
    return open(owner, field).get(owner);
  }

  private static Field open(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  synchronized void count(int change) {
    running += change;
    if (running == 0) notifyAll();
  }

  synchronized void await() throws InterruptedException {
    while (running > 0) wait();
  }

  @Override
  public void execute(Runnable task) {
    count(1);
    super.execute(task);
  }

  @Override
  protected void afterExecute(Runnable task, Throwable error) {
    count(-1);
  }
}
