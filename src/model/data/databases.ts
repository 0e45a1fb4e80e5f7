/* Recognizes database servers and their files. */
import { splitReference } from '../images/image-reference.js'
import type { Service, ServiceSpec } from '../service.js'
import type { ImageTraits } from '../services/defaults-record.js'
import { volumeUserOf } from './local-volumes.js'
import { cleanPath, keepsData, writtenDataOf, type TaskData } from './task-data.js'

const databaseRoot = /^\/var\/lib\/(postgresql(\/data(\/pgdata)?|\/\d+\/(docker|main))?|mysql|redis)$|^\/data\/db$/
const redisImage = /(^|\/)(redis|valkey)$/
const databaseImage = /(^|\/)(postgres|mysql|mariadb|mongo|redis|valkey)$/
/** It matches a program that a command line or a script starts, but not the user in `pg_dump -U postgres`. */
const serverProgram =
  /(^|[;&\n] ?|(exec|sh -\w{0,3}c|entrypoint\.sh) )(\/[\w./-]{1,100}\/)?(postgres|mysqld|mariadbd|mongod|(redis|valkey)-server)(\s|$)/

/**
 * Unlike `isDatabaseDirectory`, this leaves out dumps and archives below the path, which servers share on purpose. Many
 * programs use `/data`, so there the image's name decides.
 */
export function isDatabaseRoot(spec: ServiceSpec, target: string): boolean {
  return databaseRoot.test(target) || (target === '/data' && redisImage.test(splitImageOf(spec).name))
}

/** False for clients and tools, which often have the server's image, its volume, or its port in their command. */
export function runsDatabaseServer(spec: ServiceSpec, image: ImageTraits | undefined): boolean {
  const { command = [], args = [] } = spec.task.container ?? {}
  const hasOwnCommand = command.length > 0 || args[0]?.startsWith('-') === false
  if (hasOwnCommand) return serverProgram.test([...command, ...args].join(' '))
  if (databaseImage.test(splitImageOf(spec).name)) return true
  return image?.listens === true && image.volumes.some((path) => isDatabaseRoot(spec, cleanPath(path)))
}

/** Lists the volumes and directories in which the service's first replica keeps a database. */
export function listDatabases(service: Pick<Service, 'id' | 'spec'>): TaskData[] {
  if (!keepsData(service.spec)) return []
  return writtenDataOf(volumeUserOf(service, 1)).filter(({ target }) => isDatabaseRoot(service.spec, target))
}

export const splitImageOf = ({ task }: ServiceSpec): ReturnType<typeof splitReference> =>
  splitReference(task.container?.image ?? '')

/** Reads 17 from the tags `17.2-alpine` and `2.19-pg17`. A tag such as `latest` or a commit's id has no version. */
export function readMajorVersion(spec: ServiceSpec): string | undefined {
  const { tag } = splitImageOf(spec)
  return (/\bpg(\d+)/.exec(tag) ?? /^v?(\d{1,2})(?:$|[.-])/.exec(tag))?.[1]
}
