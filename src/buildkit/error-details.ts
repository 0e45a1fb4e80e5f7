import protobuf from 'protobufjs/minimal.js'
import { DockerfileError } from '#model/builds/dockerfile-error.js'

/** The details go into a header, whose size clients limit. */
const detailsBytesMax = 6000
/** Lines before and after the instruction that clients show. */
const surroundingLines = 2

/**
 * Where in the Dockerfile a build failed, for the header `grpc-status-details-bin`: a `google.rpc.Status` with BuildKit's
 * `errdefs.Source` (github.com/moby/buildkit, solver/errdefs). Clients print these lines. Undefined for other errors.
 */
export function sourceDetails(thrown: unknown, code: number, message: string): Buffer | undefined {
  if (!(thrown instanceof DockerfileError) || !thrown.source) return undefined
  const { source, lines } = thrown
  // Lines that are not shown only count.
  const text = source.text
    .split('\n')
    .slice(0, lines.last + surroundingLines)
    .map((line, n) => (n + 1 < lines.first - surroundingLines ? '' : line))
    .join('\n')
  const value = JSON.stringify({
    info: { filename: source.name, data: Buffer.from(text).toString('base64') },
    ranges: [{ start: { line: lines.first }, end: { line: lines.last } }],
  })
  const writer = protobuf.Writer.create()
  writer.uint32(0x08).int32(code).uint32(0x12).string(message)
  writer.uint32(0x1a).fork()
  writer.uint32(0x0a).string('github.com/moby/buildkit/errdefs.Source+json')
  writer.uint32(0x12).string(value).ldelim()
  const details = Buffer.from(writer.finish())
  return details.length > detailsBytesMax ? undefined : details
}
