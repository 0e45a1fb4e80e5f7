import { Queue } from './queue.js'
import { StatusError } from './errors.js'

/** One subscription to a `WatchQueue`. Iterate over it, and close it afterwards. */
export interface Subscription<T> extends AsyncIterable<T>, Disposable {
  /** Waits for at least one event, then returns all since the last call. Undefined at the end. */
  takeAll(): Promise<T[] | undefined>
  close(): void
}

/**
 * Publish and subscribe within the process. A subscriber that lags by more than `lengthMax` events is closed with an
 * `exhausted` error, which limits the memory of slow readers. It then subscribes again and starts from a new read.
 */
export class WatchQueue<T> {
  private readonly subscribers = new Set<{ accept: (event: T) => boolean; queue: Queue<T> }>()

  constructor(private readonly lengthMax = 10_000) {}

  get subscriberCount(): number {
    return this.subscribers.size
  }

  publish(event: T): void {
    for (const subscriber of this.subscribers) {
      if (!subscriber.accept(event)) continue
      if (!subscriber.queue.push(event)) {
        this.subscribers.delete(subscriber)
        subscriber.queue.close(new StatusError('exhausted', 'the reader of this watch is too slow'))
      }
    }
  }

  /** Events from now on that `accept` selects. */
  subscribe(accept: (event: T) => boolean = () => true): Subscription<T> {
    const subscriber = { accept, queue: new Queue<T>(this.lengthMax) }
    this.subscribers.add(subscriber)
    const close = () => {
      this.subscribers.delete(subscriber)
      subscriber.queue.close()
    }
    return {
      takeAll: () => subscriber.queue.takeAll(),
      close,
      [Symbol.dispose]: close,
      [Symbol.asyncIterator]: () => subscriber.queue[Symbol.asyncIterator](),
    }
  }

  /** Ends every subscription. */
  close(): void {
    for (const subscriber of this.subscribers) subscriber.queue.close()
    this.subscribers.clear()
  }
}
