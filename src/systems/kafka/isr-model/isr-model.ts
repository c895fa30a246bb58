import { always } from '../../../checkers/always.ts'
import { each } from '../../../checkers/each.ts'
import type { Property } from '../../../checkers/property.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import * as is from '../../../options/checks.ts'
import { withoutUndefined } from '../../../options/defaults.ts'
import { stepModel } from '../../../problems/step-model.ts'
import { selectKafkaRules } from '../bugs.ts'
import type { ReplicationVariant } from '../rules.ts'
import { type IsrModel, type ModelSettings, stepsOf } from './steps.ts'

/** How large the model is, and which rules it goes by; all of it optional. */
export interface IsrModelOptions {
  /** 3 unless told. */
  readonly replicas?: number
  /** How many are written; 2 unless told. */
  readonly records?: number
  /** Epochs count from 0; 2 unless told. */
  readonly maxLeaderEpoch?: number
  /** Whether of replicas that are alike only the first takes a step: fewer states, counterexamples as short. Not so unless told. */
  readonly symmetry?: boolean
  /** `kip-320` unless told. */
  readonly replication?: Exclude<ReplicationVariant, 'kip-966'>
  /** One of the planted bugs that the model is fine enough for. */
  readonly bug?:
    | 'truncates-to-its-watermark'
    | 'asks-for-one-epoch'
    | 'counts-followers-of-other-epochs'
    | 'joins-at-the-watermark'
}

const model = stepModel<IsrModel, ModelSettings>(
  'isr-model',
  ({ replicas }) => {
    const ids = Array.from({ length: replicas }, (_, place) => `b${place + 1}`)
    return {
      replicas: Object.fromEntries(
        ids.map((id) => [id, { leader: null, isr: [], epoch: -1, highWatermark: 0, log: [] }]),
      ),
      decisions: [],
      isr: ids,
      written: 0,
    }
  },
  stepsOf,
)

/**
 * The replication of one partition as one node without messages, small enough for `verify`. Its steps are those of the TLA+
 * modules in hachikuji/kafka-specification.
 */
export const isrModel: NodeFactory<IsrModel, IsrModelOptions> = Object.assign(
  (options: IsrModelOptions = {}) => {
    const {
      replication = 'kip-320',
      bug,
      ...given
    } = withoutUndefined(
      is.options<typeof options>({
        replicas: is.integer(),
        records: is.integer(),
        maxLeaderEpoch: is.integer(undefined, 0),
        symmetry: is.boolean(),
        replication: is.oneOf(['high-watermark', 'kip-101', 'kip-279', 'kip-320']),
        bug: is.oneOf([
          'truncates-to-its-watermark',
          'asks-for-one-epoch',
          'counts-followers-of-other-epochs',
          'joins-at-the-watermark',
        ]),
      })(options, 'isrModel()'),
    )
    return model({
      replicas: 3,
      records: 2,
      maxLeaderEpoch: 2,
      symmetry: false,
      ...given,
      rules: selectKafkaRules(bug, replication),
    })
  },
  { kind: model.kind },
)

function inSync(name: string, isrOf: (state: IsrModel, leader: string) => readonly string[]): Property {
  return always(
    name,
    isrModel,
    each((state) => {
      for (const [id, { leader, log, highWatermark }] of Object.entries(state.replicas))
        for (let offset = 0; leader === id && offset < highWatermark; offset++) {
          const lacking = isrOf(state, id).find(
            (other) => state.replicas[other]!.log[offset]?.id !== log[offset]!.id,
          )
          if (lacking !== undefined)
            return `${id} has committed a record at ${offset}, and ${lacking} is in the ISR without it`
        }
      return true
    }),
  )
}

/** All whom a leader takes to be in sync have what is below its watermark. */
export const weakIsr: Property = inSync('WeakIsr', ({ replicas }, leader) => replicas[leader]!.isr)

/** All whom the controller may elect have what is below the watermark of any leader. */
export const strongIsr: Property = inSync('StrongIsr', ({ isr }) => isr)
