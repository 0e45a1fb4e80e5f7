import { closeSync } from 'node:fs'

/** Open files that a follower has yet to read. They stay readable when a rotation deletes them. */
export class HeldFiles<File extends { fd: number; generation: number }> implements Disposable {
  private readonly files: File[] = []

  constructor(
    private readonly countMax: number,
    private readonly onDispose: () => void,
  ) {}

  /** Gives up the oldest file beyond the limit, so that a follower that has stopped reading cannot fill the disk. */
  add(file: File): void {
    if (this.files.push(file) > this.countMax) closeSync((this.files.shift() as File).fd)
  }

  /** The oldest file after a generation. The caller closes it. */
  takeAfter(generation: number): File | undefined {
    for (let file = this.files.shift(); file; file = this.files.shift()) {
      if (file.generation > generation) return file
      closeSync(file.fd)
    }
    return undefined
  }

  [Symbol.dispose](): void {
    this.onDispose()
    for (const { fd } of this.files.splice(0)) closeSync(fd)
  }
}
