import { stripVTControlCharacters } from 'node:util'
import type { Token } from 'marked'
import { type CourseToken, parseInlineMarkdown } from '../../learn/chapters/markdown.ts'
import { colorize } from './colors.ts'

const MAX_WIDTH = 96

/**
 * Renders Markdown for a terminal. Paragraphs and lists are wrapped; code blocks are only indented.
 */
export function renderMarkdown(markdown: string, columns = MAX_WIDTH): string {
  const width = Math.min(columns, MAX_WIDTH)
  return markdown
    .split(/^(```[\s\S]*?^```)$/m)
    .map((part) =>
      part.startsWith('```')
        ? part
            .replace(/^```.*\n?/gm, '')
            .replace(/^/gm, '    ')
            .trimEnd()
        : part
            .trim()
            .split(/\n(?=\n|[-*] |\d+\. )/)
            .map((block) =>
              block.startsWith('\n')
                ? `\n${renderBlock(block.trim(), width)}`
                : renderBlock(block, width),
            )
            .join('\n'),
    )
    .filter((part) => part !== '')
    .join('\n\n')
}

function renderBlock(block: string, width: number): string {
  if (block.startsWith('>'))
    return renderMarkdown(block.replace(/^> ?/gm, ''), width - 2).replace(/^/gm, '│ ')
  if (block.startsWith('$$')) return block.replaceAll('$$', '').trim().replace(/^/gm, '    ')
  if (block.startsWith('|')) return renderTable(block, width)
  if (block.startsWith('#')) return colorize('bold', block.replace(/^#+ /, ''))
  return wrapBlock(block, width)
}

/** Aligns a table's columns. If it is too wide, lists each row's cells under their headings. */
function renderTable(block: string, width: number): string {
  const [headings = [], , ...rows] = block.split('\n').map((line) =>
    line
      .trim()
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => cell.trim().replaceAll('\\|', '|')),
  )
  const measure = (cell = '') => stripVTControlCharacters(applyInlineStyles(cell)).length
  const widths = headings.map((_, column) =>
    Math.max(...[headings, ...rows].map((row) => measure(row[column]))),
  )
  const pad = (cell: string, column: number) =>
    applyInlineStyles(cell) + ' '.repeat(Math.max(0, (widths[column] ?? 0) - measure(cell)))
  const aligned = [headings, ...rows].map((row) => row.map(pad).join('  ').trimEnd())
  if (aligned.every((line) => stripVTControlCharacters(line).length <= width))
    return aligned.join('\n')
  const formatCell = (cell: string, column: number) =>
    column === 0
      ? wrapBlock(`- ${cell}`, width)
      : wrapBlock(`${headings[column]}: ${cell}`, width - 4).replace(/^/gm, '    ')
  return rows.flatMap((row) => row.map(formatCell).filter((_, column) => row[column])).join('\n')
}

/** Wraps one paragraph or list item. */
function wrapBlock(block: string, width: number): string {
  const indent = /^(?:[-*] |\d+\. )/.exec(block)?.[0].length ?? 0
  const lines: string[] = []
  let line = ''
  for (const word of applyInlineStyles(block.replace(/\s*\n\s*/g, ' ')).split(' ')) {
    const extended = line === '' ? word : `${line} ${word}`
    if (line !== '' && stripVTControlCharacters(extended).length > width) {
      lines.push(line)
      line = ' '.repeat(indent) + word
    } else line = extended
  }
  return [...lines, line].join('\n')
}

function applyInlineStyles(text: string): string {
  return formatTokens(parseInlineMarkdown(text))
}

function formatTokens(tokens: readonly Token[]): string {
  return (tokens as readonly CourseToken[]).map(formatToken).join('')
}

function formatToken(token: CourseToken): string {
  switch (token.type) {
    case 'strong':
    case 'em':
      return colorize('bold', formatTokens(token.tokens))
    case 'codespan':
      return colorize('yellow', token.text)
    case 'link':
      return formatTokens(token.tokens)
    case 'image':
      return colorize('dim', `[Figure: ${formatTokens(token.tokens)}]`)
    case 'formula':
      return token.text + token.punctuation
    case 'escape':
      return token.text
    default:
      return token.raw
  }
}
