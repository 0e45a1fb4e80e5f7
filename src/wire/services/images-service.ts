import { codec } from '../encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { emptyCodec, service, unary, type CallerRole } from '../service-table.js'

/** See proto/images.proto for the fields. */
export interface ReportImagesRequest {
  images: { id: string; manifest: string }[]
  documents: string[]
}

interface FindManifestsRequest {
  image: string
}

export interface FindManifestsResponse {
  manifests: { digest: string; nodeName: string }[]
  isComplete: boolean
}

/** A blob, with the reason why a node needs it. */
export interface WantedBlob {
  image: string
  digest: string
  manifest: string
}

export interface FindSourceRequest extends WantedBlob {
  avoid: string[]
  useRegistry: boolean
  useSuspects: boolean
}

export interface BlobSource {
  kind: 'node' | 'registry' | 'wait' | 'none'
  nodeId: string
  nodeName: string
  isComplete: boolean
  hasAlternative: boolean
}

export interface TransferReport extends WantedBlob {
  source: string
  state: 'running' | 'done' | 'failed' | 'cancelled' | 'wrong'
  receivedBytes: number
  sizeBytes: number
}

export interface TransferOrder {
  stop: boolean
}

interface CheckAccessRequest {
  nodeId: string
  image: string
}

/** The most images, and the most documents, in a node's report. */
export const reportedImagesMax = 2_000
/** How often a node reports a running transfer. */
export const transferReportPeriodMs = 1_500

const nodes: readonly CallerRole[] = ['worker', 'manager']

/** Served by the leader. Other managers forward the calls to it. Each call may be repeated. */
export const imagesService = service('Images', {
  reportImages: unary(codec<ReportImagesRequest>(skep.v1.ReportImagesRequest), emptyCodec, nodes, {
    readOnly: true,
    frequent: true,
  }),
  findManifests: unary(
    codec<FindManifestsRequest>(skep.v1.FindManifestsRequest),
    codec<FindManifestsResponse>(skep.v1.FindManifestsResponse),
    nodes,
    { readOnly: true, frequent: true },
  ),
  findSource: unary(codec<FindSourceRequest>(skep.v1.FindSourceRequest), codec<BlobSource>(skep.v1.BlobSource), nodes, {
    readOnly: true,
  }),
  reportTransfer: unary(
    codec<TransferReport>(skep.v1.TransferReport),
    codec<TransferOrder>(skep.v1.TransferOrder),
    nodes,
    { readOnly: true, frequent: true },
  ),
  checkAccess: unary(codec<CheckAccessRequest>(skep.v1.CheckAccessRequest), emptyCodec, nodes, {
    readOnly: true,
    frequent: true,
  }),
})

export type ImagesMethods = typeof imagesService.methods
