/** Names, labels and helpers for the containers that `skep migrate` moves. The command and the nodes share them. */

type Labels = Readonly<Record<string, string>>

/**
 * Ends the name of a moved container in Docker, where a script's `docker start` then fails. It also ends the stack's
 * name in the label of a moved service.
 */
export const movedSuffix = '-moved-to-skep'

/** On a container in skep: the id of the container in Docker that it continues. */
export const dockerIdLabel = 'skep.migration.container-id'

/** The name of a container as its owner has given it. */
export function ownNameOf(name: string): string {
  return (name.endsWith(movedSuffix) ? name.slice(0, -movedSuffix.length) : name).replace(/^\//, '')
}

/** Undefined for a plain container. One that runs an image of a project has that image's labels, but not `oneoff`. */
export function projectOfContainer(labels: Labels | undefined): string | undefined {
  return labels?.['com.docker.compose.oneoff'] === undefined ? undefined : labels['com.docker.compose.project']
}

/** The name by which a container moves: that of its Compose project, or its own. */
export function unitOfContainer(name: string, labels: Labels | undefined): string {
  return projectOfContainer(labels) ?? ownNameOf(name)
}

/**
 * The labels of a project's network or volume, without a hash of Compose before version 5. skep computes another, and
 * would replace the network or volume.
 */
export function withoutOldHash(labels: Labels | undefined): Record<string, string> {
  const { 'com.docker.compose.config-hash': _, ...rest } = labels ?? {}
  return Number.parseInt(labels?.['com.docker.compose.version'] ?? '') >= 5 ? { ...labels } : rest
}
