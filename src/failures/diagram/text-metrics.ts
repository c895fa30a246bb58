// Diagrams use a monospaced font, so that text can be measured without a browser. Lengths are in px.

import { sumBy } from '../../simulator/data/collections.ts'

export const fontSize = 11
export const lineHeight = 14
/** The common monospaced fonts advance by 0.55 to 0.602 em. */
const cellWidth = 0.605 * fontSize
/** East Asian scripts and emoji take two cells. */
const wideCharacter = /[\u2e80-\u{10ffff}\p{Emoji_Presentation}]/u

export function measureText(text: string): number {
  return cellWidth * sumBy([...text], (character) => (wideCharacter.test(character) ? 2 : 1))
}

/** Breaks a text into lines, at spaces if it can. If there are too many, the last ends in `…`. */
export function wrapText(text: string, width: number, linesMax: number): string[] {
  const lines: string[] = []
  let rest = text.replace(/\s+/g, ' ').trim()
  while (measureText(rest) > width) {
    if (lines.length === linesMax - 1) return [...lines, `${takeFitting(rest, width - cellWidth)}…`]
    const { length } = takeFitting(rest, width)
    const end = findBreak(rest, length)
    lines.push(rest.slice(0, end))
    rest = rest.slice(end).trimStart()
  }
  return [...lines, rest]
}

/** Keeps a field's name with its value, unless that wastes half of the line. */
function findBreak(text: string, lengthMax: number): number {
  const space = text.lastIndexOf(' ', lengthMax)
  const earlier = text.lastIndexOf(' ', space - 1)
  if (text[space - 1] === ':' && earlier > lengthMax / 2) return earlier
  return space > 0 ? space : lengthMax
}

function takeFitting(text: string, width: number): string {
  let start = ''
  let used = 0
  for (const character of text) {
    used += measureText(character)
    if (used > width) break
    start += character
  }
  return start
}
