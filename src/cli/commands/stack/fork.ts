import { conflict } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { describeRestoreProof } from '#model/backups/restore-progress.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import { checkStackName } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import { routeLines } from '../../route-urls.js'
import { explainFailure } from '../../stack/explain-failure.js'
import { describeForkPlan, makeFork } from '../../stack/make-fork.js'
import { confirm } from '../../stack/consent.js'
import { listStackServices } from '../../stack/names.js'
import { escapeInLines } from '../../terminal-text.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'
import { readVariables } from './follow.js'

export const fork = verb({
  name: 'fork',
  summary: 'Start a sealed copy of a stack, with its data of this moment',
  details:
    'The original keeps serving. The fork reaches nobody, and only "port-forward", "exec" and "logs" reach it, unless a flag opens it. "skep deploy NAME" in the original\'s project tries a new version on it. It asks if the fork would lack data, or gets a way out.',
  usage: '[STACK] NAME',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    egress: flag.list('Let this service connect to the outside', { valueName: 'service' }),
    env: flag.list('Set a variable in all services (NAME=VALUE, or NAME for its value here)', { short: 'e' }),
    http: flag.list('Give the fork a route ([SERVICE=]NAME[/PATH]=PORT [OPTION...])', { valueName: 'route' }),
    lifetime: flag.string(
      'Remove the fork and its volumes this long after its last deployment, or "none" (default 1d, or as granted)',
    ),
    yes: flag.bool('Answer each question with yes', { short: 'y' }),
  },
  async run({ context, args, flags }) {
    const { api, stdout } = context
    const [original, stack] = [await stackNameOf(context, args.at(-2)), args.at(-1) ?? '']
    checkStackName(stack)
    const request = {
      From: original,
      Http: [...flags.http],
      Egress: [...flags.egress],
      Env: Object.entries(readVariables(context, [], flags.env)).map((pair) => pair.join('=')),
      ...(flags.lifetime !== undefined && { Lifetime: flags.lifetime }),
    }
    const plan = await api.restores.planFork(stack, request)
    const lines = [describeForkPlan(plan, original, stack), ...plan.Notes.map((note) => `Note: ${note}.`)]
    stdout.write(escapeInLines(`${lines.join('\n')}\n`))
    if (plan.Concerns.length > 0 && !(await confirm(context, flags, plan.Concerns.join('\n'), 'Fork it?'))) {
      stdout.write(`${nothingChanged}\n`)
      return 1
    }
    const agreed = { ...request, ...(plan.Without?.length && { Without: plan.Without }) }
    const ended = await makeFork(context, stack, agreed, { goesOn: `The fork goes on. See "skep status ${stack}".` })
    if (ended.Phase !== 'done') {
      const { cause = ended.Error, evidence = [] } = (await explainFailure(context, stack, ended.Revision)) ?? {}
      const state = ended.SiteError ? `runs, but ${ended.SiteError}` : `does not run: ${cause}`
      throw conflict(
        [`The fork ${stack} ${state}`, ...evidence, `It stays for now. See "skep status ${stack}".`].join('\n'),
      )
    }
    const specs = (await listStackServices(api, stack)).flatMap(({ Spec: spec }) => spec ?? [])
    stdout.write(await routeLines(api, specs, { detach: false }))
    stdout.write(
      `Stack ${stack} runs as a fork of ${original}, with its data of ${ended.Time}.\n${describeRestoreProof(ended)}`,
    )
    return 0
  },
})
