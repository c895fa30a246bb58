// All code of a node shares one random stream, so one added draw changes every later one. These
// classes name each draw after the step that made it, and give it the same value in a later run.

import { appendTo, increment } from '../../simulator/data/collections.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { AnyMessage, NodeId } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type {
  InterceptedEvent,
  Interceptor,
  SendArguments,
} from '../../simulator/simulation/interceptor.ts'
import type { NumbersByName, Schedule } from './schedule.ts'

/** Later draws of one step share a name. */
const drawsPerStepMax = 8

/** Tracks the running step, to name its draws. */
export class DrawNamer implements Interceptor {
  private step = 'boot'
  private stepNode = ''
  private drawCount = 0

  handle({ id }: NodeInstance, event: InterceptedEvent, proceed: () => void): void {
    this.begin(id, 'name' in event ? `${event.type} ${event.name}` : event.type)
    proceed()
    // Booting is the only step that is not intercepted.
    this.begin('', 'boot')
  }

  send(...[, , , message]: SendArguments): AnyMessage {
    return message
  }

  /** Returns a name such as `n1 timeout election #2`, for the second draw of that handler. */
  nameNextDraw(node: NodeId): string {
    if (node !== this.stepNode) this.begin(node, 'boot')
    return `${node} ${this.step} #${Math.min(++this.drawCount, drawsPerStepMax)}`
  }

  private begin(node: NodeId, step: string): void {
    this.stepNode = node
    this.step = step
    this.drawCount = 0
  }
}

/** Hands out the numbers of each name in order. */
export class NumberQueues {
  private readonly numbers: ReadonlyMap<string, readonly number[]>
  private readonly counts = new Map<string, number>()

  constructor(numbers: NumbersByName) {
    this.numbers = new Map(Object.entries(numbers))
  }

  take(name: string): number | undefined {
    return this.numbers.get(name)?.[increment(this.counts, name) - 1]
  }
}

/** Returns the positions of a schedule's draws. Those of real code are named `<node> <time>`. */
export function createDrawQueues({ draws, drawTimes }: Schedule): NumberQueues {
  const byTime = new Map<string, number[]>()
  for (const [node, times] of Object.entries(drawTimes))
    for (const [index, at] of times.entries()) appendTo(byTime, `${node} ${at}`, index + 1)
  return new NumberQueues({ ...draws, ...Object.fromEntries(byTime) })
}

/**
 * Replaces a node's random stream by one that reads it in any order. A draw without a position
 * comes from another stream: a repeated value could make two random ids collide.
 */
export class ReorderedRandom extends Random {
  /** The draws so far. */
  readonly words: number[] = []
  isReordered = false
  private readonly source: Random
  private readonly sourceWords: number[] = []
  private readonly findPosition: (nth: number) => number | undefined

  /** @param findPosition Returns the position in `source` of the nth draw. Both count from 1. */
  constructor(source: Random, label: string, findPosition: (nth: number) => number | undefined) {
    super(`${label}/added draws`)
    this.source = source
    this.findPosition = findPosition
  }

  override word(): number {
    const nth = this.words.length + 1
    const position = this.findPosition(nth)
    this.isReordered ||= position !== nth
    while (this.sourceWords.length < (position ?? 0)) this.sourceWords.push(this.source.word())
    const word = position === undefined ? super.word() : this.sourceWords[position - 1]!
    this.words.push(word)
    return word
  }
}
