import { RepeatFinder } from './graph.ts'
import { className, isObject, readOpaqueContents } from './kind.ts'
import { type TextStyle, TextWriter } from './text-writer.ts'

/**
 * A value on one line, for messages. JSON values appear as JSON, and others as `undefined`, `NaN`,
 * `5n`, `Set{1,2}` or `Map{"a"=>1}`. It accepts a value of any type.
 */
export function formatValue(value: unknown): string {
  return new TextWriter(displayStyle, value, String, new RepeatFinder(value)).writeRoot()
}

export const displayStyle: TextStyle = {
  sortsKeys: false,
  sortsCollections: false,
  negativeZero: '0',
  accepts: (value, kind) => kind !== 'opaque' || readOpaqueContents(value) !== undefined,
  /** Unsupported values are shown as a placeholder instead of throwing. */
  reject(part) {
    if (isObject(part)) return `${className(part)}{…}`
    return typeof part === 'symbol' ? String(part) : 'function'
  },
}

/** Cuts `text` after `lengthMax` characters, and marks the cut with an ellipsis. */
export function shorten(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text
}

export function cutMiddle(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length / 2)}…${text.slice(-length / 2)}`
}

/** Writes control characters as in a string literal, because a terminal would interpret them. */
export function escapeControlCharacters(text: string): string {
  return text.replace(/\p{Cc}/gu, (character) =>
    // JSON escapes neither DEL nor the C1 controls.
    character < '\x7f'
      ? JSON.stringify(character).slice(1, -1)
      : `\\u00${character.charCodeAt(0).toString(16)}`,
  )
}

/** The code of the terminal style that hides text. */
const concealedStyle = 8
/** A palette or RGB colour, whose arguments are not styles. */
const extendedColor = /\b[345]8;(?:5;\d+|2(?:;\d+){3})/g

/** A user's own message may quote any key. Its lines, tabs and colours stay. */
export function escapeForTerminal(text: string): string {
  return text.replace(/(?![\n\t]|\r\n)\p{Cc}(?:\[([\d;]*)m)?/gu, (sequence, styles?: string) => {
    const isVisibleStyle =
      sequence[0] === '\x1b' &&
      styles
        ?.replace(extendedColor, '')
        .split(';')
        .every((style) => Number(style) !== concealedStyle)
    return isVisibleStyle ? sequence : escapeControlCharacters(sequence)
  })
}

/** Joins phrases as in `a, b and c`. */
export function joinPhrases(phrases: readonly string[], conjunction = 'and'): string {
  return phrases.length < 2
    ? phrases.join('')
    : `${phrases.slice(0, -1).join(', ')} ${conjunction} ${phrases.at(-1)}`
}
