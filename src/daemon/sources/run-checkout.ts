import { once } from 'node:events'
import { chownSync, realpathSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { dirname, join } from 'node:path'
import type { ApiServer } from '#api/server.js'
import { must } from '#base/assert.js'
import { invalid, unavailable, type ErrorKind } from '#base/errors.js'
import { BuildFailure, type CheckoutRequest } from '#manager/sources/git-host.js'
import { userNameOf } from '#model/access/actor.js'
import { text, variants } from '#model/schema/json-check.js'
import {
  checkoutVerb,
  type CheckoutEvent,
  type CheckoutOrder,
  type CheckoutReply,
  type DeployOrder,
} from '#model/stacks/checkout.js'
import { gitFollower } from '#model/stacks/stack-source.js'
import { OutputFilter } from './output-filter.js'
import { programsFolder, runInSandbox, sandboxUid, type Sandbox } from './sandbox.js'

export interface CheckoutPlace extends Pick<Sandbox, 'mountPoint' | 'builds'> {
  /** The directory with the files of the commit. */
  tree: string
  commit: string
}

const root = '/checkout'
const socketInside = '/run/api.sock'
const eventShape = variants<CheckoutEvent, 'kind'>('kind', { output: { lines: text }, buildFailed: {} })
/** Errors of these kinds say nothing about the commit. */
const passingKinds: readonly ErrorKind[] = [
  'unavailable',
  'conflict',
  'outOfSequence',
  'deadline',
  'cancelled',
  'exhausted',
]

/**
 * Runs the command line on a checkout, in a sandbox without a network. Only a deployment gets a socket of the API. Throws
 * as `GitHost` does.
 */
export async function runOnCheckout(
  { stack, settings, hasDefaults = false }: CheckoutRequest,
  { mountPoint, builds, tree, commit }: CheckoutPlace,
  deployment: { order: DeployOrder; socket: string; onOutput: (lines: string) => void } | undefined,
  signal: AbortSignal,
): Promise<Exclude<CheckoutReply, { error: string }>> {
  const { directory, files, variables } = settings
  const filter = new OutputFilter({ stack, settings }, root)
  let hasBuildFailed = false
  const onLine = (line: string): void => {
    const event = parseEvent(line)
    if (event?.kind === 'buildFailed') hasBuildFailed = true
    else if (event) deployment?.onOutput(filter.cleanLines(event.lines))
  }
  const program = join(dirname(realpathSync(must(process.argv[1], 'a program runs'))), 'skep')
  const [node, skep] = [`${programsFolder}/node`, `${programsFolder}/skep`]
  const order: CheckoutOrder = {
    ...{ stack, commit, root, programs: programsFolder, directory, files, variables, hasDefaults },
    ...(deployment && { deploy: deployment.order }),
  }
  const { code, stdout, stderr } = await runInSandbox(
    {
      mountPoint,
      builds,
      command: [node, '--', skep, '--host', `unix://${socketInside}`, 'stack', checkoutVerb],
      mounts: {
        [node]: process.execPath,
        [skep]: program,
        [`${skep}.cache`]: `${program}.cache`,
        [root]: tree,
        ...(deployment && { [socketInside]: deployment.socket }),
      },
      dataMounts: [root],
      input: JSON.stringify(order),
      hasNetwork: false,
      fileBytesMax: 32 * 1024 ** 2,
      outputBytesMax: 16 * 1024 ** 2,
      onLine,
    },
    signal,
  )
  if (/out of memory|bad_alloc/i.test(stderr)) throw invalid('reading the Compose file takes too much memory')
  if (code !== 0)
    throw unavailable(
      `the leader cannot run ${program}: ${filter.cleanMessage(stderr).slice(0, 300) || `exit code ${code}`}`,
    )
  const reply = JSON.parse(stdout) as CheckoutReply
  if ('error' in reply) {
    const message = filter.cleanMessage(reply.error)
    if (hasBuildFailed) throw new BuildFailure(message)
    throw passingKinds.includes(reply.kind) ? unavailable(message) : invalid(message)
  }
  const { result } = reply
  return result ? { ...reply, result: { ...result, message: filter.cleanMessage(result.message) } } : reply
}

/** Undefined for a line that something else has printed, because an error in a stream's listener would end the daemon. */
function parseEvent(line: string): CheckoutEvent | undefined {
  try {
    return eventShape(JSON.parse(line), '')
  } catch {
    return undefined
  }
}

/** Serves the API on a socket that only the sandbox's user can open, with the rights of a deployer of this one stack. */
export async function serveFollower(server: ApiServer, stack: string, path: string): Promise<Disposable> {
  const actor = gitFollower(stack)
  const user = {
    actor,
    origin: 'leader',
    name: () => userNameOf(actor),
    confirm: () => undefined,
    rights: () => ({ role: 'deployer' as const, stacks: [stack] }),
  }
  const connections = new Set<Socket>()
  const listener = createServer({ allowHalfOpen: true }, (connection) => {
    connections.add(connection.once('close', () => connections.delete(connection)))
    server.serveUser(connection, user)
  })
  await once(listener.listen(path), 'listening')
  chownSync(path, sandboxUid, sandboxUid)
  return {
    [Symbol.dispose]: () => {
      listener.close()
      for (const connection of connections) connection.destroy()
    },
  }
}
