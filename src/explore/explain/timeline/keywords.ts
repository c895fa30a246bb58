import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import type { Findings, StepReason } from './required-steps.ts'
import type { Step } from './steps.ts'
import { findOutliers } from './watched-fields.ts'

/** The weight of a keyword from a message that the timeline must show; the violation's have 1. */
const indirectWeight = 0.6
/** The weight of a mention in a step's effects or in a longer string; a message field has 1. */
const passingMentionWeight = 0.6
/** Each line that shows a keyword lowers its weight by this factor, so that others get a turn. */
const repetitionFactor = 0.85

/**
 * The values that identify what a violation is about, such as `tx: 7` or `a4`, weighted as in a
 * text search: a keyword counts less the more steps (events with their effects) mention it.
 */
export class Keywords {
  private readonly weights = new Map<string, number>()
  /** For each step, how prominently it mentions each keyword, from 0 to 1. */
  private readonly mentions = new Map<Step, Map<string, number>>()
  /** The factor by which each keyword's weight has fallen. */
  private readonly discounts = new Map<string, number>()

  constructor(
    steps: readonly Step[],
    required: ReadonlyMap<Step, readonly StepReason[]>,
    // The facts gathered about the failure, such as the state that the property read.
    { message, history, offendingOperations, propertyReads }: Findings,
  ) {
    const { weights } = this
    for (const [{ content }, reasons] of required)
      if (reasons.some((reason) => reason !== 'fault'))
        for (const word of listKeywords(content)) weights.set(word, indirectWeight)
    const operations = offendingOperations.map((index) =>
      abbreviate([history[index]!.input, history[index]!.output], 200),
    )
    // A linearizability message consists of the operations and their positions.
    for (const word of listKeywords(
      /^Not linearizable/.test(message)
        ? operations.join(' ')
        : `${message} ${operations.join(' ')}`,
    ))
      weights.set(word, 1)
    for (const { path } of findOutliers(propertyReads))
      for (const word of listKeywords(path)) weights.set(word, 1)
    for (const { event } of steps) weights.delete(event.node ?? '')
    const counts = new Map<string, number>()
    for (const step of steps) {
      const words = listKeywords(getSearchText(step)).filter((word) => weights.has(word))
      const isField = (word: string) =>
        step.content.includes(/[:"]/.test(word) ? word : `"${word}"`)
      this.mentions.set(
        step,
        new Map(words.map((word) => [word, isField(word) ? 1 : passingMentionWeight])),
      )
      for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1)
    }
    for (const [word, count] of counts) {
      const rarity = 2 * count > steps.length ? 0 : Math.min(1, 3 / Math.sqrt(count))
      weights.set(word, weights.get(word)! * rarity)
    }
  }

  /** Returns the weight of the best keyword in a text, from 0 to 1. */
  scoreText(text: string): number {
    return Math.max(0, ...listKeywords(text).map((word) => this.weights.get(word) ?? 0))
  }

  /** Returns the weight of a step's best keyword, from 0 to 1, given what is already shown. */
  scoreStep(step: Step): number {
    let best = 0
    for (const [word, prominence] of this.mentions.get(step)!)
      best = Math.max(best, this.weights.get(word)! * prominence * (this.discounts.get(word) ?? 1))
    return best
  }

  markShown(step: Step): void {
    for (const word of this.mentions.get(step)!.keys())
      this.discounts.set(word, (this.discounts.get(word) ?? 1) * repetitionFactor)
  }
}

/** Lists the values that can identify something: `tx: 7`, quoted words, and names such as `a4`. */
function listKeywords(text: string): string[] {
  return [
    ...new Set([
      ...(text.match(/\b\w+: [1-9]\d*\b/g) ?? []),
      ...(text.match(/\b[a-zA-Z]+[-_]?\d+(?:\.\d+)*\b|\b\d{3,}\b/g) ?? []),
      ...(text.match(/"[^"\s\d]+"/g) ?? []),
    ]),
  ]
}

/**
 * A step's message, state changes, operations, notes and outputs, and a Node.js program's account.
 */
function getSearchText({ content, changes, children, description }: Step): string {
  return [
    content,
    ...changes,
    ...children.map(({ detail }) => abbreviate(detail, 200)),
    description?.text ?? '',
    ...(description?.effects ?? []),
  ].join(' ')
}
