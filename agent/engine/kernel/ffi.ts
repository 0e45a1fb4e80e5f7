import koffi from 'koffi'
import { getSystemErrorMap } from 'node:util'

/**
 * Calls C functions. All of `agent/engine/kernel` uses this, and no other directory uses koffi. Calls are synchronous
 * on the calling thread, which makes changes of namespaces safe, because no other JavaScript runs in between.
 */

/**
 * Arguments for C functions. A `Uint8Array` is passed as a pointer, `null` is the null pointer, and a list of strings
 * (`const char **`) gets a null at its end.
 */
export type CArgument = number | bigint | string | Uint8Array | CPointer | readonly (string | null)[] | null

/** An opaque pointer from a C function. */
export type CPointer = { readonly __brand: 'CPointer' }

/** The result of a C function, by its declared type. 64-bit results are numbers as long as they are exact. */
export type CResult = number | bigint | string | CPointer | null | void

const errnoNames = new Map<number, { code: string; text: string }>()

/** The name (`ENOENT`) and message of an error number. `errno 1234` if it has no name. */
export function describeErrno(errno: number): { code: string; text: string } {
  if (errnoNames.size === 0) {
    // koffi knows more names than libuv, which has the messages.
    for (const [code, value] of Object.entries(koffi.os.errno)) {
      if (!errnoNames.has(value)) errnoNames.set(value, { code, text: code })
    }
    for (const [negative, [code, text]] of getSystemErrorMap()) errnoNames.set(-negative, { code, text })
  }
  return errnoNames.get(errno) ?? { code: `E${errno}`, text: `errno ${errno}` }
}

/** A failed system call. `code` is Node.js' name for the error (`ENOENT`), which `errnoOf` reads. */
export class SystemCallError extends Error {
  override readonly name = 'SystemCallError'
  readonly code: string
  constructor(
    /** The call's name: `setns`, `mount`, ... */
    readonly syscall: string,
    /** The positive error number. */
    readonly errno: number,
    /** The path, device or flag that the call used. */
    detail?: string,
  ) {
    const { code, text } = describeErrno(errno)
    super(`${syscall}${detail === undefined ? '' : ` ${detail}`}: ${text} (${code})`)
    this.code = code
  }
}

type Library = ReturnType<typeof koffi.load>
const libraries = new Map<string, Library>()

/** POSIX types that prototypes may use besides C's own, as on 64-bit Linux. */
const posixTypes: Record<string, string> = {
  ssize_t: 'int64_t',
  off_t: 'int64_t',
  dev_t: 'uint64_t',
  mode_t: 'uint32_t',
  pid_t: 'int32_t',
  uid_t: 'uint32_t',
  gid_t: 'uint32_t',
}

/** Not by koffi's aliases: those belong to the process, and tests load this module twice. */
const withCTypes = (prototype: string): string => prototype.replace(/\b\w+_t\b/g, (name) => posixTypes[name] ?? name)

/** The C library that Node.js itself uses, whatever its file's name is. */
function library(file: string | null): Library {
  const key = file ?? ''
  let loaded = libraries.get(key)
  if (!loaded) libraries.set(key, (loaded = koffi.load(file)))
  return loaded
}

/**
 * A C function, looked up on its first call. `prototype` is C source (`int close(int fd)`). `file` is a shared library,
 * by default the C library. The first call throws koffi's error if the library or symbol does not exist.
 */
export function cFunction<Args extends readonly CArgument[], Result extends CResult>(
  prototype: string,
  file: string | null = null,
): (...args: Args) => Result {
  let bound: ((...args: Args) => Result) | undefined
  return (...args) => {
    bound ??= library(file).func(withCTypes(prototype)) as unknown as (...args: Args) => Result
    return bound(...args)
  }
}

/**
 * Like `cFunction`, but runs on a thread of Node's pool, for calls that block. That thread is in the namespaces of the
 * process, and `errno` is lost, so the result must show a failure. The caller must keep buffers alive until the promise
 * settles.
 */
export function cFunctionAsync<Args extends readonly CArgument[], Result extends CResult>(
  prototype: string,
  file: string | null = null,
): (...args: Args) => Promise<Result> {
  type Callback = (failure: unknown, result: Result) => void
  let bound: ((...args: [...Args, Callback]) => void) | undefined
  return (...args) => {
    bound ??= library(file).func(withCTypes(prototype)).async as (...args: [...Args, Callback]) => void
    const call = bound
    return new Promise((resolve, reject) => {
      call(...args, (failure, result) => {
        if (failure) reject(failure instanceof Error ? failure : new Error(String(failure)))
        else resolve(result)
      })
    })
  }
}

/**
 * A function of the C library that reports failures by a negative result and `errno` (`syscall<[number, number]>('int
 * setns(int fd, int nstype)')`). Returns the result, or throws `SystemCallError` with the call's name and the error's
 * code. `name` is for calls that the C library lacks, which are made through its function `syscall`.
 */
export function syscall<Args extends readonly CArgument[]>(
  prototype: string,
  name = nameOf(prototype),
): (...args: Args) => number {
  const call = cFunction<Args, number>(prototype)
  return (...args) => {
    const result = call(...args)
    if (result < 0) {
      // Read `errno` first, because V8 itself makes system calls (madvise, mprotect).
      const errno = koffi.errno()
      throw new SystemCallError(name, errno)
    }
    return result
  }
}

/**
 * Like `syscall`, but runs on a thread of the pool, for calls that wait for a disk. The error number is lost, so a
 * failure is always reported as `EIO`.
 */
export function asyncSyscall<Args extends readonly CArgument[]>(prototype: string): (...args: Args) => Promise<number> {
  type Asynchronous = { async(...given: [...Args, (failure: Error | null, result: number) => void]): void }
  const name = nameOf(prototype)
  let bound: Asynchronous | undefined
  return (...args) => {
    bound ??= library(null).func(withCTypes(prototype)) as unknown as Asynchronous
    const callable = bound
    return new Promise((resolve, reject) => {
      callable.async(...args, (failure, result) => {
        if (failure) reject(failure)
        else if (result < 0) reject(new SystemCallError(name, koffi.os.errno.EIO as number))
        else resolve(result)
      })
    })
  }
}

/** Runs `act`, and adds `detail` (a path or device) to the message of a `SystemCallError`. */
export function withDetail<T>(detail: string, act: () => T): T {
  try {
    return act()
  } catch (thrown) {
    if (thrown instanceof SystemCallError) throw new SystemCallError(thrown.syscall, thrown.errno, detail)
    throw thrown
  }
}

function nameOf(prototype: string): string {
  const match = /(\w+)\s*\(/.exec(prototype)
  if (!match?.[1]) throw new Error(`not a C prototype: ${prototype}`)
  return match[1]
}
