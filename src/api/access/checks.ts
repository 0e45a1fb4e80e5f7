import { kindOf, notFound, type StatusError } from '#base/errors.js'
import { isRemovedId } from '#model/data/removed-volume.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import { execConfig } from '../exec/handlers.js'
import type { LoggedTasks } from '../tasks/logged-tasks.js'
import type { LocatedTask } from '../remote/backend.js'
import type { SharedKind } from './backend.js'
import { isPublicLabel } from './filters/values.js'
import { checkImageRemoval, checkTag } from './image-checks.js'
import type { Scope } from './scope.js'

export type CheckDeps = Pick<ApiDeps, 'access' | 'images' | 'managerImages' | 'remote' | 'volumes'> & {
  loggedTasks: LoggedTasks
}
type Request = CheckDeps & { exchange: Exchange; scope: Scope }

const patternsMax = 10
const volumeNameLengthMax = 255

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

  labelFilter: checkLabelFilter,

  /** For the lists whose filter `name` is a regular expression. One of JavaScript's can block the daemon for hours. */
  async patternFilter(request) {
    const { exchange, scope, access } = request
    checkLabelFilter(request)
    const texts = exchange.query
      .filters('any')
      .get('name')
      .filter((name) => /[^\w./^$-]/.test(name))
    if (texts.length > patternsMax) throw scope.refusal(`filter by more than ${patternsMax} regular expressions`)
    for (const text of texts) exchange.query.usePattern(text, await access.compilePattern(text))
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

  async volume(request) {
    const { exchange, scope, volumes } = request
    const name = exchange.param('name')
    const { Labels: labels } = await volumes.inspect(name)
    if (!scope.seesShared('volume', name, labels)) throw asMissing(request, `get ${name}: no such volume`)
  },

  stackVolume: checkStackVolume,

  /** A removed volume need not be in any service. The handler checks the owner of each such copy. */
  volumeCopies(request) {
    const { exchange, scope, access } = request
    const name = exchange.param('name')
    if (access.listStacksWithVolume(name).length > 0 || !isNamedLikeOwn(scope, name)) checkStackVolume(request)
  },

  removedVolume(request) {
    checkVolumePrefix(request)
    if (!isRemovedId(request.exchange.query.text('id') ?? ''))
      throw request.scope.refusal('restore an old copy or an unused volume: ask an admin')
  },

  volumeRemoval(request) {
    const name = request.exchange.param('name')
    if (name.includes('.old-')) throw request.scope.refusal(`remove the old copy ${name}: ask an admin`)
    checkVolumePrefix(request)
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

  tag: checkTag,
  imageRemoval: checkImageRemoval,

  build({ exchange, scope, access }) {
    scope.buildLimits = access.buildLimitsOf(exchange.actor)
  },

  container: checkContainer,
  entry: checkEntry,

  /** The details of a line are the variables and labels that its log options select. */
  async containerLogs(request) {
    await checkContainer(request)
    if (!request.scope.seesValues) request.exchange.query.replace('details', [])
  },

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
    // The task's node gets the checked values, in case it would parse the client's JSON differently.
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

/** The volume may be on any node, or lost. Its node checks the owner of the data, and of each backup. */
function checkStackVolume(request: Request): void {
  const { exchange, scope, access } = request
  const name = exchange.param('name')
  const stacks = access.listStacksWithVolume(name)
  scope.volumeStack = stacks.find((stack) => scope.seesStack(stack))
  if (scope.volumeStack !== undefined) return
  throw stacks.length > 0 ? asMissing(request, describeUnknownVolume(name)) : notFound(describeUnknownVolume(name))
}

export function describeUnknownVolume(name: string): string {
  return `get ${name}: no such volume in the services of the user's stacks. If its stack was removed, deploy it with 0 replicas first`
}

/** The name only spares the nodes a question. The volume's label decides, which only its node knows. */
function checkVolumePrefix(request: Request): void {
  const name = request.exchange.param('name')
  if (!isNamedLikeOwn(request.scope, name)) throw asMissing(request, `get ${name}: no such volume in the user's stacks`)
}

function isNamedLikeOwn(scope: Scope, volume: string): boolean {
  return [...volume.slice(0, volumeNameLengthMax).matchAll(/_/g)].some(({ index }) =>
    scope.seesStack(volume.slice(0, index)),
  )
}

/** With such a filter, a viewer could try out values until one matches. */
function checkLabelFilter({ exchange, scope }: Request): void {
  if (scope.seesValues) return
  for (const filter of exchange.query.filters('any').get('label')) {
    const [key = '', value] = filter.split('=')
    if (value !== undefined && !isPublicLabel(key))
      throw scope.refusal(`filter by the value of the label ${key}, which viewers do not see: give only its name`)
  }
}

async function resolveId(request: Request, kind: 'service' | 'task', ref: string): Promise<string> {
  const object = await request.access.find(kind, ref)
  if (!request.scope.seesObject(object)) throw asMissing(request, `${kind} ${ref} not found`)
  return object.id
}

/** A grant lets a user read the object, but not change it. */
async function checkShared(request: Request, kind: Exclude<SharedKind, 'volume'>): Promise<void> {
  const { exchange, scope, access } = request
  const ref = exchange.param('id')
  const object = await access.find(kind, ref)
  const { spec } = object
  if (!scope.seesObject(object)) {
    const isRead = exchange.method === 'GET'
    if (!('ingress' in spec ? scope.seesNetwork(spec) : scope.seesShared(kind, spec.name, spec.labels))) {
      // Clients inspect the external networks of a stack first. After a 404, they would never name the missing grant.
      if (isRead && kind === 'network' && ref === spec.name && scope.rights.role === 'deployer')
        throw outsideStacks(scope, kind, ref, `An admin shares it with "skep stack grant STACK --network ${ref}"`)
      throw asMissing(request, `${kind} ${ref} not found`)
    }
    if (!isRead) throw outsideStacks(scope, kind, ref)
  }
  // The leader checks a removal again, and removes the secret of a backup only by its name.
  if (kind !== 'secret' || exchange.method !== 'DELETE') exchange.replaceParam('id', object.id)
}

/** Users reach only the containers of tasks. */
async function checkContainer(request: Request): Promise<LocatedTask> {
  const { exchange, scope, access } = request
  const ref = exchange.param('id')
  const located = await access.locateTask(ref).catch((thrown: unknown) => {
    // The error for a replaced task describes its successor.
    if (kindOf(thrown) !== 'notFound' || scope.sees('service', ref.split('.')[0])) throw thrown
  })
  if (!located) throw notFound(`No such container: ${ref}`)
  if (!scope.seesObject(located.task)) throw asMissing(request, `No such container: ${ref}`)
  scope.task = located
  return located
}

/** Whoever works in a container gets its privileges, which an admin may have given it without a grant. */
async function checkEntry(request: Request): Promise<void> {
  request.access.checkMayEnter(request.exchange.actor, (await checkContainer(request)).task)
}

/** The client gets the same error as for an object that does not exist, and the audit log gets a refusal. */
function asMissing({ exchange, scope }: Request, message: string): StatusError {
  exchange.audited?.fail(scope.refusal('access another stack'))
  return notFound(message)
}

/** The text repeats only the client's own reference, and so tells nothing of the object. */
function outsideStacks(scope: Scope, kind: string, ref: string, remedy?: string): StatusError {
  const addStack = `An admin adds a stack with "skep user update ${scope.user} --stack-add STACK"`
  const stacks = scope.rights.stacks.join(', ')
  return scope.refusal(`access ${kind} ${ref}: it is outside the user's stacks (${stacks}). ${remedy ?? addStack}`)
}
