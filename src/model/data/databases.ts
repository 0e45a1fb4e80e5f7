/* Recognizes a database server by the path of its files, which is the same under any image name. */
import { splitReference } from '../images/image-reference.js'
import type { Service, ServiceSpec } from '../service.js'
import { volumeUserOf } from './local-volumes.js'
import { keepsData, writtenDataOf, type TaskData } from './task-data.js'

const databaseRoot = /^\/var\/lib\/(postgresql(\/data(\/pgdata)?|\/\d+\/(docker|main))?|mysql|redis)$|^\/data\/db$/

/** Unlike `isDatabaseDirectory`, this leaves out dumps and archives below the path, which servers share on purpose. */
export const isDatabaseRoot = (target: string): boolean => databaseRoot.test(target)

/** Lists the volumes and directories in which the service's first replica keeps a database. */
export function listDatabases(service: Pick<Service, 'id' | 'spec'>): TaskData[] {
  if (!keepsData(service.spec)) return []
  return writtenDataOf(volumeUserOf(service, 1)).filter(({ target }) => isDatabaseRoot(target))
}

export const splitImageOf = ({ task }: ServiceSpec): ReturnType<typeof splitReference> =>
  splitReference(task.container?.image ?? '')

/** Reads 17 from the tags `17.2-alpine` and `2.19-pg17`. A tag such as `latest` or a commit's id has no version. */
export function readMajorVersion(spec: ServiceSpec): string | undefined {
  const { tag } = splitImageOf(spec)
  return (/\bpg(\d+)/.exec(tag) ?? /^v?(\d{1,2})(?:$|[.-])/.exec(tag))?.[1]
}
