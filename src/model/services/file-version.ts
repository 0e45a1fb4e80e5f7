/**
 * A secret or config with new content is a new object with the name of the old one. The old one keeps its id, so that
 * tasks and rollbacks find it, and gets this name. Users cannot choose such a name, because it has an "@".
 */
export function earlierVersionName(name: string, id: string): string {
  return `${currentNameOf(name)}@${id}`
}

/** Whether a secret or config of this name is an earlier version, which lists leave out. */
export function isEarlierVersion(name: string): boolean {
  return name.includes('@')
}

/** The name under which users know the secret or config. */
export function currentNameOf(name: string): string {
  return name.split('@', 1)[0] ?? name
}
