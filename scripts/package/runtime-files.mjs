// Tells which files of an npm package its programs need, so that packages of skep carry no sources and tests of others.
const licence = /(^|\/)(LICEN[CS]E|COPYRIGHT|NOTICE)[^/]*$/
const hidden = /(^|\/)\./
const folders = /(^|\/)(tests?|dependencies|vendor|tools)\//
const files = /(^|\/)(([\w-]*-)?test(-[\w-]*)?\.[cm]?js|\w+\.config\.[cm]?js|tsconfig\.json|CMakeLists\.txt)$/
const sources = /\.(map|d\.[cm]?ts|ts|md|c|cc|cpp|h|hh|inc|def|S|asm|gypi?|toml|min\.js)$/
/** For other C libraries, and for single versions of Node.js in place of its stable interface. */
const otherPlatforms = /musl|\.abi\d+\./

/**
 * `path` is relative to `node_modules`. Licences stay, because they cover what is compiled into the programs.
 * @param {string} path
 */
export function isNeededAtRuntime(path) {
  if (otherPlatforms.test(path) || hidden.test(path)) return false
  return licence.test(path) || !(folders.test(path) || files.test(path) || sources.test(path))
}
