import type { Token, Tokens } from 'marked'
import { type ComponentChildren, createContext, type JSX } from 'preact'
import { useContext, useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import temml from 'temml'
import { scrollable } from '../../viewer/controls/scrollable.ts'
import { type CourseToken, type Formula, parseMarkdown } from '../chapters/markdown.ts'
import type { SiteLinks } from '../exercises/site-parts.ts'
import { FigureBlock } from './figures/figure-block.tsx'

/** The images, figures and pages that the current page's Markdown refers to. */
export const Links = createContext<SiteLinks>({})

/** Renders Markdown as elements rather than HTML, so that course text cannot inject code. */
export function Markdown({ text }: { text: string }): JSX.Element {
  return useMemo(() => <div class="text">{renderTokens(parseMarkdown(text))}</div>, [text])
}

function renderTokens(tokens: readonly Token[] = []): ComponentChildren {
  return (tokens as readonly CourseToken[]).map(renderToken)
}

function renderToken(token: CourseToken): ComponentChildren {
  switch (token.type) {
    case 'paragraph': {
      const isImage = token.tokens.length === 1 && token.tokens[0]!.type === 'image'
      return isImage ? renderTokens(token.tokens) : <p>{renderTokens(token.tokens)}</p>
    }
    case 'heading': {
      const Heading = token.depth <= 2 ? 'h2' : 'h3'
      return <Heading tabIndex={-1}>{renderTokens(token.tokens)}</Heading>
    }
    case 'blockquote':
      return renderQuote(token)
    case 'list': {
      const items = token.items.map((item) => <li key={item.raw}>{renderTokens(item.tokens)}</li>)
      return token.ordered ? <ol start={Number(token.start)}>{items}</ol> : <ul>{items}</ul>
    }
    case 'table':
      return renderTable(token)
    case 'code':
      return (
        <pre {...scrollable}>
          <code>{token.text}</code>
        </pre>
      )
    case 'codespan':
      return <code>{token.text}</code>
    case 'strong':
      return <strong>{renderTokens(token.tokens)}</strong>
    case 'em':
      return <em>{renderTokens(token.tokens)}</em>
    case 'del':
      return <del>{renderTokens(token.tokens)}</del>
    case 'link':
      return <Link {...token} />
    case 'image':
      return <Illustration {...token} />
    case 'formula':
      return <Mathematics {...token} />
    case 'text':
      return token.tokens ? renderTokens(token.tokens) : token.text
    case 'escape':
      return token.text
    case 'br':
      return <br />
    case 'hr':
      return <hr />
    case 'space':
    case 'def':
      return null
    default:
      return token.raw
  }
}

const answerMark = '**Answer.**'

function renderQuote({ text, tokens }: Tokens.Blockquote) {
  if (!text.startsWith(answerMark)) return <blockquote>{renderTokens(tokens)}</blockquote>
  return (
    <details class="answer">
      <summary>Show the answer</summary>
      {renderTokens(parseMarkdown(text.slice(answerMark.length)))}
    </details>
  )
}

function renderTable({ header, rows }: Tokens.Table) {
  const renderCells = (Cell: 'th' | 'td', cells: readonly Tokens.TableCell[]) =>
    cells.map(({ tokens, align }, column) => (
      <Cell key={column} style={{ textAlign: align ?? 'left' }}>
        {renderTokens(tokens)}
      </Cell>
    ))
  return (
    <div class="table" {...scrollable}>
      <table>
        <thead>
          <tr>{renderCells('th', header)}</tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>{renderCells('td', cells)}</tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

/** A link to a file that the site does not include is plain text. */
function Link({ href, tokens }: Pick<Tokens.Link, 'href' | 'tokens'>) {
  const link = useContext(Links)[href]
  if (link?.type === 'page') return <a href={`#${link.name}`}>{renderTokens(tokens)}</a>
  if (!/^https?:/.test(href)) return <span>{renderTokens(tokens)}</span>
  return (
    <a href={href} target="_blank" rel="noreferrer">
      {renderTokens(tokens)}
    </a>
  )
}

/** The site loads nothing from elsewhere, so an external image becomes a link. */
function Illustration({ href, text, tokens }: Tokens.Image) {
  const link = useContext(Links)[href]
  if (link?.type === 'image') return <img src={link.url} alt={text} />
  if (link?.type !== 'figure') return <Link href={href} tokens={tokens} />
  return (
    <FigureBlock
      link={link}
      caption={renderTokens(tokens)}
      renderText={(step) => <Markdown text={step} />}
    />
  )
}

/** Browsers draw MathML themselves, so no font is loaded. Invalid TeX is shown with its error. */
function Mathematics({ text, isDisplayed, punctuation }: Formula) {
  const element = useRef<HTMLSpanElement>(null)
  useLayoutEffect(() => {
    temml.render(text, element.current!, { displayMode: isDisplayed, throwOnError: false })
  }, [text, isDisplayed])
  if (isDisplayed) return <span ref={element} class="formula" {...scrollable} />
  return (
    <span class="inline-formula">
      <span ref={element} />
      {punctuation}
    </span>
  )
}
