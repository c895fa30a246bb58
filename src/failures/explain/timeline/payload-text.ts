// Prints the messages and bytes of real code. Data that is too long is shortened as a value, so that
// what remains has every field and the values that the failure names.

import { groupAdjacent, mapValues } from '../../../simulator/data/collections.ts'
import { cutMiddle } from '../../../simulator/data/format.ts'
import { classify, type Fields, isObject } from '../../../simulator/data/kind.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { getContents } from '../../../simulator/node/envelope.ts'
import type { TcpData } from '../../../simulator/node/packet.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { hasBinaryBytes, isByteDescription } from '../../../simulator/trace/binary-text.ts'
import { hideCredentials } from '../../../simulator/trace/credentials.ts'
import { formatMessage } from '../../../simulator/trace/message-text.ts'
import { formatTcpData, quoteBytes } from '../../../simulator/trace/packet-text.ts'
import { fitPrintBudget } from '../../../simulator/trace/print-budget.ts'
import { FormattedValue, shortJson } from '../../../simulator/trace/short-json.ts'
import { getMessage } from '../effect-recorder.ts'
import { revealBytes } from './byte-text.ts'
import { contentLength, formatContent, type Step } from './steps.ts'

export interface PayloadLimit {
  /** In characters. What must remain may take up to `overrunMax` times as many. */
  readonly messageLength: number
  /** Whether a text contains a value that the failure names. */
  isImportant(text: string): boolean
}

export const overrunMax = 3
/** A string loses its middle if it is longer than this, and than half of the room. */
const stringLengthMax = 60
/** A list with no more plain items is a tuple, in which each has its own meaning. */
const tupleLengthMax = 8
/** A record with more fields is a table, and is shortened like a list. */
const fieldsMax = 16
/** How many of the newest items each list keeps, in the order in which this is tried. */
const itemCounts = [16, 8, 4, 2, 1]
/** Bounds the work on cyclic values. */
const depthMax = 8

/** Besides `type`, the fields with which real code says what kind of message it sends. */
export const kindFields = ['kind', 'op', 'tag', 'method', 'action', 'cmd']

/** A quoted line of JSON, or JSON by itself. */
const jsonBody = /(?<=^[^'"{]* |^)(?:'([{[].*[}\]])\\n'|(?:\{"|\[["{[\d]).*[}\]])/
/** An object without spaces between its tokens, and the quotes around it if it is a line. */
const compactJson = /('?)(\{(?=")(?:"(?:[^"\\]|\\.)*"|[^\s"'\\])*(?<![:,]))(\\n')?/g
/** A key that needs no quotes, another string, a separator, or a space. */
const jsonToken = /"([a-z_$][\w$]*)"(?= *:)|"(?:[^"\\]|\\.)*"|[:, ]/gi

/** A runtime describes a step with its messages at full length. This prints them within a limit. */
export function shortenPayloads(text: string, { event, sends }: Step, limit: PayloadLimit): string {
  let result = text
  const replace = (long: string, formatShort: () => string) => {
    if (long.length > limit.messageLength) result = result.replace(long, formatShort)
  }
  for (const sent of [getMessage(event), ...sends.map((send) => send.message)]) {
    if (!sent || result.length <= limit.messageLength) continue
    const message = revealBytes(sent) as typeof sent
    const data = message as AnyMessage & TcpData
    const contents = getContents(message)
    if (typeof data.bytes === 'string')
      replace(formatTcpData(data, contentLength), () => formatShortBytes(data, limit))
    if (contents === message)
      replace(formatContent(message), () => formatShortMessage(message, limit))
    else {
      const printed = hideCredentials(contents)
      replace(abbreviate(printed, contentLength), () => formatShortValue(printed, limit))
    }
  }
  return cutMiddle(result, overrunMax * limit.messageLength)
}

/**
 * Prints the JSON in the text of a request, reply or packet like a message: `{term: 1, log: []}`.
 * It works on the text, so that numbers keep their digits and fields their order.
 */
export function formatJsonAsMessage(text: string): string {
  return text.replace(jsonBody, (match, line: string | undefined) => {
    const json = line ?? match
    if (parseJson(json.replace(/\d{16,}/g, '1')) === undefined) return match
    return formatJsonTokens(json)
  })
}

/** Like `formatJsonAsMessage`, for each JSON object in a sentence, even one that was cut short. */
export function formatAllJsonAsMessages(text: string): string {
  return text.replace(compactJson, (_, opening: string, json: string, closing = '') =>
    opening && closing ? formatJsonTokens(json) : opening + formatJsonTokens(json) + closing,
  )
}

function formatJsonTokens(json: string): string {
  return json.replace(jsonToken, (token, key: string | undefined) => {
    if (token === ':' || token === ',') return `${token} `
    return key ?? token.trim()
  })
}

/** Names a message by its type or, if it was sent without one, by a field with the same purpose. */
export function formatKind(message: AnyMessage): string {
  const contents = getContents(message)
  if (message.type !== 'message' || contents === message) return message.type
  const kind = kindFields
    .map((name) => Object(contents)[name])
    .find((value) => typeof value === 'string' && /^[\w.:-]{1,40}$/.test(value))
  return kind ?? message.type
}

export function formatShortMessage(message: unknown, limit: PayloadLimit): string {
  return formatMessage(message as AnyMessage, limit.messageLength, (payload) =>
    formatShortValue(payload, limit),
  )
}

/** Formats the data of a connection. A JSON body stays JSON. */
export function formatShortBytes(
  data: TcpData | string,
  limit: PayloadLimit,
  style?: 'bare',
): string {
  const quote = (body: string) => {
    const quoted = quoteBytes(body, contentLength)
    if (quoted.length <= limit.messageLength) return quoted
    if (hasBinaryBytes(body))
      return limit.isImportant(quoted) ? quoted : quoteBytes(body, limit.messageLength)
    const value = parseJson(body)
    if (value !== undefined) return quoteBytes(formatShortValue(value, limit, toJson), Infinity)
    return limit.isImportant(quoted) ? quoted : cutMiddle(quoted, limit.messageLength)
  }
  return cutMiddle(
    formatTcpData(data, contentLength, style, quote),
    overrunMax * limit.messageLength,
  )
}

/** Long strings lose their middle, and then lists and tables their oldest items. */
export function formatShortValue(
  value: unknown,
  limit: PayloadLimit,
  print = (data: unknown) => shortJson(data, Infinity),
): string {
  const printed = fitPrintBudget(value)
  let text = print(printed)
  for (const count of itemCounts)
    if (text.length > limit.messageLength) text = print(shorten(printed, count, limit, 0))
  return cutMiddle(text, overrunMax * limit.messageLength)
}

function shorten(value: unknown, count: number, limit: PayloadLimit, depth: number): unknown {
  const isImportant = (part: unknown) => limit.isImportant(shortJson(part, Infinity))
  if (typeof value === 'string' && !isImportant(value) && !isByteDescription(value))
    return cutMiddle(value, Math.max(stringLengthMax, limit.messageLength / 2))
  if (!isObject(value) || depth === depthMax) return value
  const descend = (part: unknown) => shorten(part, count, limit, depth + 1)
  /** Groups items into those that remain and those that do not. */
  const partition = <Item>(items: readonly Item[]) =>
    groupAdjacent(
      items.map((item, index) => ({
        item,
        remains: index >= items.length - count || isImportant(item),
      })),
      ({ remains }) => remains,
    )
  if (Array.isArray(value)) {
    if (value.length <= tupleLengthMax && !value.every(isObject)) return value.map(descend)
    return [...partition(value)].flatMap((group) =>
      group[0]!.remains
        ? group.map(({ item }) => descend(item))
        : [new FormattedValue(`…${group.length} more`)],
    )
  }
  if (!['record', 'instance'].includes(classify(value))) return value
  const entries = Object.entries(value)
  if (entries.length <= fieldsMax) return mapValues(value as Fields, descend)
  const kept = [...partition(entries)].flat().filter(({ remains }) => remains)
  const omitted = entries.length - kept.length
  return Object.fromEntries([
    ...(omitted > 0 ? [['…', new FormattedValue(`${omitted} more`)]] : []),
    ...kept.map(({ item: [key, field] }) => [key, descend(field)]),
  ])
}

/** Returns `undefined` for other data, and for JSON with an integer that parsing would round. */
function parseJson(bytes: string): unknown {
  if (!/^[{[]/.test(bytes) || /[:,[]\s*-?\d{16}/.test(bytes)) return undefined
  try {
    return JSON.parse(bytes)
  } catch {
    return undefined
  }
}

/** Returns bytes, one character each, like those that were parsed. */
function toJson(value: unknown): string {
  const json = JSON.stringify(value, (_, part) =>
    part instanceof FormattedValue ? part.text : part,
  )
  return json.replaceAll('…', '\xe2\x80\xa6')
}
