import type { AnyMessage } from '../../simulator/node/context.ts'

/** The limits on how much of a packet is inspected, in characters and in words. */
const prefixLength = 160
const wordsMax = 6

/** If packets seem to have more classes than this, their words are data and not keywords. */
const classesMax = 64

/** A run of letters that is not part of an identifier or a number. */
const word = /(?<![A-Za-z0-9])[A-Za-z_]{2,}(?![A-Za-z0-9])/g

/**
 * Numbers the classes of messages, from 0. A message's class is its type. The packets of unmodified
 * Node.js programs all have the same few types, so they are told apart by their first words (as in
 * HTTP or JSON) or, without any, by their first byte.
 */
export class MessageClassifier {
  private readonly classes = new Map<string, number>()

  classify(message: AnyMessage): number {
    const { type, bytes } = message as AnyMessage & { readonly bytes?: unknown }
    if (typeof bytes !== 'string') return this.getOrAdd(type)
    const words = bytes.slice(0, prefixLength).match(word)?.slice(0, wordsMax)
    const key = `${type} ${words?.join(' ') ?? bytes[0]}`
    return this.classes.get(key) ?? this.getOrAdd(this.classes.size < classesMax ? key : type)
  }

  private getOrAdd(key: string): number {
    const known = this.classes.get(key)
    if (known !== undefined) return known
    this.classes.set(key, this.classes.size)
    return this.classes.size - 1
  }
}
