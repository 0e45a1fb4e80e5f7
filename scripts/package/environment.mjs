// Keeps the variables that a user has exported out of the packages. NODE_OPTIONS, NODE_ENV, ESBUILD_BINARY_PATH and many
// others change what a build writes, so this lists the variables that may pass.

/** Where programs and directories are. */
const places = /^(PATH|HOME|TMPDIR|TEMP|TMP|SystemRoot)$/i
/** How npm reaches its registry. Checksums protect what it gets there. */
const network = /^((HTTPS?|NO)_PROXY|NODE_EXTRA_CA_CERTS|SSL_CERT_(FILE|DIR)|NPM_TOKEN)$/i
const npmSettings = /^npm_config_(registry|cache|userconfig|cafile|(https_|no)?proxy|\/\/.*)$/i

/** The environment for each program that has a part in making a package. */
export const cleanEnvironment = () =>
  Object.fromEntries(
    Object.entries(process.env).filter(([name]) => [places, network, npmSettings].some((kind) => kind.test(name))),
  )
