import { listOf as checkedList, shape, text as checkedText, whole } from '../schema/json-check.js'
import { int64, listOf, text, type Kind } from '../schema/kinds.js'
import { field, message, optional, part, type ModelOf } from '../schema/message.js'

const genericFields = message('GenericResource', {
  kind: field(1, '', text),
  /** The name of a unit (`GPU-0`). Absent for a count. */
  value: optional(2, '', text),
  /** How many, for a count. */
  count: optional(3, '', int64),
})
/** A generic resource of nodes: a count, or named units. */
export interface GenericResource extends ModelOf<typeof genericFields.fields> {}

type GenericResourceJson = {
  NamedResourceSpec?: { Kind?: string; Value?: string }
  DiscreteResourceSpec?: { Kind?: string; Value?: number }
}

const checkedResources = checkedList(
  shape<GenericResourceJson>({
    NamedResourceSpec: shape<{ Kind?: string; Value?: string }>({ Kind: checkedText, Value: checkedText }),
    DiscreteResourceSpec: shape<{ Kind?: string; Value?: number }>({ Kind: checkedText, Value: whole }),
  }),
)

/** In JSON, the name of an object's field says whether it is a count. */
export const genericResources: Kind<GenericResource[], GenericResourceJson[]> = {
  ...listOf(genericFields),
  fromJson: (value, path) =>
    checkedResources(value, path).flatMap(({ NamedResourceSpec: named, DiscreteResourceSpec: discrete }) => [
      ...(named ? [{ kind: named.Kind ?? '', value: named.Value ?? '' }] : []),
      ...(discrete ? [{ kind: discrete.Kind ?? '', count: discrete.Value ?? 0 }] : []),
    ]),
  toJson: (resources) =>
    resources.map(({ kind, value, count }) =>
      value !== undefined
        ? { NamedResourceSpec: { Kind: kind, Value: value } }
        : { DiscreteResourceSpec: { Kind: kind, Value: count ?? 0 } },
    ),
}

/** The kind of the GPUs that nodes find by themselves, and that `gpus` of a service reserves. */
export const gpuResource = 'gpu'

/** Resources that a node has or a task reserves. */
export const resources = message('Resources', {
  /** Billionths of a CPU. */
  nanoCpus: field(1, 'NanoCPUs', int64),
  memoryBytes: field(2, 'MemoryBytes', int64),
  generic: field(3, 'GenericResources', genericResources),
})
export interface Resources extends ModelOf<typeof resources.fields> {}

/** The limits of a task. 0 means no limit. */
const resourceLimits = message('ResourceLimits', {
  nanoCpus: field(1, 'NanoCPUs', int64),
  memoryBytes: field(2, 'MemoryBytes', int64),
  pids: field(3, 'Pids', int64),
})
export interface ResourceLimits extends ModelOf<typeof resourceLimits.fields> {}

export const resourceRequirements = message('ResourceRequirements', {
  limits: part(1, 'Limits', resourceLimits, { always: true }),
  reservations: part(2, 'Reservations', resources, { always: true }),
  /** Bytes of swap; -1 means no limit. */
  swapBytes: optional(3, 'SwapBytes', int64),
  /** 0 to 100. */
  memorySwappiness: optional(4, 'MemorySwappiness', int64),
})
export interface ResourceRequirements extends ModelOf<typeof resourceRequirements.fields> {}
