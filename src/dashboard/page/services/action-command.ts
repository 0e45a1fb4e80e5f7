import { joinWords } from '#base/words.js'
import type { ServiceAction } from '../../server/operations/service-actions.js'

/** The command line that does the same as the action. */
export function commandOf(action: ServiceAction, name: string): string {
  return joinWords(['skep', 'service', ...listArguments(action, name)])
}

function listArguments(action: ServiceAction, name: string): string[] {
  if (action.kind === 'scale') return ['scale', `${name}=${action.replicas}`]
  if (action.kind === 'image')
    return ['update', '--image', action.image, ...(action.sendsCredentials ? ['--with-registry-auth'] : []), name]
  return [action.kind, name]
}
