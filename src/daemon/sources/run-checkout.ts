import { once } from 'node:events'
import { chownSync, realpathSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { dirname, join } from 'node:path'
import type { ApiServer } from '#api/server.js'
import { must } from '#base/assert.js'
import { invalid, unavailable, type ErrorKind } from '#base/errors.js'
import type { CheckoutRequest } from '#manager/sources/git-host.js'
import { userNameOf } from '#model/access/actor.js'
import { checkoutVerb, type CheckoutOrder, type CheckoutReply, type DeployOrder } from '#model/stacks/checkout.js'
import { gitFollower } from '#model/stacks/stack-source.js'
import { programsFolder, runInSandbox, sandboxUid, type Sandbox } from './sandbox.js'

export interface CheckoutPlace extends Pick<Sandbox, 'mountPoint' | 'builds'> {
  /** The directory with the files of the commit. */
  tree: string
  commit: string
}

const root = '/checkout'
const socketInside = '/run/api.sock'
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
  { stack, settings: { directory, files, variables } }: CheckoutRequest,
  { mountPoint, builds, tree, commit }: CheckoutPlace,
  deployment: { order: DeployOrder; socket: string } | undefined,
  signal: AbortSignal,
): Promise<Exclude<CheckoutReply, { error: string }>> {
  const program = join(dirname(realpathSync(must(process.argv[1], 'a program runs'))), 'skep')
  const [node, skep] = [`${programsFolder}/node`, `${programsFolder}/skep`]
  const order: CheckoutOrder = {
    ...{ stack, commit, root, programs: programsFolder, directory, files, variables },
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
      outputBytesMax: 1024 ** 2,
    },
    signal,
  )
  if (/out of memory|bad_alloc/i.test(stderr)) throw invalid('reading the Compose file takes too much memory')
  if (code !== 0) throw unavailable(`the leader cannot run ${program}: ${stderr.slice(0, 300) || `exit code ${code}`}`)
  const reply = JSON.parse(stdout) as CheckoutReply
  if ('error' in reply) throw passingKinds.includes(reply.kind) ? unavailable(reply.error) : invalid(reply.error)
  return reply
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
