import { codec } from '../encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { service, unary } from '../service-table.js'

/** A certificate with its intermediates, and a request. Longer messages are refused unread. */
const messageBytesMax = 16 * 1024

export interface ReturnRequest {
  certificatePem: string
  csrPem: string
}

/**
 * Why a manager gives a node no certificate.
 * - `valid`: by the manager's clock, the node needs none.
 * - `late`: its grace is over, and no admin has consented.
 * - `removed`: it is not a member.
 * - `replaced`: the node has used a newer key since, so the caller has an old copy of its disk.
 * - `no-leader`: only a leader could tell.
 * - `failed`: signing has failed.
 */
export const returnRefusals = ['valid', 'late', 'removed', 'replaced', 'no-leader', 'failed'] as const
export type ReturnRefusal = (typeof returnRefusals)[number]

export interface ReturnResponse {
  state: 'issued' | ReturnRefusal
  isFromLeader: boolean
  certificatePem: string
  message: string
}

/** The only service for a node whose certificate is not valid; see proto/ca.proto. */
export const returnService = service('CertificateReturn', {
  ask: unary(
    codec<ReturnRequest>(skep.v1.ReturnRequest, messageBytesMax),
    codec<ReturnResponse>(skep.v1.ReturnResponse, messageBytesMax),
    ['anyone'],
    { readOnly: true },
  ),
})

export type ReturnMethods = typeof returnService.methods
