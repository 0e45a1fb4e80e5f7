import { fieldReader } from '#model/schema/json-check.js'
import type { ServiceSpec } from '#model/service.js'
import type { Silence } from '#model/services/defaults-record.js'
import { withNotedFacts } from '#model/services/service-defaults.js'

const readSections = fieldReader(['UpdateConfig', 'RollbackConfig'])
const readWords = fieldReader(['Order', 'FailureAction'])

/**
 * Notes the words that `sent` leaves out of a section that it has, because decoding gives them Swarm's values. Docker's
 * client sends an empty text for them.
 */
export function withSilentFields(spec: ServiceSpec, sent: unknown): ServiceSpec {
  const sections = readSections(sent, '')
  const lacks = (section: string, word: string): boolean =>
    Boolean(sections[section]) && !readWords(sections[section], section)[word]
  const silent: Silence[] = []
  if (lacks('UpdateConfig', 'Order')) silent.push('update-order')
  if (lacks('UpdateConfig', 'FailureAction')) silent.push('failure-action')
  if (lacks('RollbackConfig', 'Order')) silent.push('rollback-order')
  return silent.length > 0 ? withNotedFacts(spec, { silent }) : spec
}
