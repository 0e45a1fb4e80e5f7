import { StatusError } from '#base/errors.js'
import { describeActor, type Actor } from '#model/access/actor.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { imageRepositoryOf } from '#model/access/grant.js'
import { isEmpty } from '#model/schema/message.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { safeUlimits } from './container-rules.js'
import { grantsOf, imageAccess, isGranted } from './owners.js'
import { deployerRights, lackOf, Refusal } from './refusal.js'
import { quoted } from './rules.js'
import type { ReadTx } from '../../store/store.js'

const openOptions: readonly string[] = [
  'CpuPeriod',
  'CpuQuota',
  'CpuShares',
  'CpusetCpus',
  'CpusetMems',
  'ExtraHosts',
  'Memory',
  'MemorySwap',
  'ReadonlyRootfs',
  'ShmSize',
] satisfies (keyof HostConfig)[]

/** The limits of the actor's builds, or undefined for an admin. Throws `forbidden` if the actor may not build. */
export function buildLimitsOf(tx: ReadTx, actor: Actor): BuildLimits | undefined {
  const stacks = deployerRights(tx, actor)?.stacks
  if (!stacks) return undefined
  const [stack = ''] = stacks
  if (!grantsOf(tx, stacks).some(({ kind }) => kind === 'build')) {
    const value = `${stack.toLowerCase().replace(/[-_.]*\*.*/, '') || 'NAME'}-*`
    throw new Refusal([lackOf(tx, `a build by ${describeActor(actor)}`, stack, { kind: 'build', value })])
  }
  const refusal = (kind: 'build' | 'image', images: readonly string[]): Refusal => refuseImages(tx, stack, kind, images)
  return {
    cacheScope: stacks.toSorted().join(' '),
    checkTags(tags) {
      const refused = tags.filter((tag) => imageAccess(tx, stacks, tag) !== 'own')
      if (refused.length > 0) throw refusal('build', refused)
    },
    isImageGranted: (image) => ['own', 'granted'].includes(imageAccess(tx, stacks, image)),
    checkImage(image, isLocal) {
      const access = imageAccess(tx, stacks, image)
      if (access === 'foreign' || (access === 'open' && isLocal)) throw refusal('image', [image])
    },
    checkDownload(address) {
      const need = { kind: 'allow', value: `Download=${hostOf(address)}` } as const
      if (!isGranted(tx, stacks, need.kind, need.value)) throw new Refusal([lackOf(tx, 'the build', stack, need)])
    },
    checkHostConfig,
  }
}

/** Throws a `Refusal` unless the actor may build the images that a deployment announces. */
export function checkBuilds(tx: ReadTx, actor: Actor, { stack, builds }: ChangeRequest): void {
  const stacks = deployerRights(tx, actor)?.stacks
  if (!stacks || !builds || stack === undefined) return
  const refused = builds.images.filter((image) => imageAccess(tx, stacks, image) !== 'own')
  if (refused.length > 0) throw refuseImages(tx, stack, 'build', refused)
}

function refuseImages(tx: ReadTx, stack: string, kind: 'build' | 'image', images: readonly string[]): Refusal {
  return new Refusal(
    images.map((image) => {
      const value = imageRepositoryOf(image)
      const need =
        value === undefined ? `${quoted(image)} is not the name of an image: only admins may use ids` : { kind, value }
      return lackOf(tx, 'the build', stack, need)
    }),
  )
}

/** The forms of addresses in which Node.js, git, curl and ssh all find the same host. */
const plainAddresses = [
  /^https?:\/\/(?:[\w.~%:+=!$&*,;-]*@)?((?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?)(?:[/?#]|$)/i,
  /^(?:git|ssh):\/\/(?:[\w.-]+@)?([\w.-]+(?::\d+)?)\/[\w.~/+-]*$/,
  /^[\w.-]+@([\w.-]+):[\w.~/+-]*$/,
]

/** The host of a URL or git repository, with its port if it has one. The error leaves out the address and its password. */
function hostOf(address: string): string {
  const [host] = plainAddresses.flatMap((form) => form.exec(address)?.[1] ?? [])
  if (host !== undefined) return host.toLowerCase()
  throw new StatusError(
    'forbidden',
    'only admins may download from an address of this form: use https://HOST/PATH or USER@HOST:PATH, without special characters',
  )
}

function checkHostConfig({ NetworkMode: network = '', Ulimits: ulimits, ...others }: HostConfig): void {
  const refused = [
    ...(['', 'default', 'bridge', 'none'].includes(network) ? [] : [`the network ${quoted(network)}`]),
    ...(ulimits ?? []).flatMap(({ Name: name = '' }) =>
      safeUlimits.includes(name) ? [] : `the ulimit ${quoted(name)}`,
    ),
    ...Object.entries(others).flatMap(([key, value]) => (isEmpty(value) || openOptions.includes(key) ? [] : key)),
  ]
  if (refused.length > 0) throw new StatusError('forbidden', `only admins may build with ${refused.join(', ')}`)
}
