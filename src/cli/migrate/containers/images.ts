import { splitReference } from '#model/images/image-reference.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { labelOf } from '../../compose/names.js'
import type { Swarms } from '../hosts.js'
import { findImage, pullInsteadOfCopy } from '../images.js'
import { findRecord, labelsOf, onEachHost, type Container } from './containers.js'

export const imageNameOf = ({ details }: Container): string => details.Config?.Image ?? ''

/** Gets the images that the containers run, whatever their names mean in Docker by now, and records skep's ids. */
export async function copyContainerImages(swarms: Swarms, entry: Entry): Promise<void> {
  await onEachHost(swarms, 'docker', entry, async (containers, host) => {
    const inUse = (await host.skep.containers.list({ all: true })).map(({ ImageID }) => ImageID)
    const copies = new Map<string, string>()
    // Of two images with one name, the newer container's gets it.
    const createdMs = ({ details }: Container): number => Date.parse(details.Created ?? '')
    for (const one of containers.toSorted((a, b) => createdMs(a) - createdMs(b))) {
      const id = one.details.Image ?? ''
      let copy = copies.get(id)
      for (const name of listNames(one)) {
        const present = (await findImage(host.skep, name))?.Id
        // Another image under the name would make `compose up` replace the containers that skep has already.
        const isTaken = (present !== undefined && inUse.includes(present)) || id.includes(name)
        const Id: string = copy ?? (await pullInsteadOfCopy(swarms.context, host, id, name))
        copy = (await host.run({ Kind: 'copy-image', Id, Name: isTaken ? Id : name })).Id
      }
      const record = findRecord(entry, one)
      if (copy === undefined || !record) continue
      copies.set(id, copy)
      record.Image = copy
    }
  })
}

/** Compose 1 has joined the name of an image that it builds with an underscore, where `compose up` looks for a hyphen. */
function listNames(one: Container): string[] {
  const [name, service] = [imageNameOf(one), labelsOf(one)[labelOf.service]]
  return splitReference(name).name === `${one.unit}_${service}` ? [name, `${one.unit}-${service}`] : [name]
}
