import { strict as assert } from 'node:assert'
import { chooseStack, type KnownStack, type ProjectFacts } from '#cli/stack/own-stack/choose.js'
import type { StackOriginJson } from '#model/stacks/stack-origin.js'

describe("the choice of a directory's stack", () => {
  const here = { Machine: 'laptop', Directory: '/work/shop', Repository: 'git.test/acme/shop' }
  const colleague = { ...here, Machine: 'desk', Directory: '/src/shop' }
  const secondClone = { ...here, Directory: '/staging/shop' }
  const stranger = { Machine: 'desk', Directory: '/work/shop', Repository: 'git.test/other/shop' }
  const stack = (Name: string, Origin?: StackOriginJson, keys = ['web', 'db']): KnownStack => ({
    Name,
    Services: keys.map((key) => `${Name}_${key}`),
    ...(Origin && { Origin }),
  })
  const following = (URL: string): KnownStack => ({
    ...stack('shop'),
    Source: { URL, Branch: 'main', Directory: '', Commit: '', State: 'up to date' },
  })
  const fromFiles = (name: string, ...Files: string[]): KnownStack => ({
    ...stack(name, here),
    Inputs: { Files },
  })
  const stages = [fromFiles('shop'), fromFiles('staging', 'compose.yml', 'staging.yml')]
  const both = [stack('shop', here), stack('staging', here)]
  const cases: [string, Partial<ProjectFacts>, KnownStack[], string | RegExp | undefined][] = [
    ['the stack of its name', {}, [stack('blog', stranger), stack('shop', here)], 'shop'],
    ['a stack that was deployed from it under another name', {}, [stack('prod', here)], 'prod'],
    ["the stack from a colleague's clone", {}, [stack('shop', colleague)], 'shop'],
    ['neither of staging and production', {}, both, /stacks shop, staging\. Name the one/],
    ['neither, even if the file has a name', { source: 'files' }, both, /stacks shop, staging/],
    ['neither, even if the command names files', { namedFiles: ['a.yml'] }, both, /stacks shop, staging/],
    ['the one that the command names', { source: 'command', name: 'staging' }, both, 'staging'],
    ['the one that .env names', { source: 'dotenv' }, both, 'shop'],
    ['none if the command names a new project', { source: 'command', name: 'dev' }, both, undefined],
    ['no other than .env names', { source: 'dotenv' }, [stack('prod', here)], /but \.env calls it shop/],
    [
      'neither, if a second clone has the name',
      { origin: secondClone },
      [stack('shop', here), stack('s', secondClone)],
      /stacks s, shop/,
    ],
    ['its own beside a namesake of a stranger', {}, [stack('shop', stranger), stack('mine', here)], 'mine'],
    ['the stack of the named files', { namedFiles: ['compose.yml', 'staging.yml'] }, stages, 'staging'],
    ['neither for a file that both have', { namedFiles: ['compose.yml'] }, stages, /stacks shop, staging/],
    [
      'no namesake for files that it lacks',
      { namedFiles: ['compose.yml', 'ci.yml'] },
      stages,
      /not deployed from compose.yml and ci.yml/,
    ],
    ['none for a script that names the usual file', { namedFiles: ['compose.yml'] }, [fromFiles('prod')], undefined],
    ['a namesake that remembers other files', { keys: ['app'] }, [fromFiles('shop', 'prod.yml')], 'shop'],
    [
      'no namesake from another directory',
      { origin: secondClone },
      [stack('shop', here)],
      /from \/work\/shop on laptop/,
    ],
    ['no namesake from another repository', { source: 'files' }, [stack('shop', stranger)], /may be another project's/],
    ['the stack that the file names, after a move', { source: 'files' }, [stack('shop', secondClone)], 'shop'],
    ['not the stack of a second file', {}, [stack('shop', here), stack('mon', here, ['grafana'])], 'shop'],
    ['none for files with other services', { namedFiles: ['m.yml'], keys: ['grafana'] }, both, undefined],
    ['no stack of another name for named files', { namedFiles: ['ci.yml'] }, [stack('prod', here)], undefined],
    ['a stack without an origin that the file covers', {}, [stack('shop')], 'shop'],
    ['no stack without an origin that has more', {}, [stack('shop', undefined, ['web', 'php'])], /has php, unlike/],
    ['the stack that follows its repository', { keys: ['web'] }, [following('git@git.test:acme/shop.git')], 'shop'],
    ['no stack that follows another', {}, [following('https://git.test/other/shop')], /follows git.test\/other\/shop/],
  ]
  for (const [what, facts, stacks, wanted] of cases)
    it(`takes ${what}`, () => {
      const project = { name: 'shop', source: 'directory', namedFiles: [], origin: here, keys: ['web', 'db'] } as const
      const choose = (): string | undefined => chooseStack({ ...project, ...facts }, stacks, () => 'here')?.Name
      if (wanted instanceof RegExp) assert.throws(choose, wanted)
      else assert.equal(choose(), wanted)
    })
})
