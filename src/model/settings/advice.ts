import { closest } from '#base/suggest.js'
import type { Carrier, Setting } from './setting.js'
import { settings } from './settings.js'

/** Where the labels of each carrier are written. */
const places: Record<Carrier, { flag: string; inFile: string }> = {
  service: { flag: '--label', inFile: '"deploy.labels"' },
  container: { flag: '--container-label', inFile: `the service's "labels"` },
  volume: { flag: '--mount with volume-label', inFile: `the volume's "labels"` },
}

/** The name of the label, with `*` for the part that users choose. */
export const shownLabel = ({ label }: Pick<Setting, 'label'>): string => label.replace(/\.$/, '.*')

/** `--http`, or `--container-label` for a setting without a flag of its own. */
export function flagOf({ flag, on }: Setting): string {
  if (!flag) return places[on].flag
  return on === 'volume' ? `--mount with ${flag.name}` : `--${flag.name}`
}

/** `skep.http in "deploy.labels"`, which works with every client. */
export function labelInFile(setting: Setting): string {
  return `${shownLabel(setting)} in ${places[setting.on].inFile}`
}

/** `use --http, or in a stack file "x-http"`. */
export function howToSet(setting: Setting): string {
  const { composeKey: key } = setting
  return `use ${flagOf(setting)}, or in a stack file ${key ? `"${key}"` : labelInFile(setting)}`
}

/** Case and separators are the most common mistakes. */
const bare = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9]/g, '')

/** The settings by their names in labels and by their flags, without `skep.` and `--`. */
const byBareName = new Map(
  settings.flatMap((setting) =>
    [setting.label.slice('skep.'.length), setting.flag?.name ?? []].flat().map((name) => [bare(name), setting]),
  ),
)

/** The setting that was probably meant by a name, which is given without `skep.` or `x-`. */
export function guessSetting(name: string): Setting | undefined {
  // A number at the end is the port of a label such as `skep.ingress.proxy-protocol.80`.
  const word = bare(name).replace(/(?<=[a-z])\d{1,5}$/, '')
  return byBareName.get(word) ?? byBareName.get(closest(word, [...byBareName.keys()]) ?? '')
}
