/**
 * The forms in which a message names an object that may belong to another stack, if the writer does not know who will read it.
 * `hideNames` finds a name by the form that has written it, so the sentence around it can have any words.
 *
 * Stored messages have these forms too: add one instead of changing it.
 */
export const mention = {
  service: (name: string): string => `service ${name}`,
  /** Docker's texts have the quotes. */
  quotedService: (name: string): string => `service '${name}'`,
  job: (name: string): string => `job ${name}`,
  network: (name: string): string => `network ${name}`,
  /** The next service in a chain of dependencies. */
  dependency: (name: string): string => `-> ${name}`,
  removeCommand: (name: string): string => `skep service rm ${name}`,
} as const

const placeholder = '\0'
const leads = Object.values(mention).map((write) => write(placeholder).split(placeholder)[0] ?? '')

/** Whether the word at this offset stands where `mention` puts a name. A form may begin a sentence, with a capital. */
export function isMentionAt(text: string, offset: number): boolean {
  return leads.some((lead) => text.slice(Math.max(0, offset - lead.length), offset).toLowerCase() === lead)
}
