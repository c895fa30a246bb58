import { appendTo, fromKeys, increment, sortBy } from '../../data/collections.ts'
import type { History, Operation } from '../history.ts'
import {
  type AnomalyName,
  type ConsistencyModel,
  findStrongest,
  findWeakest,
  forbids,
  modelsRuledOutBy,
} from './consistency-model.ts'

/** An edge of an anomaly's cycle: why one transaction comes after another. */
export interface Dependency {
  readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime'
  /** `from` and `to` are indices into the anomaly's `operations`. */
  readonly from: number
  readonly to: number
  /** An explanation of the dependency. */
  readonly because: string
}

/** One occurrence of an isolation anomaly. */
export interface Anomaly {
  readonly name: AnomalyName
  /** Whether the requested level forbids it. */
  readonly forbidden: boolean
  /** The operations involved; for a cycle, in dependency order. */
  readonly operations: readonly Operation[]
  /** The edges of the cycle, ending at the first operation. Empty for non-cycle anomalies. */
  readonly cycle: readonly Dependency[]
  /** A human-readable description of several lines. */
  readonly explanation: string
}

/** The result of an isolation check. */
export interface IsolationResult {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  readonly level: ConsistencyModel
  /** A one-sentence justification of the verdict. */
  readonly reason: string
  /** Examples of each kind of anomaly found, most severe first. */
  readonly anomalies: readonly Anomaly[]
  /** How often each kind of anomaly was found. */
  readonly counts: Readonly<Partial<Record<AnomalyName, number>>>
  /** The weakest models that the anomalies rule out. */
  readonly ruledOut: readonly ConsistencyModel[]
  /** The stronger models that are therefore ruled out too. */
  readonly alsoRuledOut: readonly ConsistencyModel[]
  /** The strongest of the checked models that are not ruled out. */
  readonly strongestLeft: readonly ConsistencyModel[]
  /** `false` if the budget ran out before the smallest cycle of every kind was found. */
  readonly complete: boolean
  /**
   * `false` if the history cannot be checked, because `null`, an initial value or a duplicate was
   * written. See `reason`.
   */
  readonly judged: boolean
  /** @internal Set if the verdict is unknown until the option `initial` is given. */
  readonly needsInitial?: true
}

/** An anomaly whose transactions are identified by their indices in the history. */
export interface Finding {
  readonly transactions: readonly number[]
  readonly cycle?: readonly Dependency[]
  readonly explanation: string
}

/** The inputs to the verdict, other than the anomalies. */
interface VerdictContext {
  readonly level: ConsistencyModel
  readonly checkedModels: readonly ConsistencyModel[]
  readonly complete: boolean
  /** Whether the history could be checked at all; see `IsolationResult.judged`. */
  readonly judged: boolean
  /** Why a history without anomalies is still undecided, or `null`. */
  readonly unknown: string | null
}

/** Counts the anomalies found and keeps the first few of each name as examples. */
export class Findings {
  private readonly examplesMax: number
  private readonly examplesByName = new Map<AnomalyName, Finding[]>()
  private readonly counts = new Map<AnomalyName, number>()
  /** The initial values that were inferred from reads, as `key = value`. */
  readonly assumedValues: string[] = []

  constructor(examples: number) {
    this.examplesMax = examples
  }

  /** Counts an anomaly. `describe` is called only if it is kept as an example. */
  add(name: AnomalyName, describe: () => Finding): void {
    if (increment(this.counts, name) > this.examplesMax) return
    appendTo(this.examplesByName, name, describe())
  }

  /** Whether anything was found that the model forbids. */
  violates(level: ConsistencyModel): boolean {
    return [...this.counts.keys()].some((name) => forbids(level, name))
  }

  /** Builds the result from the anomalies found. */
  toResult(
    history: History,
    { level, checkedModels, complete, judged, unknown }: VerdictContext,
  ): IsolationResult {
    const ruledOut = modelsRuledOutBy(this.counts.keys())
    const severity = new Map(
      [...this.counts.keys()].map((name) => [name, modelsRuledOutBy([name]).length]),
    )
    const names = sortBy(this.counts.keys(), (name) => -severity.get(name)!)
    const weakest = findWeakest(ruledOut)
    const forbidden = names.filter((name) => forbids(level, name))
    const needsInitial =
      forbidden.length === 0 && this.assumedValues.length > 0 && (unknown === null || complete)
    const doubt = needsInitial ? describeAssumedValues(this.assumedValues) : unknown
    const verdict = forbidden.length > 0 ? 'invalid' : doubt === null ? 'valid' : 'unknown'
    const reason =
      verdict === 'invalid'
        ? `${level} forbids ${forbidden.map((name) => `${name} (${this.counts.get(name)})`).join(', ')}.`
        : (doubt ?? `No anomaly that ${level} forbids was found.`)
    return {
      verdict,
      level,
      reason,
      anomalies: names.flatMap((name) =>
        (this.examplesByName.get(name) ?? []).map(({ transactions, cycle, explanation }) => ({
          name,
          forbidden: forbidden.includes(name),
          operations: transactions.map((transaction) => history[transaction]!),
          cycle: cycle ?? [],
          explanation,
        })),
      ),
      counts: fromKeys(names, (name) => this.counts.get(name)!),
      ruledOut: weakest,
      alsoRuledOut: ruledOut.filter((model) => !weakest.includes(model)),
      strongestLeft: findStrongest(checkedModels.filter((model) => !ruledOut.includes(model))),
      complete,
      judged,
      ...(needsInitial && { needsInitial }),
    }
  }
}

const assumedValuesShownMax = 3

function describeAssumedValues(values: readonly string[]): string {
  const shown = values.slice(0, assumedValuesShownMax).join(', ')
  const rest = values.length > assumedValuesShownMax ? ', …' : ''
  return `Reads show values that no transaction wrote (${shown}${rest}), which is an anomaly unless they are the initial values. State those with the option initial (--initial), which is null (nil) for an empty store.`
}
