import { invalid } from '#base/errors.js'
import { parsePaths } from './backup-settings.js'
import { declareSetting, parseWord } from './setting.js'
import { lowerCase } from './spelling.js'

export const failoverSince = '0.6.0'

const option = { on: 'service', since: failoverSince, isForAgents: false } as const

/** The settings that a file's `x-failover` gives to its services. */
export const failoverSettings = {
  mode: declareSetting({
    ...option,
    label: 'skep.failover',
    help: "`auto` or `manual` [failover](failover.md#x-failover) of the service's volumes; set by the file's `x-failover`",
    parse: (text, label) => parseWord(text, label, 'failover', ['auto', 'manual']),
    respell: lowerCase,
    feature: { name: 'x-failover' },
  }),

  paths: declareSetting({
    ...option,
    label: 'skep.failover.paths',
    help: "JSON with `off` for paths in the container whose volumes get no standby copy; set by a volume's `x-failover`",
    feature: false,
    parse: (text, label) =>
      parsePaths(text, label, (value) => {
        if (value !== 'off')
          throw invalid(`the label ${label} can only leave volumes out: write off, or remove the path`)
        return value
      }),
  }),
}
