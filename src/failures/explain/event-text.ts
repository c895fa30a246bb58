import { groupAdjacent } from '../../simulator/data/collections.ts'
import { joinPhrases } from '../../simulator/data/format.ts'
import { describeFault } from '../../simulator/faults/describe.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import { getDisconnectReason } from '../../simulator/node/connection.ts'
import { abbreviateIfLong } from '../../simulator/trace/abbreviate.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { formatMessageOrData, formatOutput } from '../../simulator/trace/message-text.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import { formatChange } from '../../simulator/trace/state-changes.ts'
import { formatRequester } from '../../simulator/trace/transcript.ts'
import { formatViolationEvent } from '../../simulator/trace/violation-text.ts'
import type { AnnotatedEvent } from './causal-trace.ts'
import type { UserFunction } from './step-locations.ts'

/** Assumed terminal width. */
export const lineLengthMax = 120
/** A longer word is broken at the end of a line. */
const wordLengthMax = 50
/** The spaces before a result and before a field, at which a line is best broken. */
const valueBreaks = [/(?<=\}) (?=→)/g, /(?<=[,;]) (?=\{|\S+(?::| [-+={]))/g]

/** Formats an event without its time: `n2 gets requestVote {term: 3} from n1 (election.ts:67)`. */
export function formatAnnotatedEvent(
  { event, changes, source, scriptEntry, description }: AnnotatedEvent,
  payloadLength?: number,
): string {
  const pieces = [description?.text ?? formatEventSummary(event, payloadLength)]
  if (event.kind === 'fault') pieces[0] = `${scriptEntry ?? 'fault'}: ${pieces[0]}`
  else if (scriptEntry !== null) pieces.push(`, by ${scriptEntry}`)
  if (source !== null) pieces.push(` (${source})`)
  const effects = [
    ...changes.map((change) => formatChange(change)),
    ...(description?.effects ?? []),
  ]
  if (effects.length > 0) pieces.push(`: ${effects.join(', ')}`)
  return pieces.join('')
}

/** Returns the first line of `text`, truncated to `lengthMax` characters. */
export function truncateLine(text: string, lengthMax = lineLengthMax): string {
  const [line = '', ...rest] = text.split('\n')
  if (line.length > lengthMax) return `${line.slice(0, lengthMax - 1)}…`
  return rest.length > 0 ? `${line} …` : line
}

/** Puts the head of a step and its details on one line. The head of a call has a colon already. */
export function joinClauses([head = '', ...details]: readonly string[], kind = 'step'): string {
  if (details.length === 0) return head
  return `${head}${kind === 'step' ? ':' : ';'} ${details.join('; ')}`
}

/** Whether a detail of a step is a line that a program has printed. */
export function isConsoleOutput(detail: string): boolean {
  return detail.startsWith('> ')
}

/** Formats the positions of the true flags, from 1: `2 and 4–7`. */
export function formatRanges(flags: readonly boolean[]): string {
  const ranges = [...groupAdjacent([...flags.keys()], (index) => flags[index])]
    .filter(([first]) => flags[first!])
    .map((range) => [...new Set([range[0]! + 1, range.at(-1)! + 1])].join('–'))
  return joinPhrases(ranges)
}

/**
 * Formats an event without its state changes. A `worked` event is the completion of simulated CPU
 * work.
 */
export function formatEventSummary(
  { kind, at, node, peer, detail }: TraceEvent,
  payloadLength = 60,
  formatPayload: (payload: object, length: number) => string = abbreviateIfLong,
): string {
  const format = (message: unknown) => formatMessageOrData(message, payloadLength, formatPayload)
  switch (kind) {
    case 'deliver': {
      const closeReason = getDisconnectReason(detail)
      if (closeReason !== null)
        return `${node} learns that its connection with ${peer} is over (${closeReason})`
      return `${node} gets ${format(detail)} from ${peer}`
    }
    case 'corrupted':
      return `${node} gets a damaged ${format(detail)} from ${peer}`
    case 'lost':
      return `${node} never gets ${format((detail as { message: unknown }).message)} from ${peer}`
    case 'held':
      return `${format(detail)} from ${peer} to ${node} is held up`
    case 'duplicate':
      return `${format(detail)} from ${peer} to ${node} is duplicated`
    case 'timeout':
      return `${node}: timeout ${String(detail)}`
    case 'synced':
      return `${node}: ${String(detail)} is synced`
    case 'worked':
      return `${node} has done ${detail === null ? 'its work' : format(detail)}`
    case 'fault':
      return describeFault(detail as Fault)
    case 'fault-end':
      return `over: ${describeFault(detail as Fault)}`
    case 'note':
      return `${node} notes: ${removeColors(String(detail))}`
    case 'output':
      return `${node} outputs ${formatOutput(detail, payloadLength)}`
    case 'heal':
      return `all faults healed${detail === 'partial' ? ' but the permanent ones' : ''}`
    case 'crash':
      if (detail === 'killed') return `${node} is killed`
      if (detail === 'exited') return `${node} exits`
      if (detail === 'removed') return `${node} is removed${formatRequester(peer)}`
      return `${node} crashes${detail === true ? ', its disk is lost' : ''}`
    case 'boot':
      if (detail === 'added') return `${node} is added${formatRequester(peer)}`
      return at === 0 ? `${node} starts` : `${node} starts again`
    case 'invoke':
      return `${node} asks for ${shortJson(detail)}`
    case 'return': {
      const { outcome, output } = detail as { readonly outcome: string; readonly output: unknown }
      if (outcome !== 'ok') return `${node} is refused`
      return output === undefined ? `${node} is done` : `${node} is answered ${shortJson(output)}`
    }
    case 'violation':
      return formatViolationEvent(detail as { property: string; message: string })
    default:
      return `${node ?? ''} ${kind} ${shortJson(detail)}`.trim()
  }
}

/** Formats times, right-aligned to a common width. */
export function formatTimeColumn(times: readonly Micros[]): string[] {
  return alignRight(times.map(formatTime))
}

/** Pads the texts to the length of the longest. */
export function alignRight(texts: readonly string[]): string[] {
  const width = texts.reduce((most, { length }) => Math.max(most, length), 0)
  return texts.map((text) => text.padStart(width))
}

/** Formats a time to the millisecond, or below 10 ms to a tenth of one. */
export function formatRoundedTime(time: Micros): string {
  const unit = time < 1_000 ? 1 : time < 10_000 ? 100 : 1_000
  return time === 0 ? '0 ms' : formatTime(Math.round(time / unit) * unit)
}

/** Breaks a line into lines of at most `width` characters: between fields, or else at spaces. */
export function wrapLine(text: string, width: number): string[] {
  const lines: string[] = []
  let rest = text
  while (rest.length > width) {
    // A time stays with its unit.
    const start = rest.slice(0, width + 5).replace(/(?<=\d) (?=(?:µs|ms|s)\b)/g, '_')
    const ends = [
      ...valueBreaks.map((pattern) => findLastBreak(rest, pattern, width)),
      start.lastIndexOf(' ', width),
    ]
    const beforeEscape = rest.slice(0, width).replace(/(?<=.)\\(?:x[\da-f]?)?$/, '').length
    const end = ends.find((index) => index > Math.max(0, width - wordLengthMax)) ?? beforeEscape
    lines.push(rest.slice(0, end))
    rest = rest.slice(end).trimStart()
  }
  return [...lines, rest]
}

function findLastBreak(text: string, pattern: RegExp, width: number): number {
  const matches = [...text.slice(0, width + wordLengthMax).matchAll(pattern)]
  return matches.findLast(({ index }) => index <= width)?.index ?? -1
}

/** Wraps `text` after `prefix`, and indents its further lines by `hangingIndent` more. */
export function wrapAfter(prefix: string, text: string, hangingIndent = 2): string[] {
  const [first, ...more] = wrapLine(text, lineLengthMax - prefix.length)
  if (more.length === 0) return [prefix + text]
  const indent = ' '.repeat(prefix.length + hangingIndent)
  const rest = wrapLine(text.slice(first!.length).trimStart(), lineLengthMax - indent.length)
  return [prefix + first, ...rest.map((line) => indent + line)]
}

/** Shortens a source location to its file's name, unless that is `index` or it is in a package. */
export function shortenSource(source: string): string {
  const names = source.split(/[\\/]/)
  const start = names.lastIndexOf('node_modules') + 1
  return names.slice(start > 0 || names.at(-1)!.startsWith('index.') ? start : -1).join('/')
}

/** Formats the functions of a step as `locks, shop.ts:8; canPromise, shop.ts:9`. */
export function formatFunctions(functions: readonly UserFunction[]): string {
  return functions
    .map(({ name, source }) => `${name && `${name}, `}${shortenSource(source)}`)
    .join('; ')
}

/** Assertion libraries and loggers colour their text for a terminal. */
export function removeColors(text: string): string {
  return text.replace(/\p{Cc}\[[\d;]*m/gu, '')
}

/** Returns a remark for a fault whose own text, `the next 2 messages`, suggests that it hits no more. */
export function formatCountRemark(fault: Fault): string {
  if (fault.type !== 'delay' || fault.count === undefined) return ''
  const scopes = [
    ...(fault.message === undefined ? ['of each type'] : []),
    ...(fault.from?.length === 1 && fault.to?.length === 1 ? [] : ['on each link']),
  ]
  return scopes.length === 0 ? '' : ` (${fault.count} ${scopes.join(' ')})`
}
