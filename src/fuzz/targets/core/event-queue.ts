/** An event with its tick of virtual time. */
interface Pending<Event> {
  readonly time: number;
  /** Of two at the same tick, the one that was scheduled first comes first. */
  readonly order: number;
  readonly event: Event;
}

/**
 * The scheduled events of a simulation: a binary heap, earliest first. Ties are in the order of
 * scheduling.
 */
export class EventQueue<Event> {
  readonly #heap: Pending<Event>[] = [];
  #scheduled = 0;
  #now = 0;

  /** The tick of the event that was taken last. */
  get now(): number {
    return this.#now;
  }

  /** Schedules an event `delay` ticks from now. */
  schedule(delay: number, event: Event): void {
    const item: Pending<Event> = {
      time: this.#now + delay,
      order: this.#scheduled++,
      event,
    };
    const heap = this.#heap;
    let index = heap.length;
    heap.push(item);
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex];
      if (parent === undefined || !isBefore(item, parent)) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = item;
  }

  /** Takes the next event, and advances the time to it; null if there is none. */
  take(): Event | null {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined) return null;
    if (heap.length > 0) this.#siftDown(last);
    this.#now = first.time;
    return first.event;
  }

  #siftDown(item: Pending<Event>): void {
    const heap = this.#heap;
    const size = heap.length;
    // The root is free. The earlier child moves up into the gap, until `item` fits there.
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      let child = heap[childIndex];
      if (child === undefined) break;
      const right = childIndex + 1 < size ? heap[childIndex + 1] : undefined;
      if (right !== undefined && isBefore(right, child)) {
        child = right;
        childIndex++;
      }
      if (!isBefore(child, item)) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = item;
  }
}

function isBefore<Event>(a: Pending<Event>, b: Pending<Event>): boolean {
  return a.time < b.time || (a.time === b.time && a.order < b.order);
}
