import { invalid } from '#base/errors.js'
import type { DockerContents } from '#model/hosts/docker-contents.js'
import type { Route } from '../route.js'

export interface DockerBackend {
  read(socket?: string): Promise<DockerContents>
}

/** Not in Docker's API: what Docker runs and holds on this host. */
export function dockerRoute(docker: DockerBackend): Route {
  return {
    method: 'GET',
    path: '/skep/v1/docker',
    handle: async (exchange) => {
      const socket = exchange.query.text('socket') || undefined
      if (socket?.startsWith('/') === false)
        throw invalid("the query parameter socket must be the full path of Docker's socket")
      return exchange.json(200, await docker.read(socket))
    },
  }
}
