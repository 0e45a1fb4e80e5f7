import type { ImageManifestSummary, ImageSummary } from '#model/engine-api/image.js'
import type { Context } from '../../context.js'
import { renderTable } from '../../table.js'
import { shortId } from '#base/short-id.js'
import { humanSize } from '#base/byte-size.js'

const header = ['IMAGE', 'ID', 'DISK USAGE', 'CONTENT SIZE', 'EXTRA']

/** `images --tree`: each image with its platforms, those on the host first. `U` marks what containers use. */
export function printImageTree({ stdout }: Pick<Context, 'stdout'>, images: readonly ImageSummary[]): void {
  const rows = [...images].sort((a, b) => (b.Created ?? 0) - (a.Created ?? 0)).flatMap((image) => rowsOf(image))
  stdout.write(renderTable([header, ...rows]))
}

function rowsOf(image: ImageSummary): string[][] {
  const images = (image.Manifests ?? []).filter(({ Kind: kind }) => kind === 'image')
  const isHere = ({ Available: available }: ImageManifestSummary): boolean => available !== false
  const manifests = [...images.filter(isHere), ...images.filter((manifest) => !isHere(manifest))]
  const sum = (of: (manifest: ImageManifestSummary) => number | undefined): number =>
    manifests.reduce((total, manifest) => total + (of(manifest) ?? 0), 0)
  const total = manifests.length === 0 ? (image.Size ?? 0) : sum(({ Size: size }) => size?.Total)
  const content = sum(({ Size: size }) => size?.Content)
  const names = (image.RepoTags ?? []).length > 0 ? (image.RepoTags ?? []) : ['<untagged>']
  // Other names of the same image follow the first one.
  return [
    [
      names[0] ?? '',
      shortId(image.Id ?? ''),
      humanSize(total, 3),
      humanSize(content, 3),
      manifests.some(isInUse) ? 'U' : '',
    ],
    ...names.slice(1).map((name) => [name, '', '', '', '']),
    ...manifests.map((manifest, i) => [
      `${i + 1 < manifests.length ? '├─' : '└─'} ${platformText(manifest)}`,
      shortId(manifest.ID ?? ''),
      humanSize(manifest.Size?.Total ?? 0, 3),
      humanSize(manifest.Size?.Content ?? 0, 3),
      isInUse(manifest) ? 'U' : '',
    ]),
  ]
}

function isInUse({ ImageData: data }: ImageManifestSummary): boolean {
  return (data?.Containers ?? []).length > 0
}

function platformText({ ImageData: data }: ImageManifestSummary): string {
  const { os = '', architecture = '', variant = '' } = data?.Platform ?? {}
  return [os, architecture, variant].filter((part) => part !== '').join('/')
}
