import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { RefusalsJson } from '#model/access/grant.js'
import { isCurrent, isJob } from '#model/monitoring/health.js'
import type { ServiceAction } from '../../server/operations/service-actions.js'
import { ActionDialog } from '../components/dialog.js'
import { Plan } from '../components/plan.js'
import { formatCount, formatImage, withoutDigest } from '../format.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { serviceName } from '../live/objects.js'
import { mayDeploy } from '../live/rights.js'
import { commandOf } from './action-command.js'
import { imageOf, replicasOf } from './service-facts.js'
import type { ServiceProps } from './task-rows.js'
import { countProgress } from './update-progress.js'

export type ActionKind = ServiceAction['kind']

function labelOf(kind: ActionKind, service: SwarmService): string {
  const restart = isJob(service) ? 'Run again' : 'Restart'
  const rollback = service.Skep?.PreviousIsNewer ? 'Undo the rollback' : 'Roll back'
  return { scale: 'Scale', restart, image: 'Update image', rollback, promote: 'Promote canary', run: 'Run now' }[kind]
}

interface ActionButtonsProps {
  service: SwarmService
  refusals: RefusalsJson | undefined
  /** Rolling back and promoting stand beside the update that they are about. */
  place: 'header' | 'update'
  onChoose(kind: ActionKind): void
}

export function ActionButtons({ service, refusals, place, onChoose }: ActionButtonsProps): VNode | null {
  if (!mayDeploy.value || !refusals) return null
  const kinds: (ActionKind | false)[] =
    place === 'header'
      ? [replicasOf(service) !== undefined && 'scale', service.Skep?.Schedule ? 'run' : 'restart', 'image']
      : [service.PreviousSpec !== undefined && 'rollback', service.Skep?.Canary?.State === 'waiting' && 'promote']
  return (
    <>
      {kinds.map(
        (kind) =>
          kind &&
          refusals[kind === 'rollback' ? 'Rollback' : 'Update'] === undefined && (
            <button
              key={kind}
              type="button"
              class={kind === 'promote' ? 'primary' : 'service-action'}
              onClick={() => onChoose(kind)}
            >
              {labelOf(kind, service)}
            </button>
          ),
      )}
    </>
  )
}

interface ServiceActionDialogProps extends ServiceProps {
  kind: ActionKind
  onWarnings(warnings: readonly string[]): void
  onClose(): void
}

/** Plans an action, and applies the plan that it shows. */
export function ServiceActionDialog({ kind, service, tasks, onWarnings, onClose }: ServiceActionDialogProps): VNode {
  const [id, name, label] = [service.ID ?? '', serviceName(service), labelOf(kind, service)]
  const [action, setAction] = useState(() => createAction(kind, service))
  // A look-up sends credentials to the registry that the name begins with, so a half-typed name is not planned.
  const [plannedImage, setPlannedImage] = useState<string>()
  const [attempts, setAttempts] = useState(0)
  const isTyping = action.kind === 'image' && action.image !== plannedImage
  const isEmpty = action.kind === 'scale' ? action.replicas === '' : action.kind === 'image' && action.image === ''
  const { value, error } = useCall('service.plan', { id, action }, { version: attempts, skip: isTyping || isEmpty })
  const plan = isTyping || error !== undefined ? undefined : value
  const isRefused = !plan || plan.Errors.length > 0
  const isIdle = kind !== 'promote' && kind !== 'run' && plan?.Changes.length === 0
  const confirm = async (): Promise<void> => {
    try {
      onWarnings(await call('service.apply', { id, action, planId: plan?.Id ?? '' }))
    } catch (thrown) {
      setAttempts(attempts + 1)
      throw thrown
    }
  }
  return (
    <ActionDialog
      title={`${label}: ${name}`}
      command={commandOf(action, name)}
      confirmLabel={label}
      isDangerous={plan?.Changes.some(({ Replaced, Stopped }) => Replaced + Stopped > 0) || kind === 'promote'}
      isDisabled={isRefused || isIdle}
      onConfirm={confirm}
      onClose={onClose}
    >
      {action.kind === 'scale' && (
        <label class="service-field">
          Replicas
          <input
            type="number"
            min="0"
            value={action.replicas}
            onInput={({ currentTarget }) => setAction({ ...action, replicas: currentTarget.value })}
          />
        </label>
      )}
      {action.kind === 'image' && (
        <ImageFields action={action} onChange={setAction} onPlan={() => setPlannedImage(action.image)} />
      )}
      <Plan
        plan={plan}
        error={error}
        summary={describeWithoutChanges(kind, { service, tasks })}
        hint={isTyping ? 'Enter an image, and choose Show plan.' : isEmpty && 'Fill in the field.'}
      />
    </ActionDialog>
  )
}

function createAction(kind: ActionKind, service: SwarmService): ServiceAction {
  if (kind === 'scale') return { kind, replicas: String(replicasOf(service)) }
  return kind === 'image' ? { kind, image: withoutDigest(imageOf(service)), sendsCredentials: false } : { kind }
}

interface ImageFieldsProps {
  action: Extract<ServiceAction, { kind: 'image' }>
  onChange(action: ServiceAction): void
  onPlan(): void
}

function ImageFields({ action, onChange, onPlan }: ImageFieldsProps): VNode {
  const planOnEnter = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter') return
    event.preventDefault()
    onPlan()
  }
  return (
    <>
      <div class="service-field-row">
        <label class="service-field">
          Image
          <input
            value={action.image}
            spellcheck={false}
            autocapitalize="off"
            onInput={({ currentTarget }) => onChange({ ...action, image: currentTarget.value.trim() })}
            onKeyDown={planOnEnter}
          />
        </label>
        <button type="button" onClick={onPlan}>
          Show plan
        </button>
      </div>
      <label class="service-check">
        <input
          type="checkbox"
          checked={action.sendsCredentials}
          onChange={({ currentTarget }) => onChange({ ...action, sendsCredentials: currentTarget.checked })}
        />
        Send my credentials for the registry to the nodes
      </label>
    </>
  )
}

/** The managers make no plans of promotions and runs. */
function describeWithoutChanges(kind: ActionKind, { service, tasks }: ServiceProps): string {
  const [name, image] = [serviceName(service), formatImage(imageOf(service))]
  if (kind === 'promote')
    return `${name}: replaces ${formatCount(countProgress({ service, tasks }).old, 'more task')} with the canary's version, of image ${image}`
  if (kind !== 'run') return 'Nothing to do.'
  const overlap = tasks.some(isCurrent)
    ? '. A run is in progress. The job’s --schedule-overlap decides whether it is replaced'
    : ''
  return `${name}: starts a run of image ${image}${overlap}`
}
