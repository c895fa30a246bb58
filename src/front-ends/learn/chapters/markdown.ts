import { Marked, type MarkedToken, type Token, type TokenizerExtension } from 'marked'

/** TeX between dollar signs. */
export interface Formula {
  readonly type: 'formula'
  readonly raw: string
  readonly text: string
  readonly isDisplayed: boolean
  /** The punctuation after an inline formula, which a browser would wrap to the next line. */
  readonly punctuation: string
}

export type CourseToken = MarkedToken | Formula

const displayedFormula = /^\$\$([^$]+)\$\$/
/** As in Pandoc, no space is just inside the signs and no digit follows, so "$5 or $6" is text. */
const inlineFormula = /^\$(?!\s)((?:\\.|[^\\$`])+?)(?<!\s)\$(?!\d)([.,;:?)]*)/

function matchFormula(pattern: RegExp, source: string): Formula | undefined {
  const [raw, text = '', punctuation = ''] = pattern.exec(source) ?? []
  if (raw === undefined) return undefined
  return { type: 'formula', raw, text, isDisplayed: pattern === displayedFormula, punctuation }
}

const extensions: TokenizerExtension[] = [
  // Otherwise a formula's line that begins with a minus sign would start a list.
  {
    name: 'formula',
    level: 'block',
    tokenizer: (source) => matchFormula(displayedFormula, source),
  },
  {
    name: 'formula',
    level: 'inline',
    start: (source) => source.indexOf('$'),
    tokenizer: (source) =>
      matchFormula(displayedFormula, source) ?? matchFormula(inlineFormula, source),
  },
]

const parser = new Marked({ extensions })

/** Parses the Markdown of a course: GitHub's dialect, with formulas. */
export function parseMarkdown(text: string): Token[] {
  return parser.lexer(text)
}

export function parseInlineMarkdown(text: string): Token[] {
  return parser.Lexer.lexInline(text, parser.defaults)
}

/** Lists the targets of a text's links and images, each once. */
export function listTargets(text: string, type: 'link' | 'image'): string[] {
  const targets = new Set<string>()
  parser.walkTokens(parseMarkdown(text), (token) => {
    if (token.type === type) targets.add(token.href)
  })
  return [...targets]
}
