import { numberedIds } from '../../../../protocols/problems/node-lists.ts'
import { defineStepModel } from '../../../../protocols/problems/step-model.ts'
import { fromKeys } from '../../../../simulator/data/collections.ts'
import { withParsedOptions } from '../../../../simulator/node/parsed-options.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { withoutUndefined } from '../../../../simulator/options/defaults.ts'
import { always } from '../../../../simulator/properties/always.ts'
import { each } from '../../../../simulator/properties/each.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import { selectKafkaRules } from '../bugs.ts'
import type { ReplicationVariant } from '../rules.ts'
import { enabledSteps, type IsrModel, type ModelSettings } from './steps.ts'

/** Options of `isrModel`. */
export interface IsrModelOptions {
  /**
   * Number of replicas.
   * @defaultValue 3
   */
  readonly replicas?: number
  /**
   * Number of records to write.
   * @defaultValue 2
   */
  readonly records?: number
  /**
   * Highest leader epoch, counting from 0.
   * @defaultValue 2
   */
  readonly maxLeaderEpoch?: number
  /**
   * Symmetry reduction: among interchangeable replicas only the first takes a step. Gives fewer
   * states and equally short counterexamples.
   * @defaultValue false
   */
  readonly symmetry?: boolean
  /**
   * Version of the replication protocol.
   * @defaultValue `'kip-320'`
   */
  readonly replication?: Exclude<ReplicationVariant, 'kip-966'>
  /** A planted bug. Only these four can be expressed in the model. */
  readonly bug?:
    | 'truncates-to-its-watermark'
    | 'asks-for-one-epoch'
    | 'counts-followers-of-other-epochs'
    | 'joins-at-the-watermark'
}

const model = defineStepModel<IsrModel, ModelSettings>(
  'isr-model',
  ({ replicas }) => {
    const ids = numberedIds('b', replicas)
    return {
      replicas: fromKeys(ids, () => ({
        leader: null,
        isr: [],
        epoch: -1,
        highWatermark: 0,
        log: [],
      })),
      // The controller's choices of leader and in-sync replicas (ISR), by leader epoch.
      decisions: [],
      isr: ids,
      // Number of records written so far.
      written: 0,
    }
  },
  enabledSteps,
)

/**
 * An abstract model of one partition's replication as a single node without messages, small enough
 * for the model checker (`verify`). Its steps follow the TLA+ modules in
 * hachikuji/kafka-specification.
 */
export const isrModel = withParsedOptions(model, (options: IsrModelOptions) => {
  const {
    replication = 'kip-320',
    bug,
    ...overrides
  } = withoutUndefined(
    is.options<typeof options>({
      replicas: is.nodeCount(),
      records: is.integer(),
      maxLeaderEpoch: is.integer({ min: 0 }),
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
  return {
    replicas: 3,
    records: 2,
    maxLeaderEpoch: 2,
    symmetry: false,
    ...overrides,
    rules: selectKafkaRules(bug, replication),
  }
})

function createIsrCompletenessProperty(
  name: string,
  getIsr: (state: IsrModel, leader: string) => readonly string[],
): Property {
  return always(
    name,
    isrModel,
    each((state) => {
      for (const [id, { leader, log, highWatermark }] of Object.entries(state.replicas))
        for (let offset = 0; leader === id && offset < highWatermark; offset++) {
          const lacking = getIsr(state, id).find(
            (other) => state.replicas[other]!.log[offset]?.id !== log[offset]!.id,
          )
          if (lacking !== undefined)
            return `${id} has committed a record at ${offset}, and ${lacking} is in the ISR without it`
        }
      return true
    }),
  )
}

/**
 * Every replica in a leader's own view of the ISR has all records below that leader's watermark.
 */
export const weakIsr = createIsrCompletenessProperty(
  'WeakIsr',
  ({ replicas }, leader) => replicas[leader]!.isr,
)

/** Every replica in the controller's ISR has all records below any leader's watermark. */
export const strongIsr = createIsrCompletenessProperty('StrongIsr', ({ isr }) => isr)
