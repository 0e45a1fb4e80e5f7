import { kindOf, notFound, type StatusError } from '#base/errors.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import { execConfig } from '../exec/handlers.js'
import type { LoggedTasks } from '../tasks/logged-tasks.js'
import type { LocatedTask } from '../remote/backend.js'
import type { SharedKind } from './backend.js'
import type { Scope } from './scope.js'

export type CheckDeps = Pick<ApiDeps, 'access' | 'volumes'> & { loggedTasks: LoggedTasks }
type Request = CheckDeps & { exchange: Exchange; scope: Scope }

/**
 * The checks of what a request names. Each throws `forbidden` or `notFound`. They replace references by full ids, so that
 * the handler cannot find another object than the one that was checked.
 */
export const checks = {
  async service(request) {
    request.exchange.replaceParam('id', await resolveId(request, 'service', request.exchange.param('id')))
  },

  async task(request) {
    const { exchange, scope, loggedTasks } = request
    const logged = loggedTasks.describeRemoved(exchange.param('id'))
    if (logged && scope.sees('service', logged.ServiceID)) return
    exchange.replaceParam('id', await resolveId(request, 'task', exchange.param('id')))
  },

  /** The services and tasks in the query. */
  async selection(request) {
    const { query } = request.exchange
    for (const kind of ['service', 'task'] as const) {
      const ids: string[] = []
      for (const ref of query.all(kind)) ids.push(await resolveId(request, kind, ref))
      query.replace(kind, ids)
    }
  },

  network: (request) => checkShared(request, 'network'),
  secret: (request) => checkShared(request, 'secret'),
  config: (request) => checkShared(request, 'config'),

  async volume({ exchange, scope, volumes }) {
    const name = exchange.param('name')
    const { Labels: labels } = await volumes.inspect(name)
    if (!scope.seesShared('volume', name, labels)) throw outsideStacks(scope, 'volume', name)
  },

  stack({ exchange, scope }) {
    if (!scope.seesStack(exchange.param('name'))) throw outsideStacks(scope, 'stack', exchange.param('name'))
  },

  /** `docker inspect` takes every name for an image at first, and goes on only after a 404. */
  image({ exchange, scope }) {
    if (!scope.seesImage(exchange.param('name'))) throw notFound(`No such image: ${exchange.param('name')}`)
  },

  push({ exchange, scope, access }) {
    const name = exchange.param('name')
    if (access.imageAccess(scope.rights.stacks, name) !== 'own')
      throw scope.refusal(`push ${name}: an admin allows it with "skep stack grant STACK --build NAME"`)
  },

  build({ exchange, scope, access }) {
    scope.buildLimits = access.buildLimitsOf(exchange.actor)
  },

  container: checkContainer,
  entry: checkEntry,

  /** The host runs `ps` with the client's options. */
  async top(request) {
    await checkEntry(request)
    if (!['-ef', 'aux'].includes(request.exchange.query.text('ps_args') ?? '-ef'))
      throw request.scope.refusal('choose options of ps other than "-ef" and "aux"')
  },

  async newExec(request) {
    const { exchange, scope } = request
    await checkEntry(request)
    const config = await exchange.readJson(execConfig)
    if (config.Privileged) throw scope.refusal('run a privileged command: leave out --privileged')
    // The task's node must not read anything else into the client's text.
    exchange.replaceBody(config)
  },

  async exec(request) {
    const { exchange, scope, access } = request
    const id = exchange.param('id')
    const taskId = scope.findTaskOfExec(id)
    if (taskId === undefined) throw scope.refusal(`use exec ${id}: the user has not created it on this manager`)
    // Rights and grants may have changed since.
    const task = await access.find('task', taskId)
    if (!scope.seesObject(task)) throw outsideStacks(scope, 'exec', id)
    access.checkMayEnter(exchange.actor, task)
  },
} satisfies Record<string, (request: Request) => unknown>

export type CheckName = keyof typeof checks

async function resolveId({ access, scope }: Request, kind: 'service' | 'task', ref: string): Promise<string> {
  const object = await access.find(kind, ref)
  if (!scope.seesObject(object)) throw outsideStacks(scope, kind, ref)
  return object.id
}

/** A grant lets a user read the object, but not change it. */
async function checkShared({ exchange, scope, access }: Request, kind: Exclude<SharedKind, 'volume'>): Promise<void> {
  const ref = exchange.param('id')
  const object = await access.find(kind, ref)
  const { spec } = object
  if (!scope.seesObject(object)) {
    if (exchange.method !== 'GET') throw outsideStacks(scope, kind, ref)
    if (!('ingress' in spec ? scope.seesNetwork(spec) : scope.seesShared(kind, spec.name, spec.labels))) {
      const name = ref === spec.name ? ref : 'NAME'
      throw outsideStacks(scope, kind, ref, `An admin shares it with "skep stack grant STACK --${kind} ${name}"`)
    }
  }
  // The leader checks a removal again, and removes the secret of a backup only by its name.
  if (kind !== 'secret' || exchange.method !== 'DELETE') exchange.replaceParam('id', object.id)
}

/** Users reach only the containers of tasks. */
async function checkContainer({ exchange, scope, access }: Request): Promise<LocatedTask> {
  const ref = exchange.param('id')
  const located = await access.locateTask(ref).catch((thrown: unknown) => {
    // The error for a replaced task describes its successor.
    if (kindOf(thrown) !== 'notFound' || scope.sees('service', ref.split('.')[0])) throw thrown
  })
  if (!located) throw notFound(`No such container: ${ref}`)
  if (!scope.seesObject(located.task)) throw outsideStacks(scope, 'container', ref)
  scope.task = located
  return located
}

/** Whoever works in a container gets its privileges, which an admin may have given it without a grant. */
async function checkEntry(request: Request): Promise<void> {
  request.access.checkMayEnter(request.exchange.actor, (await checkContainer(request)).task)
}

/** The text repeats only the client's own reference, and so tells nothing of the object. */
function outsideStacks(scope: Scope, kind: string, ref: string, remedy?: string): StatusError {
  const addStack = `An admin adds a stack with "skep user update ${scope.user} --stack-add STACK"`
  const stacks = scope.rights.stacks.join(', ')
  return scope.refusal(`access ${kind} ${ref}: it is outside the user's stacks (${stacks}). ${remedy ?? addStack}`)
}
