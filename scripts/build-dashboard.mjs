// Builds the files that only `skep dashboard` reads. They are not in dist/skep, whose size slows every command's start.
import { build } from 'esbuild'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findComponents, listBundledFiles } from './licences/components.mjs'
import { collectLicences } from './licences/notices.mjs'

/**
 * A plugin of esbuild for dist/skep: the WebSocket library is loaded from the dashboard's directory.
 * @type {import('esbuild').Plugin}
 */
export const webSocketsApart = {
  name: 'websockets-apart',
  setup: ({ onResolve }) => onResolve({ filter: /^ws$/ }, () => ({ path: './dashboard/ws.js', external: true })),
}

/**
 * Loading a module of the model has no effect. Unless esbuild knows that, the page keeps the tables and libraries of
 * each module that a used one imports.
 * @param {string} model its directory
 * @returns {import('esbuild').Plugin}
 */
const dropUnusedModel = (model) => ({
  name: 'drop-unused-model',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^(#model|\.\.?)\/.*\.js$/ }, ({ path, resolveDir }) => {
      const found = path.startsWith('#') ? join(model, path.slice('#model/'.length)) : join(resolveDir, path)
      return found.startsWith(model) ? { path: found.replace(/js$/, 'ts'), sideEffects: false } : undefined
    }),
})

/**
 * Returns the files that went into the bundles.
 * @param {string} root
 * @param {string} out
 */
export async function buildDashboard(root, out) {
  const page = join(root, 'src/dashboard/page')
  /** @satisfies {import('esbuild').BuildOptions} */
  const common = { absWorkingDir: root, bundle: true, minify: true, metafile: true, legalComments: 'none' }
  const results = await Promise.all([
    build({
      ...common,
      entryPoints: [join(page, 'main.tsx')],
      outdir: join(out, 'assets'),
      format: 'esm',
      splitting: true,
      plugins: [dropUnusedModel(join(root, 'src/model'))],
      // The first releases with `light-dark()` in CSS.
      target: ['chrome123', 'firefox120', 'safari17.5'],
    }),
    build({
      ...common,
      stdin: { contents: "export { WebSocketServer } from 'ws'", resolveDir: root },
      outfile: join(out, 'ws.js'),
      platform: 'node',
      target: 'node26',
      external: ['bufferutil', 'utf-8-validate'],
    }),
  ])
  cpSync(join(page, 'icon.svg'), join(out, 'assets/icon.svg'))
  const files = results.flatMap(listBundledFiles)
  writeFileSync(join(out, 'LICENSES.txt'), collectLicences(findComponents(root, files)))
  return files
}
