import { taskSpec, type TaskSpec } from '#model/service.js'

type TaskSpecJson = ReturnType<typeof taskSpec.toJson>
type PrivilegesJson = NonNullable<NonNullable<TaskSpecJson['ContainerSpec']>['Privileges']>

/** Whether a service with these labels comes from `stack deploy`. */
export function isOfStack(labels: Record<string, string>): boolean {
  return 'com.docker.stack.image' in labels
}

/**
 * The spec of tasks as the Engine API has it (moby, daemon/cluster/convert). `labels` are the labels of the service.
 */
export function encodeTaskSpec(
  spec: TaskSpec,
  labels: Record<string, string>,
  hasEmptyPrivileges = isOfStack(labels),
): TaskSpecJson {
  const json = taskSpec.toJson(spec)
  const container = json.ContainerSpec
  if (!container) return json
  container.Isolation ??= 'default'
  // Docker answers with empty privileges if the client sent them, which its `stack deploy` always does.
  const privileges = container.Privileges ?? (hasEmptyPrivileges ? { NoNewPrivileges: false } : undefined)
  // Docker's definition does not say that these two are null if they are not set.
  if (privileges)
    container.Privileges = { CredentialSpec: null, SELinuxContext: null, ...privileges } as unknown as PrivilegesJson
  return json
}
