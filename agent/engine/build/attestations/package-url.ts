import type { Distribution, FoundPackage } from '../../packages/package-list.js'

/** A package URL, such as `pkg:deb/debian/libc6@2.36-9?distro=debian-12` (github.com/package-url/purl-spec). */
export function foundPackageUrl(one: FoundPackage, distribution?: Distribution): string {
  const { type, name } = one
  // A scope of npm, the path of a module and a group of Maven stay separate segments.
  const path = (type === 'maven' ? name.split(':') : name.split('/')).map(encodeURIComponent).join('/')
  const [, epoch, version = one.version] = (type === 'rpm' && /^(\d+):(.*)$/.exec(one.version)) || []
  const isOfSystem = type === 'deb' || type === 'apk' || type === 'rpm'
  const { id, version: release } = (isOfSystem && distribution) || { id: '', version: '' }
  const qualifiers = [
    ['arch', one.architecture],
    ['distro', id === '' || release === '' ? id : `${id}-${release}`],
    ['epoch', epoch],
    // Scanners look up advisories by the source package.
    ['upstream', upstreamOf(one)],
  ].flatMap(([key, value]) => (value ? [`${key}=${encodeURIComponent(value)}`] : []))
  const vendor = id === '' ? '' : `${encodeURIComponent(id)}/`
  const query = qualifiers.length === 0 ? '' : `?${qualifiers.join('&')}`
  return `pkg:${type}/${vendor}${path}@${encodeURIComponent(version)}${query}`
}

/** The source package, as syft writes it and grype reads it. */
function upstreamOf({ type, version, source }: FoundPackage): string | undefined {
  if (!source) return undefined
  if (type === 'rpm') return `${source.name}-${source.version.replace(/^\d+:/, '')}.src.rpm`
  return source.version === version ? source.name : `${source.name}@${source.version}`
}
