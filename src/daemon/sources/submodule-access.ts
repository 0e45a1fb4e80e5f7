import { messageOf } from '#base/errors.js'
import type { CheckoutRequest } from '#manager/sources/git-host.js'
import {
  isSameServer,
  locateSubmodule,
  parseRepositoryAddress,
  type RepositoryAddress,
} from '#model/stacks/repository-address.js'
import type { Repository } from '#model/stacks/stack-source.js'
import { isNamed } from './git.js'

/** Whoever can push chooses the URL of a submodule. It may not lead a manager, or the stack's credentials, just anywhere. */
export class SubmoduleAccess {
  readonly repository: Repository
  private readonly own: RepositoryAddress
  /** The URLs that the credentials would have to be given for. */
  private readonly unnamed = new Set<string>()

  constructor(private readonly request: CheckoutRequest) {
    this.repository = request.settings.repository
    this.own = parseRepositoryAddress(request.settings.repository.url)
  }

  /** The address to fetch from, or the reason why there is none. */
  locate(parent: RepositoryAddress, url: string): RepositoryAddress | { refusal: string } {
    const { stack, mayDownload } = this.request
    const address = tryToLocate(parent, url)
    if ('refusal' in address) return address
    if (address.isSsh && !isSameServer(address, this.own))
      return { refusal: `the stack has no deploy key for ${address.host}. Use a relative URL, or HTTPS` }
    if (address.host !== this.own.host && !mayDownload(address.host))
      return {
        refusal: `it is on another host. An admin allows that with "skep stack grant ${stack} --allow Download=${address.host}"`,
      }
    // Only HTTPS can read a public repository without credentials.
    return address.isSsh && this.lacksCredentials(address) ? { refusal: this.refuseUnnamed(address) } : address
  }

  lacksCredentials({ url }: RepositoryAddress): boolean {
    return !isNamed(this.repository, url)
  }

  /** The reason for leaving out a submodule that cannot be read without credentials. */
  refuseUnnamed(address: RepositoryAddress): string {
    const { password, privateKey } = this.repository
    if (!isSameServer(address, this.own) || password + privateKey === '')
      return `${address.url} is private or has moved, and the stack has no token for ${address.host}`
    this.unnamed.add(address.url)
    return `the stack's ${address.isSsh ? 'deploy key' : 'token'} was not given for ${address.url}`
  }

  /** One command for all that `refuseUnnamed` has refused, if there are any. */
  describeRemedy(): string[] {
    const { stack, settings } = this.request
    if (this.unnamed.size === 0) return []
    const flags = [...(settings.repository.submodules ?? []), ...this.unnamed].map((url) => `--submodule ${url}`)
    return [
      `If everybody who can push may read these files, an admin allows it with "skep stack follow ${stack} ${flags.join(' ')}".`,
    ]
  }
}

function tryToLocate(parent: RepositoryAddress, url: string): RepositoryAddress | { refusal: string } {
  try {
    return locateSubmodule(parent, url)
  } catch (thrown) {
    return { refusal: messageOf(thrown) }
  }
}
