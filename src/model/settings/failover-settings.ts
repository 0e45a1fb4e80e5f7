import { declareSetting, parseWord } from './setting.js'
import { lowerCase } from './spelling.js'

/** The setting that a file's `x-failover` gives to its services. */
export const failoverSettings = {
  mode: declareSetting({
    on: 'service',
    label: 'skep.failover',
    help: "`auto` or `manual` [failover](failover.md#x-failover) of the service's volumes, or `off` for no standby copy; set by the file's `x-failover`",
    parse: (text, label) => parseWord(text, label, 'failover', ['auto', 'manual', 'off']),
    respell: lowerCase,
  }),
}
