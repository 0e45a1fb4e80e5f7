/** Runs `stack deploy --build --prune` unattended on a checkout. The leader starts it in a sandbox for a followed stack. */
import { chmodSync } from 'node:fs'
import { invalid, kindOf, messageOf } from '#base/errors.js'
import { ignoredSettingKeys } from '#compose/setting-keys.js'
import {
  deferForApproval,
  type CheckoutOrder,
  type CheckoutReply,
  type DeployOrder,
  type DeployResult,
} from '#model/stacks/checkout.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { withImageNames } from '../stack/built-images.js'
import { deployStack } from '../stack/deploy.js'
import { ignoredAddresses } from '../stack/ignored.js'
import type { StackFile } from '../stack/load.js'
import { ofStack, scopedName } from '../stack/names.js'
import { digestBuilds, digestStack, type BuildInputs } from './digests.js'
import { loadCheckout } from './load-checkout.js'
import { CheckoutOutput } from './output.js'

const loginVariable = 'DOCKER_AUTH_CONFIG'

export async function deployCheckout(context: Context, order: CheckoutOrder): Promise<CheckoutReply> {
  // A Compose file can name any path. From here on, only the checkout has files to read.
  chmodSync(order.programs, 0)
  try {
    const file = withImageNames(await loadCheckout(order), order.stack)
    const builds = await digestBuilds(file, order.stack)
    const digest = await digestStack(file, builds, order.variables[loginVariable])
    if (!order.deploy) return { digest }
    const result = await deploy(context, order, order.deploy, await withNeededBuilds(context, order, file, builds))
    return { digest, result }
  } catch (thrown) {
    const text = messageOf(thrown)
    const isAboutFile =
      /ENOENT|EACCES|no such file|permission denied|\/\S+ not found/i.test(text) && !text.includes('\n')
    const hint = isAboutFile ? '\nOnly the files of the repository can be read, also through links.' : ''
    return { error: text + hint, kind: kindOf(thrown) }
  }
}

/**
 * The file without `build` where the service runs an image of the same inputs. Without the build cache, as on a new leader,
 * building it again would give another image and restart the service.
 */
async function withNeededBuilds(
  { api }: Context,
  { stack, deploy: order }: CheckoutOrder,
  file: StackFile,
  builds: ReadonlyMap<string, BuildInputs>,
): Promise<StackFile> {
  const present = await api.services.list({ filters: ofStack(stack) })
  const built = new Map(present.map(({ Spec }) => [Spec?.Name, Spec?.Labels?.[buildInputsLabel]]))
  const services = { ...file.services }
  const neededBases = new Set<string>()
  for (const [key, { digest, bases }] of [...builds].reverse()) {
    const service = structuredClone(services[key])
    const isChanged = service !== undefined && built.get(scopedName(stack, key)) !== digest
    // A base's tag may name the build of a commit that has failed.
    const isNeeded = order?.buildsAll || isChanged || neededBases.has(key)
    if (isNeeded) for (const base of bases) neededBases.add(base)
    if (!service) continue
    service.deploy = { ...service.deploy, labels: { ...service.deploy?.labels, [buildInputsLabel]: digest } }
    if (!isNeeded) delete service.build
    // `useBuiltImage` does the same for a new build.
    if (!isNeeded && service.pull_policy === 'always') delete service.pull_policy
    services[key] = service
  }
  return { ...file, services }
}

async function deploy(
  context: Context,
  { stack, commit, variables }: CheckoutOrder,
  order: DeployOrder,
  file: StackFile,
): Promise<DeployResult> {
  const output = new CheckoutOutput(context)
  const { stdout, stderr } = output
  for (const warning of [...ignoredSettingKeys(file), ...ignoredAddresses(file)]) stderr.write(`${warning}\n`)
  const login = variables[loginVariable]
  // Builds also see the variables of the repository's .env file, which must not choose the client's configuration.
  const own = { DOCKER_CONFIG: '/home', SKEP_CONFIG: '/home', COMPOSE_PROGRESS: 'quiet', [loginVariable]: login ?? '' }
  const unattended = Object.create(context, {
    stdout: { value: stdout },
    stderr: { value: stderr },
    environment: { value: { ...context.environment, ...own } },
  }) as Context
  let waiting: DeployResult | undefined
  try {
    await deployStack(unattended, stack, file, {
      prune: true,
      // A tag that has moved is no change of the repository.
      resolveImage: 'changed',
      withRegistryAuth: login !== undefined,
      ...(Object.values(file.services).some(({ build }) => build) && { build: { quiet: false } }),
      commit,
      plan: false,
      ifPlan: undefined,
      yes: false,
      decide: (plan) => !(waiting = deferForApproval(plan, stack, order)),
    })
  } catch (thrown) {
    if (!(thrown instanceof ExitError)) throw thrown
    throw invalid(output.describeFailure(thrown))
  }
  return waiting ?? { state: 'applied', message: output.warnings, planId: '', concerns: [] }
}
