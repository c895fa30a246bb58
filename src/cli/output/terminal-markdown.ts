import { stripVTControlCharacters } from 'node:util'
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
                ? `\n${wrapBlock(block.trim(), width)}`
                : wrapBlock(block, width),
            )
            .join('\n'),
    )
    .filter((part) => part !== '')
    .join('\n\n')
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
  return text
    .replace(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .replace(/\*\*([^*]+)\*\*/g, (_, inner: string) => colorize('bold', inner))
    .replace(/(?<![\w`*])\*(\w[^*`]*)\*(?![\w`*])/g, (_, inner: string) => colorize('bold', inner))
    .replace(/`([^`]+)`/g, (_, inner: string) => colorize('yellow', inner))
}
