import { digestOf } from '#sys/digest.js'
import { buildkit } from './gen/buildkit.js'
import { decodeGraph, remoteFiles } from './source-graph.js'

const { Op } = buildkit.control
/** Prefix for the id of a built image, which exists nowhere else under this name. */
const resultPrefix = 'docker-image://docker.io/library/skep-build-result@'
const imageId = /^sha256:[0-9a-f]{64}$/

type Definition = buildkit.control.IDefinition

/**
 * The result of a build as a compiled graph (github.com/moby/buildkit, solver/pb/ops.proto), which clients pass to
 * other builds: an image as the source, and the end of a graph.
 */
export function resultDefinition(image: string): buildkit.control.IDefinition {
  const source = Op.encode({ source: { identifier: `${resultPrefix}${image}` } }).finish()
  const digest = digestOf(source)
  return { def: [source, Op.encode({ inputs: [{ digest, index: 0 }] }).finish()], metadata: { [digest]: {} } }
}

/**
 * The context that a client passes to a build: the result of a build here, or an address. Undefined for other graphs.
 */
export function inputContext({ def }: Definition): string | undefined {
  const image = imageOf(decodeGraph(def))
  return image === undefined ? remoteFiles(def)?.address : `docker-image://${image}`
}

/** The image of a source that refers to the result of a build here. */
export function resultImage(identifier: string): string | undefined {
  const image = identifier.startsWith(resultPrefix) ? identifier.slice(resultPrefix.length) : ''
  return imageId.test(image) ? image : undefined
}

/** The image of a graph that only contains the result of a build. */
function imageOf([first, last, ...others]: readonly buildkit.control.Op[]): string | undefined {
  // The last step only refers to the one that is meant.
  if (others.length > 0 || last?.source || last?.inputs?.length !== 1) return undefined
  return resultImage(first?.source?.identifier ?? '')
}
