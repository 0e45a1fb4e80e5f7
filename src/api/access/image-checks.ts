import { conflict, invalid, kindOf, notFound } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import { grantCommand, imageRepositoryOf } from '#model/access/grant.js'
import { familiarName, parseReference, referenceOf, withDefaultTag } from '#model/images/image-reference.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import { listDeployersImages } from '../images/manager-images.js'
import type { Scope } from './scope.js'

type Request = Pick<ApiDeps, 'access' | 'images' | 'managerImages' | 'remote'> & { exchange: Exchange; scope: Scope }

/** A deployer may give an own name to an image that they may use, as a build from that image could. */
export async function checkTag(request: Request): Promise<void> {
  const { exchange, scope } = request
  const [source] = await findNames(request)
  exchange.replaceParam('name', source)
  const repository = exchange.query.text('repo')
  // The handler explains that it is missing.
  if (repository === undefined) return
  const target = familiarName(referenceOf(repository, exchange.query.text('tag')))
  if (isOwn(request, target)) return
  const grant = { kind: 'build', value: imageRepositoryOf(target) ?? target } as const
  const command = grantCommand(scope.rights.stacks[0] ?? 'STACK', [grant])
  throw scope.refusal(`tag an image as ${target}. Use one of the stack's own names, or ask an admin for: ${command}`)
}

/** A deployer removes only own names. The image goes with its last name, so it stays while others have one for it. */
export async function checkImageRemoval(request: Request): Promise<void> {
  const { exchange, scope } = request
  const ref = exchange.param('name')
  const own = (await findNames(request)).filter((name) => isOwn(request, name))
  if (own.length === 0) throw scope.refusal(`remove ${ref}, because the user's stacks do not build it`)
  if (exchange.query.all('platforms').length > 0)
    throw scope.refusal('remove single platforms, which other names of the image would lose too: leave out --platform')
  if (own.length > 1 && !exchange.query.flag('force'))
    throw conflict(
      `conflict: unable to delete ${shortId(ref)} (must be forced) - image is referenced in multiple repositories`,
    )
  scope.imageNames = own
}

function isOwn({ access, scope }: Request, name: string): boolean {
  return access.imageAccess(scope.rights.stacks, name) === 'own'
}

/**
 * The names that the path means, of those that the user sees. Each has a tag or digest, because the image store also
 * takes a name such as `db1` for the start of an id.
 */
async function findNames(request: Request): Promise<[string, ...string[]]> {
  const { exchange, scope } = request
  const ref = exchange.param('name')
  if (scope.seesImage(ref)) return [familiarName(withDefaultTag(parseReference(ref)))]
  const [first, ...others] = /^(sha256:)?[0-9a-f]{4,64}$/.test(ref) ? await listNamesOfId(request, ref) : []
  if (first === undefined) throw notFound(`No such image: ${ref}`)
  return [first, ...others]
}

/** A name that another manager has since given to a newer build does not count, because it would lead to that one. */
async function listNamesOfId(request: Request, ref: string): Promise<string[]> {
  const { exchange, scope, images } = request
  // The store also knows an image by the digests of its manifest and index.
  const here = await images.inspect(ref).catch((thrown: unknown) => {
    if (kindOf(thrown) !== 'notFound') throw thrown
  })
  const start = here?.Id ?? `sha256:${ref.replace('sha256:', '')}`
  const found = (await listDeployersImages(request, exchange, scope)).filter(({ Id }) => Id?.startsWith(start))
  if (new Set(found.map(({ Id }) => Id)).size > 1) throw invalid(`several images begin with ${ref}: give a longer id`)
  return found.flatMap(({ RepoTags }) => RepoTags ?? [])
}
