import { conflict } from '#base/errors.js'
import { listShippedMounts, shippedIdOf, shownSourceOf } from '#model/images/shipped-image.js'
import { forEach, type Check } from './check.js'

/**
 * The daemon that takes a spec leaves a mount without its id unless the stack has sent those files. The refusal comes
 * here, after the check of the rights, so that a deployer cannot test a guess about the files of another stack.
 */
export const checkShippedFiles: Check = forEach(
  ({ task }) => listShippedMounts(task),
  (mount, { name }) => {
    if (shippedIdOf(mount) === undefined)
      throw conflict(
        `no manager has the files of ${shownSourceOf(mount)}, which ${name} mounts: deploy its project again`,
      )
  },
)
