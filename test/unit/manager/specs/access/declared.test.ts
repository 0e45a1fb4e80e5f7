import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { settingRules } from '#manager/specs/access/labels.js'
import { fileRule } from '#manager/specs/access/objects.js'
import type { Rule } from '#manager/specs/access/rules.js'
import { serviceRule } from '#manager/specs/access/service-rules.js'
import { allowableFields } from '#model/access/grant.js'
import { sharedNetworkLabel } from '#model/containers/shared-namespaces.js'
import { volumesFromLabel } from '#model/data/default-volumes.js'
import { externalVolumesLabel } from '#model/data/external-volumes.js'
import { baseImagesLabel } from '#model/images/base-images.js'
import { pulledImageLabel } from '#model/images/pulled-image.js'
import type { Fields } from '#model/schema/message.js'
import { configSpec, secretSpec } from '#model/secret.js'
import { serviceSpec } from '#model/service.js'
import { ownLabels } from '#model/settings/own-labels.js'
import { sealedPortsLabel, sealedRoutesLabel } from '#model/stacks/sealed-sites.js'
import { settings } from '#model/settings/settings.js'
import { projectPathsLabel, replacedPathLabel } from '#model/stacks/project-paths.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import { admin, ci, refusalOf, specOf, startTeam } from './team.js'

function findUndeclared(fields: Fields, rule: Rule<never>, path = ''): string[] {
  if (rule.isClosed) return []
  return Object.entries(fields).flatMap(([key, { kind }]) => {
    const inner = rule.fields?.[key]
    return inner ? findUndeclared(kind.fields ?? {}, inner, `${path}${key}.`) : path + key
  })
}

describe('the access of deployers', () => {
  it('is declared for every field of services, secrets and configs, at any depth', () => {
    assert.deepEqual(findUndeclared(serviceSpec.fields, serviceRule), [])
    for (const { fields } of [secretSpec, configSpec]) assert.deepEqual(findUndeclared(fields, fileRule), [])
  })

  it('is declared for every setting, in manager/specs/access/labels.ts', () => {
    assert.deepEqual(Object.keys(settingRules).sort(), settings.map(({ label }) => label).sort())
  })

  it("excludes undeclared fields and labels, and skep's own labels", async () => {
    const { control } = await startTeam()
    assert.match(
      await refusalOf(control.createService(Object.assign(specOf(), { future: 1 }), ci)),
      /only admins may set future/,
    )
    // It only spares a build of the deployer's own stack, and a rollback has to bring it back.
    await control.createService(specOf({ labels: { [buildInputsLabel]: 'x' } }, 'app', 'built'), ci)
    // The labels about project paths, shared networks and volumes_from allow nothing: mounts and joins still need their grants.
    const open: string[] = [
      buildInputsLabel,
      projectPathsLabel,
      replacedPathLabel,
      sharedNetworkLabel,
      volumesFromLabel,
      // It only keeps a volume from being created.
      externalVolumesLabel,
      // The deployment or build that takes these images needs the grants for them.
      baseImagesLabel,
      pulledImageLabel,
      // These two publish nothing.
      sealedRoutesLabel,
      sealedPortsLabel,
    ]
    const closed = ownLabels.filter(({ label }) => !open.includes(label))
    for (const { label } of [...closed, { label: 'skep.future' }, { label: 'SKEP_backup.to' }])
      assert.match(
        await refusalOf(control.createService(specOf({ labels: { [label]: 'x' } }), ci)),
        /only admins may set the label/,
      )
  })

  it('includes the port that Docker chose for a migrated service, and no other', async () => {
    const { control, grant, update } = await startTeam()
    const withPort = (PublishedPort: number, label: string, Protocol = 'tcp') =>
      specOf({
        labels: { 'skep.migration.chosen-ports': label },
        service: { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort, Protocol }] } },
      })
    await control.createService(withPort(30_000, '30000'), admin)
    assert.match(await refusalOf(update(withPort(30_000, '30000'), ci)), /--port auto/)
    await grant('app', '--port auto')
    await update(withPort(30_000, '30000'), ci)
    assert.match(await refusalOf(update(withPort(30_000, '30000', 'udp'), ci)), /--port 30000/)
    assert.match(await refusalOf(update(withPort(22, '22'), ci)), /only admins may set the label/)
  })

  it('includes the label of a migrated stack', async () => {
    const { control, update } = await startTeam()
    const labels = { 'skep.migration.ignore-keys': 'true' }
    await control.createService(specOf({ labels }), admin)
    await assert.doesNotReject(update(specOf({ labels }), ci))
  })

  it('is in the manual for each field of --allow', () => {
    const page = readFileSync('docs/reference/grants.md', 'utf8')
    assert.deepEqual(
      allowableFields.filter((name) => !page.includes(`\`${name}`)),
      [],
    )
  })
})
