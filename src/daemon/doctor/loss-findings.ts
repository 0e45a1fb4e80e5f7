import { asSentence } from '#base/sentence.js'
import { vanishedRemedy } from '#engine/volume/volume-contents.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { describeLoss, lossesMax, lossesOf } from '#model/data/volume-loss.js'
import type { Finding } from '#model/monitoring/doctor-report.js'

/** The volumes of this host that have vanished, or have lost most of their content. */
export async function lossFindings(volumes: Pick<VolumeStore, 'contents' | 'listLabels'>): Promise<Finding[]> {
  const about = (name: string): Pick<Finding, 'Check' | 'Level' | 'Subject'> => ({
    Check: 'volume data',
    Level: 'problem',
    Subject: { Kind: 'volume', ID: name, Name: name },
  })
  const findings = (await volumes.contents.listVanished()).map(
    (name): Finding => ({
      ...about(name),
      Code: 'volume-vanished',
      Message: asSentence(volumes.contents.describeVanished(name)),
      Remedy: asSentence(vanishedRemedy(name)),
    }),
  )
  for (const [name, labels] of volumes.listLabels()) {
    const losses = lossesOf(labels)
    if (losses.length === 0) continue
    const limit = losses.length >= lossesMax ? ' No copies are kept for further losses.' : ''
    findings.push({
      ...about(name),
      Code: 'volume-shrunk',
      Message: `Volume ${name} has lost most of its content. ${asSentence(losses.map(describeLoss).join('. Then '))}${limit}`,
      Remedy: `Restore an earlier copy from "skep volume copies ${name}" with "skep volume restore --id ID ${name}". If the loss was intended, run "skep volume confirm ${name}".`,
    })
  }
  return findings
}
