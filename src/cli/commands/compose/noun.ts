import { noun, type Noun, type Verb } from '../../command.js'
import { composeFlags } from '../../compose/root-flags.js'
import { complete } from './complete.js'
import { config } from './config.js'
import { down } from './down.js'
import { insideVerbs } from './inside.js'
import { lifecycleVerbs } from './lifecycle.js'
import { listingVerbs } from './listings.js'
import { events, logs } from './output.js'
import { projectVerbs } from './project.js'
import { ps } from './ps.js'
import { publish } from './publish.js'
import { run } from './run.js'
import { create, scale, up, watch } from './up.js'

const verbs: readonly Verb[] = [
  up,
  down,
  create,
  scale,
  watch,
  run,
  ps,
  logs,
  events,
  ...lifecycleVerbs,
  ...insideVerbs,
  ...listingVerbs,
  config,
  publish,
  ...projectVerbs,
  complete(() => verbs),
]

export const compose: Noun = {
  ...noun('compose', "Work with this directory's stack, or run its project on one host", verbs),
  flags: composeFlags,
}
