import { stripVTControlCharacters } from 'node:util'
import { paint } from './colors.ts'

/** The widest that text is set, however wide the terminal is. */
const widest = 96

/** Markdown as a terminal shows it: paragraphs and lists in lines that fit, and code as it stands. */
export function terminalText(markdown: string, columns = widest): string {
  const width = Math.min(columns, widest)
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
            .map((block) => (block.startsWith('\n') ? `\n${set(block.trim(), width)}` : set(block, width)))
            .join('\n'),
    )
    .filter((part) => part !== '')
    .join('\n\n')
}

/** One paragraph, or one point of a list. */
function set(block: string, width: number): string {
  const indent = /^(?:[-*] |\d+\. )/.exec(block)?.[0].length ?? 0
  const lines: string[] = []
  let line = ''
  for (const word of styled(block.replace(/\s*\n\s*/g, ' ')).split(' ')) {
    const longer = line === '' ? word : `${line} ${word}`
    if (line !== '' && stripVTControlCharacters(longer).length > width) {
      lines.push(line)
      line = ' '.repeat(indent) + word
    } else line = longer
  }
  return [...lines, line].join('\n')
}

function styled(text: string): string {
  return text
    .replace(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .replace(/\*\*([^*]+)\*\*/g, (_, inner: string) => paint('bold', inner))
    .replace(/(?<![\w`*])\*(\w[^*`]*)\*(?![\w`*])/g, (_, inner: string) => paint('bold', inner))
    .replace(/`([^`]+)`/g, (_, inner: string) => paint('yellow', inner))
}
