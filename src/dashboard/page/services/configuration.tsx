import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { joinWords } from '#base/words.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { formatName } from '../../format-name.js'
import { ErrorNote, Facts, Loading, Section } from '../components/layout.js'
import { LinkList } from '../components/link-list.js'
import { Time } from '../components/time.js'
import { formatBytes } from '../format.js'
import { useCall } from '../live/hooks.js'
import { isViewer } from '../live/rights.js'
import { paths } from '../paths.js'
import { HowToChange } from './how-to-change.js'
import { imageOf, listFileNames, listNetworkIds, listPorts } from './service-facts.js'

export function Configuration({ service }: { service: SwarmService }): VNode {
  const { Labels: labels = {}, TaskTemplate: task = {} } = service.Spec ?? {}
  const { Command = [], Args = [], Mounts } = task.ContainerSpec ?? {}
  const routes = labels['skep.http']
  const mounts = Mounts?.map(
    ({ Source, Type, Target = '', ImageOptions }) =>
      `${formatName(ImageOptions?.Skep?.ProjectPath || Source || Type || '')} → ${Target}`,
  ).join(', ')
  const networkIds = listNetworkIds(service)
  const networks = useCall('networks.list', undefined, { version: networkIds.join(), skip: networkIds.length === 0 })
  const networkNames = networkIds.map((id) => networks.value?.find((one) => one.id === id)?.name ?? id)
  const areNamesLoading = networkIds.length > 0 && !networks.value && networks.error === undefined
  const linkAll = (kind: 'network' | 'secret' | 'config', names: readonly string[]): VNode | false =>
    names.length > 0 && <LinkList names={names} hrefOf={(name) => paths.resources(kind, name)} />
  const facts = {
    Routes: routes && <a href={paths.routes}>{routes}</a>,
    Ports: listPorts(service).join(', '),
    Mounts: mounts,
    Networks: areNamesLoading ? <Loading what="their names" /> : linkAll('network', networkNames),
    Secrets: linkAll('secret', listFileNames(service, 'secret')),
    Configs: linkAll('config', listFileNames(service, 'config')),
    'Reserved for each task': describeAmounts(task.Resources?.Reservations),
    'Limit of each task': describeAmounts(task.Resources?.Limits),
    Constraints: task.Placement?.Constraints?.join(', '),
    Scaling: labels['skep.autoscale'],
    Canary: labels['skep.canary'],
    Created: <Time at={service.CreatedAt} />,
    ID: <code>{service.ID}</code>,
    Image: (
      <code class="service-wide" title={imageOf(service)}>
        {formatName(imageOf(service))}
      </code>
    ),
    Command: Command.length + Args.length > 0 && <code class="service-wide">{joinWords([...Command, ...Args])}</code>,
  }
  return (
    <Section title="Configuration">
      <Facts facts={facts} />
      {!isViewer.value && <HowToChange service={service} />}
    </Section>
  )
}

function describeAmounts({ NanoCPUs, MemoryBytes }: { NanoCPUs?: number; MemoryBytes?: number } = {}): string {
  return [NanoCPUs && `${NanoCPUs / 1e9} CPU`, MemoryBytes && formatBytes(MemoryBytes)].filter(Boolean).join(', ')
}

export function Variables({ service }: { service: SwarmService }): VNode | null {
  const [showsValues, setShowsValues] = useState(false)
  const names = service.Spec?.TaskTemplate?.ContainerSpec?.Env ?? []
  if (names.length === 0 || isViewer.value) return null
  const toggle = (
    <button type="button" class="service-action" onClick={() => setShowsValues(!showsValues)}>
      {showsValues ? 'Hide values' : 'Show values'}
    </button>
  )
  return (
    <Section title="Variables" aside={toggle}>
      {showsValues ? <Values service={service} /> : <VariableList variables={names.map((name) => ({ name }))} />}
    </Section>
  )
}

/** The page has the values only for as long as this is drawn. */
function Values({ service }: { service: SwarmService }): VNode {
  const { value, error } = useCall('service.variables', service.ID ?? '', { version: service.Version?.Index })
  if (value) return <VariableList variables={value} />
  return error === undefined ? <Loading what="the values" /> : <ErrorNote error={error} />
}

function VariableList({ variables }: { variables: readonly { name: string; value?: string }[] }): VNode {
  return (
    <ul class="card service-list service-variables">
      {variables.map(({ name, value }, index) => (
        <li key={index}>
          <code>{name}</code>
          {value === undefined ? (
            <span class="muted" role="img" aria-label="hidden">
              ••••••••
            </span>
          ) : (
            <code>{value}</code>
          )}
        </li>
      ))}
    </ul>
  )
}
