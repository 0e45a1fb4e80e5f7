/** A rule of BuildKit's linter. The texts are BuildKit's (frontend/dockerfile/linter), because scripts match them. */
export interface Rule<Words extends string[] = string[]> {
  name: string
  description: string
  text: (...words: Words) => string
  /** Whether there is a page about it. */
  hasPage: boolean
  /** It has to be enabled: `# check=experimental=NAME`. */
  isExperimental: boolean
}

function rule<Words extends string[]>(
  name: string,
  description: string,
  text: (...words: Words) => string,
  { hasPage = true, isExperimental = false } = {},
): Rule<Words> {
  return { name, description, text, hasPage, isExperimental }
}

/** Docker's page about a rule, or ''. */
export function pageOf({ name, hasPage }: Pick<Rule, 'name' | 'hasPage'>): string {
  const words = name.replace(/([a-z])([A-Z])/g, '$1-$2').replace(/([A-Z]+)([A-Z][a-z])/g, '$1-$2')
  return hasPage ? `https://docs.docker.com/go/dockerfile/rule/${words.toLowerCase()}/` : ''
}

export const stageNameCasing = rule(
  'StageNameCasing',
  'Stage names should be lowercase',
  (name: string) => `Stage name '${name}' should be lowercase`,
)
export const fromAsCasing = rule(
  'FromAsCasing',
  "The 'as' keyword should match the case of the 'from' keyword",
  (from: string, as: string) => `'${as}' and '${from}' keywords' casing do not match`,
)
export const noEmptyContinuation = rule(
  'NoEmptyContinuation',
  'Empty continuation lines will become errors in a future release',
  () => 'Empty continuation line',
)
export const consistentInstructionCasing = rule(
  'ConsistentInstructionCasing',
  'All commands within the Dockerfile should use the same casing (either upper or lower)',
  (word: string, casing: string) => `Command '${word}' should match the case of the command majority (${casing})`,
)
export const duplicateStageName = rule(
  'DuplicateStageName',
  'Stage names should be unique',
  (name: string) => `Duplicate stage name ${JSON.stringify(name)}, stage names should be unique`,
)
export const reservedStageName = rule(
  'ReservedStageName',
  'Reserved words should not be used as stage names',
  (name: string) => `Stage name should not use the same name as reserved stage ${JSON.stringify(name)}`,
)
const signals = 'to prevent unintended behavior related to OS signals'
export const jsonArgsRecommended = rule(
  'JSONArgsRecommended',
  `JSON arguments recommended for ENTRYPOINT/CMD ${signals}`,
  (word: string) => `JSON arguments recommended for ${word} ${signals}`,
)
export const maintainerDeprecated = rule(
  'MaintainerDeprecated',
  'The MAINTAINER instruction is deprecated, use a label instead to define an image author',
  () => 'Maintainer instruction is deprecated in favor of using label',
)
export const undefinedArgInFrom = rule(
  'UndefinedArgInFrom',
  'FROM command must use declared ARGs',
  (name: string, hint: string) => `FROM argument '${name}' is not declared${hint}`,
)
export const workdirRelativePath = rule(
  'WorkdirRelativePath',
  'Relative workdir without an absolute workdir declared within the build can have unexpected results if the base image changes',
  (path: string) => `Relative workdir ${JSON.stringify(path)} can have unexpected results if the base image changes`,
)
export const undefinedVar = rule(
  'UndefinedVar',
  'Variables should be defined before their use',
  (name: string, hint: string) => `Usage of undefined variable '$${name}'${hint}`,
)
export const multipleInstructionsDisallowed = rule(
  'MultipleInstructionsDisallowed',
  'Multiple instructions of the same type should not be used in the same stage',
  (word: string) =>
    `Multiple ${word} instructions should not be used in the same stage because only the last one will be used`,
)
export const legacyKeyValueFormat = rule(
  'LegacyKeyValueFormat',
  'Legacy key/value format with whitespace separator should not be used',
  (word: string) => `"${word} key=value" should be used instead of legacy "${word} key value" format`,
)
export const invalidBaseImagePlatform = rule(
  'InvalidBaseImagePlatform',
  'Base image platform does not match expected target platform',
  (image: string, expected: string, actual: string) =>
    `Base image ${image} was pulled with platform "${actual}", expected "${expected}" for current build`,
  { hasPage: false },
)
const redundantPlatformText = (variable: string): string =>
  `Setting platform to predefined ${variable} in FROM is redundant as this is the default behavior`
export const redundantTargetPlatform = rule(
  'RedundantTargetPlatform',
  redundantPlatformText('$TARGETPLATFORM'),
  (variable: string) => redundantPlatformText(variable),
)
export const secretsUsedInArgOrEnv = rule(
  'SecretsUsedInArgOrEnv',
  'Sensitive data should not be used in the ARG or ENV commands',
  (keyword: string, name: string) =>
    `Do not use ARG or ENV instructions for sensitive data (${keyword} ${JSON.stringify(name)})`,
)
export const invalidDefaultArgInFrom = rule(
  'InvalidDefaultArgInFrom',
  'Default value for global ARG results in an empty or invalid base image name',
  (base: string) => `Default value for ARG ${base} results in empty or invalid base image name`,
)
export const fromPlatformFlagConstDisallowed = rule(
  'FromPlatformFlagConstDisallowed',
  'FROM --platform flag should not use a constant value',
  (platform: string) => `FROM --platform flag should not use constant value ${JSON.stringify(platform)}`,
)
export const copyIgnoredFile = rule(
  'CopyIgnoredFile',
  'Attempting to Copy file that is excluded by .dockerignore',
  (word: string, path: string) =>
    `Attempting to ${word} file ${JSON.stringify(path)} that is excluded by .dockerignore`,
)
export const invalidDefinitionDescription = rule(
  'InvalidDefinitionDescription',
  'Comment for build stage or argument should follow the format: `# <arg/stage name> <description>`. If this is not intended to be a description comment, add an empty line or comment between the instruction and the comment.',
  (keyword: string, name: string) => `Comment for ${keyword} should follow the format: \`# ${name} <description>\``,
  { isExperimental: true },
)
export const exposeProtoCasing = rule(
  'ExposeProtoCasing',
  'Protocol in EXPOSE instruction should be lowercase',
  (port: string) => `Defined protocol '${port}' in EXPOSE instruction should be lowercase`,
)
export const exposeInvalidFormat = rule(
  'ExposeInvalidFormat',
  'IP address and host-port mapping should not be used in EXPOSE instruction. This will become an error in a future release',
  (port: string) => `EXPOSE instruction should not define an IP address or host-port mapping, found '${port}'`,
)
