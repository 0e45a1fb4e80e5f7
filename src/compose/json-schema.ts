/** The part of JSON Schema (draft-07, which the YAML language server of most editors reads) that Compose files need. */
export interface JsonSchema {
  description?: string
  type?: readonly ('string' | 'number' | 'boolean' | 'null' | 'object' | 'array')[]
  enum?: readonly (string | null)[]
  pattern?: string
  anyOf?: readonly JsonSchema[]
  items?: JsonSchema
  properties?: Record<string, JsonSchema>
  patternProperties?: Record<string, JsonSchema>
  additionalProperties?: JsonSchema | false
  propertyNames?: JsonSchema
  required?: readonly string[]
}

/** A variable may stand for a number or a flag, and a key without a value counts as absent. */
export const scalarSchema: JsonSchema = { type: ['string', 'number', 'boolean', 'null'] }

export const anyOf = (...forms: JsonSchema[]): JsonSchema => ({ anyOf: forms })

export const arraySchema = (items: JsonSchema): JsonSchema => ({ type: ['array', 'null'], items })

/** One of the words, or a text with a variable. */
export const wordsSchema = (words: readonly string[]): JsonSchema =>
  anyOf({ enum: [...words, null] }, { type: ['string'], pattern: '\\$' })
