import { sumBy } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import type { DescribedCall } from '../described-calls.ts'
import type { Overwrite } from '../folding/overwrites.ts'
import type { UserFunction } from '../step-locations.ts'
import type { StepText } from '../timeline/step-text.ts'
import type { Step } from '../timeline/steps.ts'
import type { TextContext } from '../timeline/text-context.ts'

/** A point of a run: the index of an event, and its virtual time in µs. */
interface Moment {
  readonly event: number
  readonly at: Micros
}

/** A message, request or reply in a sequence diagram. */
export interface Arrow {
  readonly from: string
  readonly to: string
  readonly label: string
  readonly isReply: boolean
  readonly isLost: boolean
  /** Whether a fault lost, delayed, damaged or duplicated it. @internal */
  readonly isHit?: boolean
  /** If `label` is only a result, such as `4`: the request that it answers. @internal */
  readonly replyTo?: string
  /** @internal */
  readonly sent: Moment
  /** Its delivery or loss; `null` if it is in flight when the run ends. @internal */
  readonly ended: Moment | null
  /** For a call: what the recipient changed or did, in a few words. @internal */
  readonly effect?: string
}

/** What the recipient of a request or reply did with it. */
export interface Handling {
  readonly arrow: Arrow
  readonly effects: readonly string[]
}

/** One line of a failure's summary. */
export interface SummaryStep {
  /** A client's operation, a call with its reply, a fault, or a step of one node. */
  readonly kind: 'operation' | 'call' | 'fault' | 'step'
  /** Its position from 1, by which other steps refer to it. */
  readonly number?: number
  /** The index of its main event in the run. */
  readonly event: number
  /** Virtual time in µs. */
  readonly at: Micros
  readonly node: string | null
  readonly text: string
  /** The head of `text`, and then each of its details. @internal */
  readonly clauses?: readonly string[]
  /** For a report that is read whole: `clauses` without the long values and source lines that recur. @internal */
  readonly namedClauses?: readonly string[]
  /** The location of the code that ran, such as `lock.ts:12`, if it is known. */
  readonly source: string | null
  /** For real code: `source` as it is printed. @internal */
  readonly printedSource?: string
  /** The user's functions that a shipped node called, from the one at `source` on. @internal */
  readonly functions?: readonly UserFunction[]
  /** The user's own function that ran, which is printed in place of `source`. @internal */
  readonly method?: { readonly name: string; readonly source: string; readonly path?: string }
  /** Equal for steps that a reader expects to run the same code, such as calls of one name. @internal */
  readonly sourceKey?: string
  /** The end of `text` that counts similar steps, such as `(3 times, until 2 s)`. @internal */
  readonly repetition?: string
  /** The notes that `text` has in full, such as `stdout: ready`. @internal */
  readonly notes?: readonly TraceEvent[]
  /** Lines to print below it as they are: the console output of a student's answer. @internal */
  readonly printed?: readonly string[]
  /** Whether it is a fault, or something that a fault hit. */
  readonly isFault: boolean
  /** The index in the history of the operation that it shows. @internal */
  readonly operation?: number
  /** Set if it shows an operation that the checker names. @internal */
  readonly isCited?: true
  /** Set if it is mere context, such as a timer without an effect. @internal */
  readonly isIncidental?: true
  /**
   * Set if the step is marked, because a variant or a planted bug departs from its base in it: the
   * difference, such as `correct Raft would not send result to c1`.
   */
  readonly departure?: string
  readonly arrows: readonly Arrow[]
  /** What happened at `node`, in a few words for a diagram; empty if the arrows say it all. */
  readonly label: string
}

/**
 * One thing that happened in a failing run, as values. Every account of the failure is derived from
 * a list of rows, and only those that are selected are formatted.
 */
export interface Row
  extends Pick<SummaryStep, 'kind' | 'event' | 'at' | 'node' | 'source' | 'isFault' | 'arrows'> {
  /** The steps that it stands for, with their messages and changes. */
  readonly steps: readonly Step[]
  /** Its values in full. Two rows of one node with equal contents did the same. */
  readonly contents: string
  readonly functions?: SummaryStep['functions'] | undefined
  readonly call?: DescribedCall
  /** For an operation: its client, request and result, and the events of its start and end. */
  readonly operation?: {
    /** Its index in the history. */
    readonly index: number
    readonly text: string
    /** Such as `300 ms to 306 ms`. */
    readonly interval: string
    readonly invoked: TraceEvent
    readonly returned: TraceEvent | undefined
  }
  /** For a call or a task: the row of the operation that is printed in its place. */
  readonly carries?: Row | undefined
  /** With `carries`: the rows of the replies that a plain socket does not pair with their request. */
  readonly replies?: readonly Row[]
  /** For a merged row: the rows of its calls. */
  readonly parts?: readonly Row[]
  /** Set if its call replaces a write that the caller has not seen. */
  readonly overwrites?: Overwrite | undefined
  /** The later rows that are counted on this one. */
  readonly repetitions?: readonly Row[]
  /** Whether it is a handshake or an idle timer, which seldom matters. */
  readonly isBackground?: boolean
  /** Whether it is the one row that reports a fault, as opposed to a further effect of it. */
  readonly standsForFault?: boolean
  format(context: TextContext): StepText & {
    readonly label: string
    /** For a call: the sources of its details. */
    readonly handlings?: readonly Handling[]
    /** Replaces the row's arrows, to add their effects. */
    readonly arrows?: readonly Arrow[]
  }
}

/** A call or an operation counts as one step, like the row that would print it. */
export function countSteps(rows: readonly Row[]): number {
  return sumBy(rows, ({ kind, steps }) => (kind === 'step' && steps.length > 0 ? steps.length : 1))
}

/** Lists the steps whose effects a row prints: for a call, the arrivals of its request and reply. */
export function listOwnSteps({ kind, steps, arrows, parts }: Row): Step[] {
  if (parts !== undefined) return parts.flatMap(listOwnSteps)
  if (kind === 'operation') return []
  if (kind !== 'call') return steps.slice(0, 1)
  return arrows.flatMap(
    ({ ended }) => steps.find(({ event }) => event.index === ended?.event) ?? [],
  )
}
