import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { Node } from '#model/engine-api/swarm.js'
import { ActionDialog } from '../components/dialog.js'
import { ErrorNote, Section } from '../components/layout.js'
import { Dot } from '../components/status.js'
import { call } from '../live/connection.js'
import { useCall, type CallState } from '../live/hooks.js'
import { nodeName } from '../live/objects.js'
import { isAdmin } from '../live/rights.js'
import { hasLeader, nodes } from '../live/state.js'
import { isReadOnly } from '../settings.js'
import { describeActivation, describeDrain, describeProgress, formatCommand, type Step } from './availability-steps.js'

const progressEveryMs = 1_000

interface DialogProps {
  node: Node
  onClose(): void
}

export function AvailabilityButtons({ node }: { node: Node }): VNode | null {
  const [asked, setAsked] = useState<'drain' | 'active'>()
  const availability = node.Spec?.Availability
  const onClose = (): void => setAsked(undefined)
  if (isReadOnly || !isAdmin.value) return null
  return (
    <>
      {availability !== 'active' && (
        <button type="button" class="primary" disabled={!hasLeader.value} onClick={() => setAsked('active')}>
          Activate
        </button>
      )}
      {availability !== 'drain' && (
        <button type="button" disabled={!hasLeader.value} onClick={() => setAsked('drain')}>
          Drain
        </button>
      )}
      {asked === 'drain' && <DrainDialog node={node} onClose={onClose} />}
      {asked === 'active' && <ActivateDialog node={node} onClose={onClose} />}
    </>
  )
}

function DrainDialog(props: DialogProps): VNode {
  const [attempts, setAttempts] = useState(0)
  const plan = useCall('node.planDrain', { id: props.node.ID ?? '' }, { version: attempts })
  const steps = plan.value && describeDrain(plan.value)
  return (
    <PlanDialog {...props} availability="drain" plan={plan} steps={steps} onRefused={() => setAttempts(attempts + 1)} />
  )
}

function ActivateDialog(props: DialogProps): VNode {
  const [attempts, setAttempts] = useState(0)
  const plan = useCall('node.planActivation', { id: props.node.ID ?? '' }, { version: attempts })
  const steps = plan.value && describeActivation(plan.value)
  return (
    <PlanDialog
      {...props}
      availability="active"
      plan={plan}
      steps={steps}
      onRefused={() => setAttempts(attempts + 1)}
    />
  )
}

interface PlanDialogProps extends DialogProps {
  availability: 'drain' | 'active'
  plan: CallState<{ ID: string }>
  steps: readonly Step[] | undefined
  onRefused(): void
}

/** Applies the plan that it shows, and no other. */
function PlanDialog({ node, availability, plan: { value, error }, steps, onRefused, onClose }: PlanDialogProps): VNode {
  const label = availability === 'drain' ? 'Drain' : 'Activate'
  const confirm = async (): Promise<void> => {
    try {
      await call('node.setAvailability', { id: node.ID ?? '', availability, planId: value?.ID ?? '' })
    } catch (thrown) {
      onRefused()
      throw thrown
    }
  }
  return (
    <ActionDialog
      title={`${label} ${nodeName(node)}?`}
      command={formatCommand(node, nodes.value.values(), availability)}
      confirmLabel={label}
      isDangerous={availability === 'drain'}
      isDisabled={!value || error !== undefined}
      onConfirm={confirm}
      onClose={onClose}
    >
      {error === undefined && (steps ? <Steps steps={steps} /> : <p class="muted">Planning…</p>)}
      <ErrorNote error={error} />
    </ActionDialog>
  )
}

/** The volumes that leave the node, and the tasks that wait for those that stay. */
export function DrainProgress({ node }: { node: Node }): VNode | null {
  const options = { everyMs: progressEveryMs, skip: !hasLeader.value }
  const moves = useCall('volumes.moves', undefined, options)
  const warnings = useCall('node.warnings', { id: node.ID ?? '' }, { ...options, skip: options.skip || !isAdmin.value })
  const steps = describeProgress(node, moves.value ?? [], warnings.value ?? [])
  return steps.length === 0 ? null : (
    <Section title="Volumes">
      <div class="card padded">
        <Steps steps={steps} />
      </div>
    </Section>
  )
}

function Steps({ steps }: { steps: readonly Step[] }): VNode {
  return (
    <ul class="node-steps">
      {steps.map(({ tone, text }) => (
        <li key={text}>
          <Dot tone={tone} />
          {text}
        </li>
      ))}
    </ul>
  )
}
