import { Worker } from 'node:worker_threads'

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
/** These versions start a thread of their own for it when `node:tls` is loaded (nodejs/node#59856 and #60764). */
const parsesInBackground = major > 25 || (major === 24 && minor >= 24)

let read: Promise<void> | undefined

/**
 * Node.js parses its list of some 140 certificate authorities when a process first verifies a certificate, which blocks
 * for some 50 ms. Here a thread does it for the whole process, unless Node.js has one. If that fails, the first
 * verification does it. Call this before creating the first TLS client or server. Later calls cost nothing.
 */
export function builtInAuthorities(): Promise<void> {
  read ??= new Promise((resolve) => {
    if (parsesInBackground) {
      process.getBuiltinModule('node:tls')
      return resolve()
    }
    const text = "require('node:tls').createSecureContext()"
    const worker = new Worker(text, {
      eval: true,
      name: 'skep: authorities',
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: 16, maxYoungGenerationSizeMb: 1 },
    })
    worker.once('error', () => undefined)
    worker.once('exit', () => resolve())
  })
  return read
}
