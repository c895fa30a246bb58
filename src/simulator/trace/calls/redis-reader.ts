import { readElement } from '../wire/redis.ts'
import type { Incomplete } from '../wire/unread-bytes.ts'
import type { Frame, FramePrefix, FrameReader, Side } from './frame.ts'
import { maskIds } from './names.ts'

/** One value of Redis's protocol (RESP), with the text of the scalars in it. */
interface Value {
  readonly length: number
  readonly words: readonly string[]
}

/** A value of which `remaining` elements have yet to be read. */
interface PartialValue {
  /** Its first byte. */
  readonly type: string
  readonly words: string[]
  remaining: number
}

const handshakeCommands = /^(?:AUTH|CLIENT|HELLO|INFO|SELECT)$/
const keylessCommands = /^(?:ECHO|PING|SCAN|WAIT)$/
/** Clients choose between EVAL and EVALSHA by what they have sent before, so both get one name. */
const scriptCommands = /^(?:EVAL|EVALSHA|FCALL)(?:_RO)?$/
const subscriptionCommands = /^[PS]?(?:UN)?SUBSCRIBE$/

export class RedisReader implements FrameReader {
  readonly protocol = 'redis'
  /** The words of the commands that have no reply yet. */
  private readonly awaited: (readonly string[])[] = []
  private hasSubscribed = false
  private readonly partials: Record<Side, PartialValue | null> = { client: null, server: null }

  read(bytes: string, side: Side): Frame | FramePrefix | Incomplete | 'invalid' {
    const partial = this.partials[side] ?? startValue(bytes)
    const length = readElements(bytes, partial)
    if (typeof length !== 'number') return length
    this.partials[side] = partial.remaining > 0 ? partial : null
    if (partial.remaining > 0) return { role: 'prefix', length }
    const value = { length, words: partial.words }
    return side === 'client' ? this.readCommand(value) : this.readReply(partial.type, value)
  }

  private readCommand({ length, words }: Value): Frame {
    const command = (words[0] ?? '').toUpperCase()
    this.awaited.push([command, ...words.slice(1, 2)])
    this.hasSubscribed ||= subscriptionCommands.test(command)
    const isHandshake = handshakeCommands.test(command)
    const isScript = scriptCommands.test(command)
    const verb = isScript ? command.replace('SHA', '') : command
    const key = isHandshake || keylessCommands.test(command) ? undefined : findKey(command, words)
    if (key === undefined) return { role: 'request', length, name: verb, isHandshake }
    // Only a key's prefix is in the name, because the rest is often a value such as a user's name.
    const name = `${verb} ${maskIds(key.replace(/:.*/s, ':*'))}`
    return { role: 'request', length, name, variant: isScript ? `${words[2]} ${maskIds(key)}` : '' }
  }

  private readReply(type: string, { length, words }: Value): Frame {
    if (type === '>' || (type === '*' && this.hasSubscribed)) {
      const kind = (words[0] ?? '').toUpperCase()
      if (subscriptionCommands.test(kind)) {
        // Each channel of a command is confirmed separately. The first confirmation is the reply.
        const [command, channel = words[1]] = this.awaited[0] ?? []
        if (command !== kind || channel !== words[1]) return { role: 'continuation', length }
      } else if (type === '>' || /^[PS]?MESSAGE$/.test(kind))
        return { role: 'message', length, name: kind.toLowerCase() }
    }
    if (this.awaited.shift() === undefined) return { role: 'message', length, name: 'data' }
    const outcome = '-!'.includes(type) ? 'error' : words.length === 0 ? 'empty' : 'ok'
    return { role: 'reply', length, outcome }
  }
}

function findKey(command: string, words: readonly string[]): string | undefined {
  if (scriptCommands.test(command)) return words[2] === '0' ? undefined : words[3]
  if (command.startsWith('XREAD'))
    return words[words.findIndex((word) => word.toUpperCase() === 'STREAMS') + 1]
  return words[1]
}

export function readRedisValue(bytes: string): Value | 'incomplete' | 'invalid' {
  const value = startValue(bytes)
  const length = readElements(bytes, value)
  if (length === 'invalid') return length
  return typeof length !== 'number' || value.remaining > 0
    ? 'incomplete'
    : { length, words: value.words }
}

function startValue(bytes: string): PartialValue {
  return { type: bytes.charAt(0), words: [], remaining: 1 }
}

/** Adds to a value the complete elements with which the bytes start, if any, and returns their length. */
function readElements(bytes: string, value: PartialValue): number | Incomplete | 'invalid' {
  let length = 0
  for (; value.remaining > 0; value.remaining--) {
    const element = readElement(bytes, length)
    if (element === 'invalid') return element
    if ('needs' in element) return length === 0 ? element : length
    const { content, end } = element
    if (typeof content === 'number') value.remaining += content
    else if (content !== null) value.words.push(content)
    length = end
  }
  return length
}
