import { StatusError } from '#base/errors.js'

/* An admin can protect a stack. Then nobody, admins included, can remove it or its volumes, or end their backups. */

/** `what` continues the sentence "stack NAME is protected, so". */
export function protectedError(stack: string, what: string): StatusError {
  return new StatusError(
    'forbidden',
    `stack ${stack} is protected, so ${what}. An admin can allow that with: skep stack unprotect ${stack}`,
  )
}
