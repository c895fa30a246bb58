import { mapValues } from '../data/collections.ts'
import { UsageError } from '../kernel/errors.ts'
import { didYouMean } from '../kernel/nearest.ts'
import { parseTime } from '../kernel/time.ts'
import type { PartitionShape } from '../network/partition.ts'
import type { DatabaseFaultKind } from '../node/runtime-fault-kinds.ts'
import type { DiskFaultKind } from '../storage/disk.ts'
import { tearPoints } from '../storage/torn-write.ts'
import { atCall, tearPhrases } from './call-fault.ts'
import { markEarlyTimers, markFaultEntry, parseRuntimeFault } from './early-timers.ts'
import type { CallAction, Disconnect, Fault, FaultType, TimedFault } from './fault.ts'
import { getActionTraits, messageActions } from './message-actions.ts'
import { parseLinkChange, toPerMillion } from './parse-link-change.ts'

type MatchGroups = Readonly<Record<string, string | undefined>>

/**
 * The syntax of one fault type: an example, a pattern, and a function that builds the fault from a
 * match.
 */
interface GrammarRule {
  readonly example: string
  readonly pattern: RegExp
  readonly fault: (captures: MatchGroups) => Fault
}

// Not `String.raw`, in which the build cannot escape the µ.
const timePattern = '\\d+(?:\\.\\d+)?\\s*(?:us|µs|ms|s|min|m|h)'
const numberPattern = String.raw`\d+(?:\.\d+)?(?:e[+-]?\d+)?`
const arrowPattern = '(?:→|->)'
const optionalDuration = `(?: for (?<lasts>${timePattern}))?`
const foreverSuffix = ' for ever'

const optionalEndpoints = `(?: (?<from>\\S+) ${arrowPattern} (?<to>\\S+))?`
/** Message content: JSON, or `by chance N`, where N is the seed from which it is generated. */
const contentPattern = '(?:by chance (?<seed>\\d+)|(?<json>\\{[^]*\\}))'

const callPattern =
  '(?<reply>the reply to )?`(?<name>.+)` #(?<nth>\\d+) (?:on|from) (?<from>\\S+)(?: to (?<to>\\S+))?'

const callRules = [
  ...Object.values(messageActions).map(({ example, createPattern, parse }) =>
    defineRule(
      getActionTraits(example).describe(example, '`POST /charges` #1 from api to payments'),
      createPattern(callPattern, timePattern),
      (captures) => createCallFault(captures, parse(captures)),
    ),
  ),
  defineRule(
    'crash api for 1 s, right after `commit` #1 from api to db',
    `(?<action>.+), (?:(?:right|(?<after>${timePattern})) (?:after|(?<before>before))|(?<tear>${Object.values(tearPhrases).join('|')})) ${callPattern}`,
    (captures) => createCallFault(captures, parseFault(captures.action!)),
  ),
]

/** One rule for each form that `describeFault` produces. The first that matches applies. */
const rulesByType: Readonly<Record<Exclude<FaultType, 'call'>, GrammarRule | GrammarRule[]>> = {
  delay: defineRule(
    'delay the next 2 vote messages on n1 → n2 by 1 s',
    `(?<verb>delay|repeat)(?: the next (?<count>\\d+))?(?: (?<message>.+))? messages?(?: chosen by faults\\[(?<where>\\d+)\\])?(?: on (?:all links|(?<from>.+) ${arrowPattern} (?<to>.+)))? (?:by|after) (?<by>${timePattern})${optionalDuration}`,
    ({ verb, count, message, where, by, ...links }) => ({
      type: 'delay',
      ...(message !== undefined && { message }),
      ...mapValues(parseEndpoints(links), (nodes) => parseNodes(nodes)),
      ...(where !== undefined && { where: Number(where) }),
      ...(count !== undefined && { count: Number(count) }),
      ...(verb === 'repeat' && { duplicate: true }),
      by: parseTime(by!),
    }),
  ),
  replay: defineRule(
    'replay the last message but 2 n1 → n2',
    `replay the last message(?: but (?<back>\\d+))?${optionalEndpoints}`,
    ({ back, ...endpoints }) => ({
      type: 'replay',
      ...parseEndpoints(endpoints),
      ...(back !== undefined && { back: Number(back) }),
    }),
  ),
  alter: defineRule(
    'alter the next message n1 → n2: {"amount":1000}',
    `alter the next message${optionalEndpoints}: ${contentPattern}`,
    (captures) => ({
      type: 'alter',
      ...parseEndpoints(captures),
      change: parseContent(captures) as Record<string, unknown>,
    }),
  ),
  forge: defineRule(
    'forge a message n1 → n2: {"type":"transfer"}',
    `forge a message${optionalEndpoints}: ${contentPattern}`,
    (captures) => ({
      type: 'forge',
      ...parseEndpoints(captures),
      message: parseContent(captures) as { type: string },
    }),
  ),
  crash: defineRule(
    'crash n1 for 300 ms',
    `crash (?<node>\\S+)${optionalDuration}(?<losesUnsynced> and lose all unsynced writes)?`,
    ({ node, losesUnsynced }) => ({
      type: 'crash',
      node: node!,
      ...(losesUnsynced !== undefined && { losesUnsynced: true }),
    }),
  ),
  pause: defineRule(
    'pause n1 for 300 ms',
    `pause (?<node>\\S+)${optionalDuration}(?<timersFirst> and then run its timers first)?`,
    ({ node, timersFirst }) => ({
      type: 'pause',
      node: node!,
      ...(timersFirst !== undefined && { timersFirst: true }),
    }),
  ),
  wipe: defineStopRule('wipe'),
  kill: defineStopRule('kill'),
  deploy: defineRule(
    'deploy n1 with 10 s to exit, down for 20 ms',
    `deploy (?<node>\\S+)(?: with (?<grace>${timePattern}) to exit)?(?:, down for (?<lasts>${timePattern}))?`,
    ({ node, grace }) => ({
      type: 'deploy',
      node: node!,
      ...(grace !== undefined && { grace: parseTime(grace) }),
    }),
  ),
  disconnect: (['close', 'reset', 'silence'] as const).map(defineDisconnectRule),
  database: defineRule(
    'database of n1: failover for 5 s',
    `database of (?<node>\\S+): (?<fault>\\S+)${optionalDuration}`,
    ({ node, fault }) => ({ type: 'database', node: node!, fault: fault as DatabaseFaultKind }),
  ),
  outage: defineRule(
    'crash rack r1 for 300 ms',
    `(?<fault>crash|pause|wipe|isolate) (?<kind>machine|rack|site) (?<name>\\S+)${optionalDuration}`,
    ({ fault, kind, name }) =>
      ({ type: 'outage', fault, place: { [kind!]: name } }) as Extract<Fault, { type: 'outage' }>,
  ),
  restart: defineNodeRule('restart'),
  resume: defineNodeRule('resume'),
  add: defineNodeRule('add'),
  remove: defineRule(
    'remove n4, but keep its disk',
    'remove (?<node>\\S+?)(?<keepsDisk>, but keep its disk)?',
    ({ node, keepsDisk }) => ({
      type: 'remove',
      node: node!,
      ...(keepsDisk !== undefined && { keepsDisk: true }),
    }),
  ),
  slow: defineRule(
    'slow n1 down 10 times',
    `slow (?<node>\\S+) down (?<factor>${numberPattern}) times${optionalDuration}`,
    ({ node, factor }) => ({ type: 'slow', node: node!, factor: Number(factor) }),
  ),
  upgrade: defineRule(
    'upgrade n1 to v2, down for 20 ms',
    `upgrade (?<node>\\S+) to (?<to>.+?)(?:, down for (?<lasts>${timePattern}))?`,
    ({ node, to }) => ({ type: 'upgrade', node: node!, to: to! }),
  ),
  partition: [
    defineRule(
      'partition into a ring n1 n2 n3 n4',
      `partition into a ring (?<ring>.+?)${optionalDuration}`,
      ({ ring }) => createPartitionFault({ shape: 'ring', ring: parseNodes(ring) }),
    ),
    defineRule(
      'partition {n1 n2 | n4} bridged by n3',
      `partition \\{(?<sides>.*)\\} bridged by (?<bridge>\\S+)${optionalDuration}`,
      ({ sides, bridge }) =>
        createPartitionFault({ shape: 'bridge', bridge: bridge!, sides: parseGroups(sides) }),
    ),
    defineRule(
      'partition {n1 | n2 n3}',
      `partition \\{(?<parts>.*)\\}${optionalDuration}`,
      ({ parts }) => createPartitionFault({ shape: 'groups', groups: parseGroups(parts) }),
    ),
    defineRule('isolate n1', `isolate (?<node>\\S+)${optionalDuration}`, ({ node }) =>
      createPartitionFault({ shape: 'isolate', node: node! }),
    ),
    defineRule(
      'cut n1 → n2, n3',
      `cut (?<from>.+?) ${arrowPattern} (?<to>.+?)${optionalDuration}`,
      ({ from, to }) =>
        createPartitionFault({
          shape: 'oneWay',
          from: parseNodes(from, /,?\s+/),
          to: parseNodes(to, /,?\s+/),
        }),
    ),
  ],
  clog: defineRule(
    'n2 → n3 clogged',
    `(?<from>.+?) ${arrowPattern} (?<to>.+?) clogged${optionalDuration}`,
    ({ from, to }) => ({
      type: 'clog',
      from: parseNodes(from),
      to: parseNodes(to),
    }),
  ),
  degrade: defineRule(
    'n1 → all: loss 30 %',
    `(?:all links|(?<from>.+?) ${arrowPattern} (?<to>.+)): (?<change>.+?)${optionalDuration}`,
    ({ change, ...links }) => ({
      type: 'degrade',
      ...mapValues(parseEndpoints(links), (nodes) => parseNodes(nodes)),
      change: parseLinkChange(change!),
    }),
  ),
  heal: defineRule('heal all links', 'heal all links', () => ({ type: 'heal' })),
  clockJump: defineRule(
    'set the clock of n1 5 ms forward',
    `set the clock of (?<node>\\S+) (?<by>${timePattern}) (?<direction>forward|back)`,
    ({ node, by, direction }) => ({
      type: 'clockJump',
      node: node!,
      by: direction === 'back' ? -parseTime(by!) : parseTime(by!),
    }),
  ),
  clockDrift: defineRule(
    'clock of n1 runs 200 millionths too fast',
    `clock of (?<node>\\S+) runs (?:true|(?<size>${numberPattern})(?: millionths| ?(?<percent>%)) too (?<direction>fast|slow))${optionalDuration}`,
    ({ node, size = '0', percent, direction }) => {
      const parts = percent ? toPerMillion(size) : Number(size)
      return { type: 'clockDrift', node: node!, drift: direction === 'slow' ? -parts : parts }
    },
  ),
  writeBack: defineRule(
    'write log of n1 back',
    'write (?<file>.+) of (?<node>\\S+) back',
    ({ node, file }) => ({
      type: 'writeBack',
      node: node!,
      file: file!,
    }),
  ),
  disk: defineRule(
    'disk of n1: torn-write',
    `disk of (?<node>\\S+): (?<fault>\\S+)${optionalDuration}`,
    ({ node, fault }) => ({
      type: 'disk',
      node: node!,
      fault: fault as DiskFaultKind,
    }),
  ),
  runtime: defineRule(
    'runtime of n1: early-timers',
    `runtime of (?<node>\\S+): (?<kind>\\S+(?: \\(.+\\))?)${optionalDuration}`,
    ({ node, kind }) => parseRuntimeFault(node!, kind!),
  ),
}

const grammar = Object.values(rulesByType).flat()

/**
 * Parses a fault from the text of `describeFault` or from JSON. `->` and `...` are accepted for `→`
 * and `…`. Node names are not validated here. Nodes named `all`, `cut` or `→` require JSON.
 * @throws UsageError if the text is in neither format.
 */
export function parseFault(text: string): Fault {
  const trimmed = text.trim()
  if (trimmed.startsWith('{')) return markEarlyTimers(parseJson(trimmed) as Fault)
  if (trimmed.endsWith(foreverSuffix))
    return { ...parseFault(trimmed.slice(0, -foreverSuffix.length)), permanent: true } as Fault
  // The text of a fault at a call may contain that of any other fault.
  for (const { pattern, fault } of [...callRules, ...grammar]) {
    const match = pattern.exec(trimmed)
    if (match === null) continue
    const captures = match.groups ?? {}
    const { lasts } = captures
    return lasts === undefined
      ? fault(captures)
      : ({ ...fault(captures), lasts: parseTime(lasts) } as Fault)
  }
  const [first = ''] = trimmed.split(' ')
  const similar = [...grammar, ...callRules].filter(({ example }) =>
    example.startsWith(`${first} `),
  )
  const examples = (similar.length > 0 ? similar : grammar).map(({ example }) => `'${example}'`)
  const verbs = grammar.map(({ example }) => example.split(' ')[0]!)
  throw new UsageError(
    `Expected a fault in script syntax, such as ${examples.slice(0, 3).join(', ')}, or in JSON, got '${trimmed}'.${similar.length > 0 ? '' : didYouMean(first, [...new Set(verbs)])}`,
  )
}

/**
 * Parses a timed fault from JSON or from a line of a failure report, such as
 * `! fault#2: at 120 ms crash n1`. The `! fault#2: ` prefix is optional.
 * @throws UsageError if the text is in neither format.
 */
export function parseTimedFault(text: string): TimedFault {
  const line = text.trim()
  if (line.startsWith('{')) {
    const value = parseJson(line) as Partial<TimedFault>
    if (value.at === undefined || value.fault === undefined)
      throw new UsageError(
        `Expected a fault with its time, {"at": 120000, "fault": { … }} with whole µs, got '${line}'.`,
      )
    return markFaultEntry(value as TimedFault)
  }
  const captures = timedFaultPattern.exec(line)?.groups
  const untimed = line.replace(linePrefix, '')
  if (captures === undefined && callRules.some(({ pattern }) => pattern.test(untimed)))
    return { at: 0, fault: parseFault(untimed) }
  if (captures === undefined)
    throw new UsageError(
      `Expected a fault with its time, such as 'at 120 ms crash n1', got '${line}'.`,
    )
  return { at: parseTime(captures.at!), fault: parseFault(captures.fault!) }
}

const linePrefix = /^(?:! )?(?:fault#\d+: )?/
const timedFaultPattern = new RegExp(`${linePrefix.source}at (?<at>${timePattern}) (?<fault>.+)$`)

function defineRule(example: string, pattern: string, fault: GrammarRule['fault']): GrammarRule {
  return { example, fault, pattern: new RegExp(`^${pattern}$`) }
}

function defineStopRule(type: 'kill' | 'wipe'): GrammarRule {
  const pattern = `${type} (?<node>\\S+)${optionalDuration}`
  return defineRule(`${type} n1 for 300 ms`, pattern, ({ node }) => ({ type, node: node! }))
}

function defineNodeRule(type: 'restart' | 'resume' | 'add'): GrammarRule {
  return defineRule(`${type} n1`, `${type} (?<node>\\S+)`, ({ node }) => ({ type, node: node! }))
}

function createCallFault(captures: MatchGroups, action: CallAction): Fault {
  const { from, to = from, name, nth, reply, after, before, tear } = captures
  const tears = tearPoints.find((point) => tearPhrases[point] === tear)
  const call = { from: from!, to: to!, name: name!, nth: Number(nth) }
  const { fault } = atCall(call, reply ? 'reply' : 'request', action, after ? parseTime(after) : 0)
  return { ...fault, ...(before && { before: true }), ...(tears && { tears }) }
}

function defineDisconnectRule(how: Disconnect['how']): GrammarRule {
  return defineRule(
    `${how} connection 1 of n1 → n2`,
    `${how} (?:all connections|the connection|connection (?<connection>\\d+)) of (?<from>\\S+) ${arrowPattern} (?<to>\\S+)(?: after byte (?<afterBytes>\\d+))?${optionalDuration}`,
    ({ from, to, connection, afterBytes }) => ({
      type: 'disconnect',
      how,
      from: from!,
      to: to!,
      ...(connection !== undefined && { connection: Number(connection) }),
      ...(afterBytes !== undefined && { afterBytes: Number(afterBytes) }),
    }),
  )
}

function createPartitionFault(cut: PartitionShape): Fault {
  return { type: 'partition', cut }
}

function parseEndpoints({ from = 'all', to = 'all' }: MatchGroups) {
  return { ...(from !== 'all' && { from }), ...(to !== 'all' && { to }) }
}

function parseContent({ seed, json }: MatchGroups): unknown {
  return seed === undefined ? parseJson(json!) : Number(seed)
}

function parseNodes(text: string | undefined, separator = /\s+/): string[] {
  return (text ?? '').split(separator).filter((name) => name !== '')
}

function parseGroups(parts: string | undefined): string[][] {
  return (parts ?? '').split('|').map((part) => parseNodes(part))
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new UsageError(
      `Expected a fault in JSON, such as {"type": "crash", "node": "n1"}, got '${text}': ${(error as Error).message}.`,
    )
  }
}
