// The tests start skepd many hundred times, with flags of V8 that make it refuse the code that the build has stored.
//   node compiled-daemon.cjs SKEPD              stores V8's code for all functions of SKEPD, unless it is stored
//   node --require compiled-daemon.cjs SKEPD    runs SKEPD with the stored code, or as usual if none fits
const { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } = require('node:fs')
const { createRequire } = require('node:module')
const { basename, dirname, join } = require('node:path')
const { cachedDataVersionTag, setFlagsFromString } = require('node:v8')
const { Script } = require('node:vm')

/** Labs with different versions of Node.js run at the same time. */
const folder = join(__dirname, '../../.cache/compiled-daemon', process.version)

/** V8 compares only the length of the source, so the name has to tell builds apart. The tag covers V8's flags. */
function codePathOf(program) {
  const { ino, mtimeMs } = statSync(`${program}.js`)
  return join(folder, `${cachedDataVersionTag()}-${ino}-${mtimeMs}`)
}

/** The build writes only ASCII. */
function compile(program, cachedData) {
  const filename = `${program}.js`
  return new Script(readFileSync(filename, 'latin1'), { filename, cachedData })
}

function storeCode(program) {
  const path = codePathOf(program)
  if (existsSync(path)) return
  setFlagsFromString('--no-lazy')
  const script = compile(program)
  // V8 accepts code only if it was stored with the flags of the process that loads it.
  setFlagsFromString('--lazy')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${path}.new`, script.createCachedData(), { flush: true })
  renameSync(`${path}.new`, path)
}

function readCode(program) {
  try {
    return readFileSync(codePathOf(program))
  } catch {
    return undefined
  }
}

function useStoredCode() {
  const loadAsUsual = require.extensions['.js']
  require.extensions['.js'] = (loaded, path) => {
    const code = basename(path) === 'skepd' && readCode(path)
    if (!code) return loadAsUsual(loaded, path)
    return compile(path, code).runInThisContext()(loaded.exports, createRequire(path), loaded, path, dirname(path))
  }
}

if (require.main === module) storeCode(process.argv[2])
else useStoredCode()
