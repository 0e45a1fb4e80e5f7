import type { ContainerSpec } from '../containers/container-spec.js'
import { parseReference } from './image-reference.js'

/** Asks a node whether a registry gives an image for the login of a stack. */
export interface LoginCheck {
  stack: string
  image: string
  registryAuth: string
}

/** The container's login if `image` is in the same registry as the container's own. No other registry may get it. */
export function loginFor(container: ContainerSpec | undefined, image: string): string | undefined {
  if (container?.registryAuth === undefined) return undefined
  try {
    return isLoginAddressOf(parseReference(container.image).domain, parseReference(image).domain)
      ? container.registryAuth
      : undefined
  } catch {
    // A malformed name has no registry.
    return undefined
  }
}

/** Whether the `serveraddress` of a login, such as `https://index.docker.io/v1/`, means the registry `domain`. */
export function isLoginAddressOf(address: string, domain: string): boolean {
  return hostOf(address) === hostOf(domain)
}

function hostOf(address: string): string {
  const [host = ''] = address
    .toLowerCase()
    .replace(/^https?:\/\//, '')
    .split('/', 1)
  const name = host.replace(/:443$/, '')
  return hubHosts.includes(name) ? 'docker.io' : name
}

const hubHosts = ['index.docker.io', 'registry-1.docker.io', 'registry.hub.docker.com', 'hub.docker.com']
