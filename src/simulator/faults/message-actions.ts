import { formatTime, type Micros, parseTime } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import { type DiskError, diskErrors } from '../storage/disk.ts'
import type { MessageAction } from './fault-types.ts'

/** How one type of action on a request or reply is checked, printed and parsed. */
interface MessageActionTraits<Action extends MessageAction> {
  /** Its kind in reports and statistics. */
  readonly label: string
  readonly check: is.Check<unknown>
  readonly example: Action
  /** For how long it has an effect, in µs. */
  getDuration(action: Action): Micros
  /** @param target The text that names the request or reply. */
  describe(action: Action, target: string): string
  /** Returns the pattern of that text, given the patterns of a target and of a time. */
  createPattern(target: string, time: string): string
  parse(captures: Readonly<Record<string, string | undefined>>): Action
}

const type = is.anything
const errorStatus = is.satisfying<unknown>(
  'an HTTP status from 400 to 599',
  (value) => typeof value === 'number' && /^[45]\d\d$/.test(`${value}`),
)

/** `CallFaults` has their effects. */
export const messageActions: {
  readonly [Action in MessageAction as Action['type']]: MessageActionTraits<Action>
} = {
  drop: {
    label: 'loss',
    check: is.options({ type }),
    example: { type: 'drop' },
    getDuration: () => 0,
    describe: (_, target) => `drop ${target}`,
    createPattern: (target) => `drop ${target}`,
    parse: () => ({ type: 'drop' }),
  },
  hold: {
    label: 'delay',
    check: is.options({ type, by: is.time(), bodyOnly: is.boolean() }, ['by']),
    example: { type: 'hold', by: 1_000_000 },
    getDuration: ({ by }) => by,
    describe: ({ by, bodyOnly }, target) =>
      `hold ${bodyOnly ? 'the body of ' : ''}${target} back by ${formatTime(by)}`,
    createPattern: (target, time) => `hold (?<body>the body of )?${target} back by (?<by>${time})`,
    parse: ({ by, body }) => ({
      type: 'hold',
      by: parseTime(by!),
      ...(body && { bodyOnly: true }),
    }),
  },
  answer: {
    label: 'error-reply',
    check: is.options({ type, status: errorStatus }, ['status']),
    example: { type: 'answer', status: 503 },
    getDuration: () => 0,
    describe: ({ status }, target) => `answer ${status} instead of delivering ${target}`,
    createPattern: (target) => `answer (?<status>\\d+) instead of delivering ${target}`,
    parse: ({ status }) => ({ type: 'answer', status: Number(status) }),
  },
  'disk-error': {
    label: 'disk-error',
    check: is.options({ type, error: is.oneOf(diskErrors) }, ['error']),
    example: { type: 'disk-error', error: 'ENOSPC' },
    getDuration: () => 0,
    describe: ({ error }, target) => `inject ${error} into ${target}`,
    createPattern: (target) => `inject (?<error>\\S+) into ${target}`,
    parse: ({ error }) => ({ type: 'disk-error', error: error as DiskError }),
  },
}

export function getActionTraits(action: MessageAction): MessageActionTraits<MessageAction> {
  return messageActions[action.type]
}
