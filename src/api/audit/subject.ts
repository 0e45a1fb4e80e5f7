/** All that the audit log takes from a request: the names of things and rights, and never other values. */
import { joinWords } from '#base/words.js'
import type { AuditEntry } from '#model/access/audit-json.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { FindObject } from './backend.js'

export type Subject = Pick<AuditEntry, 'Action' | 'Object' | 'Stack' | 'Details'>

/** The query parameters that name the object of a route without one in its path. */
const namingParameters = ['container', 'name', 'names', 't', 'fromImage', 'repo', 'service']

/** The query parameter that completes the object of an action. */
const detailParameters: Readonly<Record<string, string>> = {
  'container cp': 'path',
  'container cp from': 'path',
  'container cp to': 'path',
  'container port-forward': 'port',
  'image pull': 'tag',
  'image push': 'tag',
}

/** Call it before the request is served, which may remove its object. */
export function subjectOfUrl(
  action: string,
  params: Readonly<Record<string, string | undefined>>,
  query: URLSearchParams,
  findObject: FindObject,
): Subject {
  const [kind = '', verb] = action.split(' ')
  const ref = Object.values(params)[0] ?? namingParameters.map((name) => query.getAll(name).join()).find(Boolean) ?? ''
  const found = ref === '' || verb === 'create' ? undefined : findObject(kind, ref)
  const detail = detailParameters[action]
  const name = joinWithColon(found?.name ?? ref, detail && query.get(detail))
  const subject = {
    Action: action,
    Object: name,
    Stack: kind === 'stack' || kind === 'backup' ? ref : (found?.stack ?? ''),
  }
  if (action === 'service update' && query.get('rollback') === 'previous') subject.Action = 'service rollback'
  if (action === 'image pull' && query.get('fromSrc')) subject.Action = 'image import'
  if (action === 'image tag') subject.Object += ` as ${joinWithColon(query.get('repo') ?? '', query.get('tag'))}`
  if (action === 'backup cp') subject.Object += ` ${joinWithColon(query.get('service') ?? '', query.get('path'))}`
  if (action === 'issuer revoke') subject.Object += ` ${params['id']}`
  if (action === 'container rename') subject.Object += ` to ${query.get('name')}`
  return subject
}

/** Adds what only the decoded body says. That is a spec of the model, or has the fields of the Engine API. */
export function withBody(subject: Subject, body: unknown): Subject {
  const { Action: action } = subject
  if (action === 'stack deploy' || action === 'stack plan') {
    const stack = textOf(fieldOf(body, 'stack'))
    const isRollback = action === 'stack deploy' && fieldOf(body, 'rollbackTo') !== undefined
    return { Action: isRollback ? 'stack rollback' : action, Object: stack || listChanged(body), Stack: stack }
  }
  if (action === 'stack grant') {
    const stack = textOf(fieldOf(body, 'Stack'))
    const isRevocation = fieldOf(body, 'Remove') !== undefined && !fieldOf(fieldOf(body, 'Add'), 'length')
    const [added, removed] = [grantFlagsOf(fieldOf(body, 'Add')), grantFlagsOf(fieldOf(body, 'Remove'))]
    const details = isRevocation ? removed : removed === '' ? added : `${added}, and revokes ${removed}`
    return {
      Action: isRevocation ? 'stack revoke' : action,
      Object: stack,
      Stack: stack,
      ...(details && { Details: details }),
    }
  }
  const labels = action.endsWith(' create') ? (fieldOf(body, 'labels') ?? fieldOf(body, 'Labels')) : undefined
  const name = textOf(fieldOf(body, 'name') ?? fieldOf(body, 'Name'))
  const image = textOf(fieldOf(body, 'Image'))
  const details = /^(user|issuer) /.test(action) ? userFlagsOf(body) : fieldOf(body, 'dropsOld') ? '--drop-old' : ''
  return {
    Action: action,
    Object: subject.Object || name || (image && `from ${image}`),
    Stack: subject.Stack || textOf(fieldOf(labels, stackLabel)),
    ...(details && { Details: details }),
  }
}

/** The fields of a user, an issuer or a rule, as the flags of `skep user` and `skep issuer`. */
const userFlags = {
  URL: 'url',
  ClientID: 'client-id',
  Scopes: 'scope',
  Claims: 'claim',
  User: 'user',
  Role: 'role',
  Stacks: 'stack',
  AddStacks: 'stack-add',
  RemoveStacks: 'stack-rm',
  RemoveKeys: 'key-rm',
}

function userFlagsOf(body: unknown): string {
  return joinWords(
    Object.entries(userFlags).flatMap(([field, flag]) =>
      [fieldOf(body, field) ?? []].flat().flatMap((value) => [`--${flag}`, textOf(value)]),
    ),
  )
}

function grantFlagsOf(grants: unknown): string {
  return joinWords(
    [grants ?? []].flat().flatMap((one) => [`--${textOf(fieldOf(one, 'Kind'))}`, textOf(fieldOf(one, 'Value'))]),
  )
}

/** The objects of a deployment that names no stack. */
function listChanged(body: unknown): string {
  return ['services', 'removedServices', 'rolledBackServices', 'networks', 'secrets', 'configs']
    .flatMap((list) => fieldOf(body, list) ?? [])
    .map((item) => textOf(fieldOf(item, 'name') ?? fieldOf(item, 'Name') ?? item))
    .join()
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '')
const joinWithColon = (name: string, detail: string | null | undefined): string => (detail ? `${name}:${detail}` : name)
