import type { VNode } from 'preact'
import { joinWords } from '#base/words.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { stackOf } from '#model/monitoring/health.js'
import { CommandLine } from '../components/layout.js'
import { serviceName } from '../live/objects.js'

/** The dashboard changes no setting but the image and the replicas: the next deployment of the file would undo it. */
export function HowToChange({ service }: { service: SwarmService }): VNode {
  const stack = stackOf(service)
  if (stack !== '')
    return (
      <p class="muted">
        To change a variable or another setting, edit the Compose file of {stack}, and deploy it again. Here you can
        change only the image and the replicas.
      </p>
    )
  return (
    <>
      <p class="muted">Here you can change only the image and the replicas. To change a variable, run:</p>
      <CommandLine command={`skep service update --env-add NAME=VALUE ${joinWords([serviceName(service)])}`} />
    </>
  )
}
