import { statSync } from 'node:fs'
import { join } from 'node:path'
import { invalid } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import type { CheckoutOrder } from '#model/stacks/checkout.js'
import { loadStackFile, type StackFile } from '../stack/load.js'

export async function loadCheckout({ stack, root, directory, files, variables }: CheckoutOrder): Promise<StackFile> {
  const cwd = join(root, directory).replace(/\/$/, '')
  if (!statSync(cwd, { throwIfNoEntry: false })?.isDirectory())
    throw invalid(`the commit has no directory ${JSON.stringify(directory)}`)
  const missing = new Set<string>()
  const file = await loadStackFile(files, {
    cwd,
    environment: variables,
    home: undefined,
    interpolate: true,
    stack,
    resolvePaths: true,
    stdin: () => Promise.reject(invalid('a Compose file of a repository cannot be "-"')),
    onMissing: (name) => missing.add(name),
  })
  // The search goes on in the directories above, whose file is another application's.
  if (files.length === 0 && file.folder !== cwd && !file.environment.get('COMPOSE_FILE'))
    throw invalid(`the directory ${JSON.stringify(directory)} has no Compose file. Name one with --compose-file`)
  // Nobody would read a warning, and the value may be a password.
  if (missing.size > 0)
    throw invalid(
      `these variables are not set: ${listSome([...missing], 10)}. Set them with "skep stack follow ${stack} --env NAME=VALUE", or write \${NAME:-} for an empty one`,
    )
  refuseBindsOfCheckout(file, root)
  return file
}

/** With a wide grant, the task would get a path of its node that has nothing to do with the repository. */
function refuseBindsOfCheckout({ services }: StackFile, root: string): void {
  for (const [key, { volumes = [] }] of Object.entries(services))
    for (const { type, source = '' } of volumes)
      if (type === 'bind' && `${source}/`.startsWith(`${root}/`))
        throw invalid(
          `service ${key} mounts .${source.slice(root.length)} of the repository, which is not on the nodes. Use "configs" for a file, and a named volume for data`,
        )
}
