import { taskSpec, type TaskSpec } from '#model/service.js'

type TaskSpecJson = ReturnType<typeof taskSpec.toJson>
type PrivilegesJson = NonNullable<NonNullable<TaskSpecJson['ContainerSpec']>['Privileges']>

/** Only `stack deploy` gives a service this label. */
const stackImageLabel = 'com.docker.stack.image'

/** The spec of tasks as the Engine API has it (moby, daemon/cluster/convert). `labels` are those of the service. */
export function encodeTaskSpec(spec: TaskSpec, labels: Record<string, string>): TaskSpecJson {
  const json = taskSpec.toJson(spec)
  const container = json.ContainerSpec
  if (!container) return json
  container.Isolation ??= 'default'
  // Docker answers with empty privileges if the client sent them, which its `stack deploy` does and other clients do not.
  // Empty objects are not stored here.
  const privileges = container.Privileges ?? (stackImageLabel in labels ? { NoNewPrivileges: false } : undefined)
  // Docker's definition does not say that these two are null if they are not set.
  if (privileges)
    container.Privileges = { CredentialSpec: null, SELinuxContext: null, ...privileges } as unknown as PrivilegesJson
  return json
}
