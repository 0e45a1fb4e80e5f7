import { closeSync, openSync } from 'node:fs'
import { internal, StatusError } from '#base/errors.js'
import type { NftChain } from '#model/firewall/nft-filters.js'
import { cFunction } from './ffi.js'
import type { CPointer } from './ffi.js'
import { withoutSignals } from './signal-mask.js'

/**
 * Rulesets through libnftables, which is a hundred times cheaper than starting `nft`. One call is one transaction,
 * which succeeds or fails as a whole.
 */

const libraryFile = 'libnftables.so.1'
const newContext = cFunction<[number], CPointer | null>('void *nft_ctx_new(uint32_t flags)', libraryFile)
const freeContext = cFunction<[CPointer], void>('void nft_ctx_free(void *ctx)', libraryFile)
const bufferOutput = cFunction<[CPointer], number>('int nft_ctx_buffer_output(void *ctx)', libraryFile)
const bufferError = cFunction<[CPointer], number>('int nft_ctx_buffer_error(void *ctx)', libraryFile)
const outputOf = cFunction<[CPointer], string | null>('const char *nft_ctx_get_output_buffer(void *ctx)', libraryFile)
const errorOf = cFunction<[CPointer], string | null>('const char *nft_ctx_get_error_buffer(void *ctx)', libraryFile)
const setOutputFlags = cFunction<[CPointer, number], void>(
  'void nft_ctx_output_set_flags(void *ctx, unsigned int flags)',
  libraryFile,
)
const runCommands = cFunction<[CPointer, string], number>(
  'int nft_run_cmd_from_buffer(void *ctx, const char *buf)',
  libraryFile,
)

const outputJson = 1 << 4
const outputTerse = 1 << 11

/** libnftables uses select(2), which crashes the process for higher descriptors. */
const descriptorLimit = 1024
const reservedDescriptors = 8

/**
 * Low descriptors reserved for libnftables' sockets. A daemon with many published ports has used the low numbers when
 * it needs one for a container. The first is opened at the start, when they are free.
 */
class LowDescriptors {
  private held: number[] = []

  refill(): void {
    while (this.held.length < reservedDescriptors) {
      const fd = openSync('/dev/null', 'r')
      if (fd >= descriptorLimit) {
        closeSync(fd)
        return
      }
      this.held.push(fd)
    }
  }

  /** Frees them for a moment, so that the next descriptor is low. Returns their numbers. */
  release(): number[] {
    const freed = this.held
    for (const fd of freed) closeSync(fd)
    this.held = []
    const probe = openSync('/dev/null', 'r')
    closeSync(probe)
    if (probe >= descriptorLimit) {
      throw new StatusError('exhausted', `nftables cannot be used: all descriptors below ${descriptorLimit} are in use`)
    }
    return [probe, ...freed]
  }
}

const lowDescriptors = new LowDescriptors()

function withLowDescriptors<T>(open: () => T): T {
  const free = lowDescriptors.release()
  try {
    const opened = open()
    keepFromPrograms(free)
    return opened
  } finally {
    lowDescriptors.refill()
  }
}

const fcntl = cFunction<[number, number, number], number>('int fcntl(int fd, int command, long argument)')
const getDescriptorFlags = 1
const setDescriptorFlags = 2
const closeOnExec = 1

/**
 * libnftables does not mark its socket as close-on-exec, so child processes would keep it, and with it every table of
 * its owner (the `owner` flag), after this process ends. Its number is one of those that were free. Other descriptors
 * with these numbers are marked already.
 */
function keepFromPrograms(numbers: readonly number[]): void {
  for (const fd of numbers) if (fcntl(fd, getDescriptorFlags, 0) === 0) fcntl(fd, setDescriptorFlags, closeOnExec)
}

/** The nftables of the namespace in which the thread opened this. */
export class Nft implements Disposable {
  private context: CPointer | null

  private constructor(context: CPointer) {
    this.context = context
  }

  static open(): Nft {
    const context = withLowDescriptors(() => newContext(0))
    if (context === null)
      throw internal('nftables cannot be used: libnftables gave no context (is CAP_NET_ADMIN missing?)')
    bufferOutput(context)
    bufferError(context)
    return new Nft(context)
  }

  /**
   * Runs nft commands, separated by newlines, as one transaction. Throws `internal` with nft's message and the line
   * that it refers to, without changing anything.
   */
  run(commands: string): void {
    this.execute(commands, 0)
  }

  /** Runs a `list` command. Returns what nft prints for people. `withElements` is about named sets and maps. */
  text(command: string, { withElements = true } = {}): string {
    return this.execute(command, withElements ? 0 : outputTerse)
  }

  /** Runs a `list` command. Returns nft's JSON: the array in `nftables`. */
  list(command: string, { withElements = true } = {}): NftObject[] {
    const text = this.execute(command, outputJson | (withElements ? 0 : outputTerse))
    if (text === '') return []
    return (JSON.parse(text) as { nftables: NftObject[] }).nftables
  }

  /**
   * Whether a table exists, by family and name: `hasTable('inet', 'skep')`. Not by JSON, which nft 1.0.6 truncates
   * after a table with an owner.
   */
  hasTable(family: string, name: string): boolean {
    return this.text(`list tables ${family}`).split('\n').includes(`table ${family} ${name}`)
  }

  /**
   * Creates a table with this content, in place of one of that name. It deletes only a table that exists, because
   * after a deletion `close` waits for a grace period of the kernel.
   */
  replaceTable(family: string, name: string, content: string): void {
    const removal = this.hasTable(family, name) ? `delete table ${family} ${name}\n` : ''
    this.run(`${removal}table ${family} ${name} {\n${content}\n}`)
  }

  close(): void {
    if (this.context === null) return
    freeContext(this.context)
    this.context = null
    lowDescriptors.refill()
  }
  [Symbol.dispose](): void {
    this.close()
  }

  private execute(commands: string, outputFlags: number): string {
    const context = this.context
    if (context === null) throw internal('nftables: used after close')
    setOutputFlags(context, outputFlags)
    // A signal ends the library's select(2) with EINTR (`mnl_batch_talk` in src/mnl.c). The kernel may have committed the
    // transaction by then, so it could not be repeated.
    const failed = withoutSignals(() => runCommands(context, commands)) !== 0
    // Reading empties both buffers.
    const output = outputOf(context) ?? ''
    const error = errorOf(context) ?? ''
    if (failed) throw internal(`nftables refused a change: ${sentenceOf(error)}`)
    return output
  }
}

/** One object of nft's JSON output. Only the kinds that are read here have types. */
export interface NftObject {
  table?: { family: string; name: string }
  chain?: NftChain
  rule?: { family: string; table: string; chain: string; handle: number; comment?: string; expr: unknown[] }
  counter?: { packets: number }
  set?: NftSet
  map?: NftSet
  [kind: string]: unknown
}

export interface NftSet {
  family: string
  table: string
  name: string
  /** Absent if empty. */
  elem?: unknown[]
}

/** nft's error without the drawing of its position: `Error: ...`, and the source line. */
function sentenceOf(error: string): string {
  const lines = error.split('\n').filter((line) => line.trim() !== '' && !/^\s*[\^~]/.test(line))
  return lines.map((line) => line.replace(/^<cmdline>|^\/dev\/stdin/, '').trim()).join('; ') || 'no reason given'
}
