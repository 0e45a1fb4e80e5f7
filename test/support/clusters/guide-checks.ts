import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { repositoryRoot } from '../../lab/lab-paths.js'

/** The value of `x-traffic-check` in a row of the guide's table of checks. */
export function readGuideCheck(software: string): object {
  const lines = readFileSync(join(repositoryRoot, 'docs/guides/clusters.md'), 'utf8').split('\n')
  const row = lines.find((line) => line.startsWith(`| ${software} |`) || line.startsWith(`| [${software}](`))
  const [, check] = /`x-traffic-check: ([^`]+)`/.exec(row ?? '') ?? []
  assert.ok(check, `the guide has no traffic check for ${software}`)
  return parse(check.replaceAll('\\|', '|')) as object
}
