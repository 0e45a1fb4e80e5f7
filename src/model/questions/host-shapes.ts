import { invalid } from '#base/errors.js'
import { encodeJson } from '#base/json-bytes.js'
import type { ClosedPort, Finding, HostReport } from '../monitoring/doctor-report.js'
import {
  complete,
  count,
  flag,
  fraction,
  listOf,
  maybe,
  oneOf,
  orNull,
  shape,
  text,
  whole,
  type Check,
} from '../schema/json-check.js'
import { pinnedImage, type ImageBuild, type NamedImage } from '../images/pinned-image.js'
import type { HostOpenPorts, OpenPort } from '../monitoring/open-ports.js'
import type { SubjectJson } from '../monitoring/problem-json.js'
import type {
  ServiceTrace,
  TracedBackend,
  TracedCheck,
  TracedNetwork,
  TracedPort,
  TraceRequest,
} from '../networks/service-trace.js'
import type { HeldClaim, PortClaim, PortHolder } from '../hosts/port-holder.js'
import type { HostPort } from '../hosts/unreachable-host.js'
import { json, type Form } from './question.js'

/* The checks of the questions about a host, its networks and its images. */

const texts = listOf(text)
/** A word that is only shown to users, so a later release may send others. */
const anyWord = <Word extends string>(): Check<Word> => text as Check<Word>

export const closedPort = complete<ClosedPort>({
  Protocol: maybe(text),
  Port: count,
  Addresses: texts,
  IsMainFamily: flag,
  Firewall: text,
  Command: text,
})

const reportFields = shape<Partial<HostReport>>({
  Hostname: text,
  NodeID: text,
  DataPathMtu: whole,
  HasWorkingTunnels: flag,
  ClosedPorts: listOf(closedPort),
  Findings: listOf(
    // Only the findings of a manager about services have a failure, and only it knows the causes.
    complete<Omit<Finding, 'Failure' | 'Incident' | 'IsEffect'>>({
      Check: text,
      Level: oneOf('ok', 'warning', 'problem'),
      Message: text,
      Remedy: maybe(text),
      Code: maybe(anyWord()),
      Subject: maybe(complete<SubjectJson>({ Kind: anyWord(), ID: text, Name: text })),
      Key: maybe(text),
      ServiceIDs: maybe(texts),
      PeerIDs: maybe(texts),
      Since: maybe(text),
    }),
  ),
})

export const hostReport: Check<HostReport> = (value, path) => ({
  Hostname: '',
  NodeID: '',
  DataPathMtu: 0,
  Findings: [],
  ...reportFields(value, path),
})

export const portClaim = complete<PortClaim>({ protocol: oneOf('tcp', 'udp', 'sctp'), address: text, port: count })

export const heldClaim = complete<HeldClaim>({
  claim: portClaim,
  holder: complete<PortHolder>({
    kind: oneOf('container', 'docker-container', 'service', 'docker-service', 'unit', 'program'),
    name: text,
    state: oneOf('present', 'away', 'gone'),
    hop: complete<PortHolder['hop']>({ from: texts, to: text }),
  }),
})

export const hostOpenPorts = complete<HostOpenPorts>({
  Hostname: text,
  NodeID: text,
  Addresses: texts,
  Ports: listOf(
    complete<OpenPort>({
      Address: text,
      Port: count,
      Protocol: text,
      Kind: anyWord(),
      Name: text,
      ServiceID: maybe(text),
      Allow: maybe(texts),
      Credential: maybe(text),
      HasNoTask: maybe(flag),
    }),
  ),
  Unknown: maybe(text),
})

export const traceRequest = complete<TraceRequest>({ service: text, network: maybe(text), container: maybe(text) })

const tracedCheck = complete<TracedCheck>({
  Address: text,
  Port: count,
  Protocol: text,
  Result: anyWord(),
  Reason: maybe(text),
  Milliseconds: maybe(fraction),
})

const tracedBackend = complete<TracedBackend>({
  TaskID: text,
  Name: text,
  Addresses: texts,
  NodeID: text,
  Hostname: text,
  Local: flag,
  Serving: flag,
  Share: fraction,
  Path: complete<TracedBackend['Path']>({ Kind: anyWord(), DataPathAddress: text, Port: count, VNI: count }),
  Checks: listOf(tracedCheck),
})

const tracedNetwork = complete<TracedNetwork>({
  ID: text,
  Name: text,
  Encrypted: flag,
  VirtualIPs: texts,
  Names: listOf(
    complete<TracedNetwork['Names'][number]>({ Name: text, Type: anyWord(), Addresses: texts, Error: maybe(text) }),
  ),
  VirtualIPChecks: listOf(tracedCheck),
  Backends: listOf(tracedBackend),
})

export const serviceTrace = complete<ServiceTrace>({
  Service: complete<ServiceTrace['Service']>({ ID: text, Name: text, EndpointMode: text }),
  From: complete<ServiceTrace['From']>({
    NodeID: text,
    Hostname: text,
    DataPathAddress: text,
    ContainerID: maybe(text),
    ContainerName: maybe(text),
  }),
  Networks: listOf(tracedNetwork),
  Ports: listOf(
    complete<TracedPort>({
      Address: maybe(text),
      Protocol: text,
      PublishedPort: count,
      TargetPort: count,
      PublishMode: text,
      Check: tracedCheck,
    }),
  ),
  Problems: texts,
})

const probedPortsMax = 2

export const hostPorts: Check<readonly HostPort[]> = (value, path) => {
  const ports = listOf(complete<HostPort>({ host: text, port: count }))(value, path)
  if (ports.length === 0 || ports.length > probedPortsMax || ports.some(({ port }) => port === 0 || port > 0xffff))
    throw invalid(`a probe needs 1 to ${probedPortsMax} addresses, each with a port`)
  return ports
}

const origin = shape<{ isInRegistry?: boolean; builder?: string; digest?: string }>({
  isInRegistry: flag,
  builder: text,
  digest: text,
})
const digestPattern = /^sha256:[0-9a-f]{64}$/

function readNamedImage(value: unknown, path: string): NamedImage {
  const image = pinnedImage.fromJson(value, path)
  const isValid = ({ id, platform }: ImageBuild): boolean => digestPattern.test(id) && /^[\w./-]{1,64}$/.test(platform)
  if (image.builds.length === 0 || !image.builds.every(isValid)) throw invalid('it names no valid image')
  const { isInRegistry = false, builder, digest = '' } = origin(value, path)
  return {
    ...image,
    isInRegistry,
    ...(builder !== undefined && { builder }),
    ...(digestPattern.test(digest) && { digest }),
  }
}

/** The fields of the pinned image have their names of the API. */
export const namedImage: Form<NamedImage | undefined> = {
  ...json(orNull(readNamedImage, undefined)),
  encode: (found) =>
    encodeJson(
      found
        ? {
            ...pinnedImage.toJson(found),
            isInRegistry: found.isInRegistry,
            builder: found.builder,
            digest: found.digest,
          }
        : null,
    ),
}
