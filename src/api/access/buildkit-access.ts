import type { Role } from '#model/access/user.js'

const control = '/moby.buildkit.v1.Control'
const gateway = '/moby.buildkit.v1.frontend.LLBBridge'
const content = '/containerd.services.content.v1.Content'

/** The lowest role for each gRPC method on the API's port. A deployer also needs a grant for builds. */
export const buildKitAccess: Readonly<Record<string, Role>> = {
  [`${control}/Info`]: 'deployer',
  [`${control}/ListWorkers`]: 'deployer',
  [`${control}/Session`]: 'deployer',
  [`${control}/Solve`]: 'deployer',
  [`${control}/Status`]: 'deployer',
  [`${control}/ListenBuildHistory`]: 'deployer',
  [`${gateway}/Ping`]: 'deployer',
  [`${gateway}/Solve`]: 'deployer',
  [`${gateway}/Return`]: 'deployer',
  [`${gateway}/Evaluate`]: 'deployer',
  [`${gateway}/ReadFile`]: 'deployer',
  [`${gateway}/StatFile`]: 'deployer',
  [`${gateway}/ReadDir`]: 'deployer',
  [`${gateway}/Inputs`]: 'deployer',
  [`${gateway}/Warn`]: 'deployer',

  // All stacks share the cache and the records of builds.
  [`${control}/DiskUsage`]: 'admin',
  [`${control}/Prune`]: 'admin',
  [`${control}/UpdateBuildHistory`]: 'admin',
  [`${content}/Info`]: 'admin',
  [`${content}/Read`]: 'admin',
}

/** The command that calls a method, for refusals. */
export function buildKitCommandOf(method: string): string {
  if (method === `${control}/DiskUsage`) return 'buildx du'
  if (method === `${control}/Prune`) return 'builder prune'
  return buildKitAccess[method] === 'deployer' ? 'build' : 'buildx history'
}
