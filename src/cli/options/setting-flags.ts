import { flag, type FlagTable } from '#base/flags.js'
import type { Carrier, Setting, SettingFlag } from '#model/settings/setting.js'
import { labelTextFor, respellLabels, settings } from '#model/settings/settings.js'

type Labels = Record<string, string>

/** The settings of a carrier whose flags need no code of their own. */
function flagsOf(on: Carrier): (SettingFlag & { help: string; setting: Setting })[] {
  return settings.flatMap((setting) =>
    setting.on === on && setting.flag?.help ? [{ ...setting.flag, help: setting.flag.help, setting }] : [],
  )
}

/** The flags that set labels of these carriers. The daemon checks their values. */
export function settingFlags(...carriers: Carrier[]): FlagTable {
  return Object.fromEntries(
    carriers
      .flatMap(flagsOf)
      .map(({ name, help, valueName, shownDefault, sets }) => [
        name,
        sets === undefined
          ? flag.string(help, { shownDefault, ...(valueName !== undefined && { valueName }) })
          : flag.bool(help),
      ]),
  )
}

/** The labels after the flags that were given, in their stored spelling. */
export function withSettingFlags(
  on: Carrier,
  labels: Labels | undefined,
  values: Readonly<Record<string, unknown>>,
  given: ReadonlySet<string>,
): Labels {
  const edited = respellLabels(on, labels ?? {})
  for (const { name, sets, setting } of flagsOf(on).filter((one) => given.has(one.name))) {
    const value = values[name]
    const text = typeof value === 'string' ? labelTextFor(setting, value) : value === true ? sets : undefined
    if (text === undefined) delete edited[setting.label]
    else edited[setting.label] = text
  }
  return edited
}
