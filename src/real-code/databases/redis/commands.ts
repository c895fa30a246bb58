// What the driver knows about the installed server's commands, and what it sends in place of a
// client's command.

import { createHash } from 'node:crypto'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { describeBytes } from '../../../simulator/trace/binary-text.ts'
import { type DriverHost, decodeUtf8, encodeUtf8, formatBytes, refuse } from '../driver.ts'
import { createPrelude, translatedCommands } from './prelude.ts'
import type { RespValue } from './resp.ts'
import { scanPagesScript } from './scan-pages.ts'
import { streamClaimsScript } from './stream-claims.ts'

/** Besides those whose output the server itself marks as not deterministic. */
const refusedCommands = `FCALL FCALL_RO FUNCTION WAIT WAITAOF MONITOR RESTORE MIGRATE CONFIG ACL
  XINFO OBJECT MEMORY REPLICAOF SLAVEOF SYNC PSYNC SHUTDOWN DEBUG SAVE BGSAVE BGREWRITEAOF MODULE
  SLOWLOG LATENCY`.split(/\s+/)
const refusedSubcommands = /^CLIENT (LIST|INFO|KILL|PAUSE|REPLY|TRACKING|UNBLOCK)$|^SCRIPT DEBUG$/
/** These only read, and clients send them as they connect. */
const allowedSubcommands = ['CONFIG GET', 'MODULE LIST', 'FUNCTION LIST', 'ACL WHOAMI']
const claimCommands = ['XCLAIM', 'XAUTOCLAIM', 'XPENDING']
const expiryOption = /^[EP]X(AT)?$/i

/** Runs its arguments as one command. */
export const commandScript = 'return redis.pcall(unpack(ARGV))'

const keysShownMax = 3
const hashLengthShown = 7
/** The positions of two fields in an entry of the reply to COMMAND. */
const tipsIndex = 7
const subcommandsIndex = 9

type CommandInfo = [name: string, arity: number, flags: string[], ...RespValue[]]

export class Commands {
  readonly product: 'Redis' | 'Valkey'
  private readonly host: DriverHost
  /** The flags and tips of each command, and of subcommands such as `CLIENT|ID`. */
  private readonly traits = new Map<string, readonly RespValue[]>()
  private readonly refused: readonly string[]
  /** The commands with an option such as `PX` that the prelude does not translate. */
  private readonly expiring: readonly string[]
  /** By their extensions. */
  private readonly preludes = new Map<string, string>()
  private readonly hasScanPages: boolean | undefined
  /** The scripts that clients have sent, by their SHA-1. */
  private readonly scripts = new Map<string, string>()

  constructor(
    host: DriverHost,
    execute: (...words: string[]) => RespValue,
    hasScanPages?: boolean,
  ) {
    this.host = host
    this.hasScanPages = hasScanPages
    this.product = /valkey_version/.test(`${execute('INFO', 'server')}`) ? 'Valkey' : 'Redis'
    const infos = execute('COMMAND') as CommandInfo[]
    for (const info of infos.flatMap((own) => [own, ...(own[subcommandsIndex] as CommandInfo[])]))
      this.traits.set(info[0].toUpperCase(), [info[2], info[tipsIndex]!].flat())
    const untranslated = infos
      .map(([name]) => name.toUpperCase())
      .filter((name) => !translatedCommands.test(name) && !/^(INFO|XTRIM|SET)$/.test(name))
      .sort()
    this.refused = untranslated
      .filter((name) => this.has([name], 'nondeterministic_output') || /EXPIRE|TTL/.test(name))
      .concat(refusedCommands)
    this.expiring = untranslated.filter(
      (name) =>
        this.has([name], 'write') &&
        /"token","[EP]X(AT)?"/.test(JSON.stringify(execute('COMMAND', 'DOCS', name))),
    )
  }

  /** Whether a command has a flag, such as `write`. */
  has([name = '', second = '']: readonly string[], trait: string): boolean {
    const traits =
      this.traits.get(`${name}|${second}`.toUpperCase()) ?? this.traits.get(name.toUpperCase())
    return traits?.includes(trait) === true
  }

  forgetScripts(): void {
    this.scripts.clear()
  }

  /**
   * Returns what to send to the server.
   * @throws Error if the command cannot be simulated.
   */
  translate(words: readonly string[], database: string): readonly (string | number)[] {
    const [name, second = ''] = [words[0]!.toUpperCase(), words[1]]
    const fullName = `${name} ${second.toUpperCase()}`
    this.requireSimulable(name, fullName, words)
    // The default user accepts any password.
    if (name === 'AUTH' && words.length > 1) return [name, 'default', words.at(-1)!]
    if (name === 'HELLO')
      return words.map((word, index) => (/^auth$/i.test(words[index - 1] ?? '') ? 'default' : word))
    const script = fullName === 'SCRIPT LOAD' ? words[2] : /^EVAL(_RO)?$/.test(name) && second
    if (script) this.scripts.set(hashScript(script), script)
    if (fullName === 'SCRIPT FLUSH') this.forgetScripts()
    const body = name.startsWith('EVALSHA') ? this.scripts.get(second.toLowerCase()) : script
    if (name.startsWith('EVAL') && body && words.length > 2)
      return this.evaluate(name.replace('SHA', ''), body, words.slice(2), database)
    return translatedCommands.test(name) || (name === 'SET' && words.length > 4)
      ? this.evaluate('EVAL', commandScript, ['0', ...words], database)
      : words
  }

  /** Returns the command that runs a script after the prelude. */
  evaluate(
    command: string,
    body: string,
    rest: readonly string[],
    database: string,
  ): (string | number)[] {
    const usesStreams = [body, ...rest].some((text) =>
      /x(readgroup|(auto)?claim|pending)/i.test(text),
    )
    const prelude = this.getPrelude(usesStreams)
    const alias = this.product === 'Valkey' ? 'local server = redis; ' : ''
    // The line with a script's flags must stay first.
    const text = body.replace(/^(#!.*\n)?/, (flags) => flags + prelude + alias)
    return [command, text, ...rest, this.host.now, database]
  }

  /**
   * Shows a script by its first comment or else its text, and with the first of many keys. Scripts
   * often begin alike, so the start of the SHA-1 comes first.
   */
  format(name: string, args: string[]): string {
    if (name.startsWith('EVAL') && args.length > 1) {
      if (Number(args[1]) > keysShownMax) args.splice(3, Number(args[1]) - 1, '...')
      const hash = name.includes('SHA') ? args[0]!.toLowerCase() : hashScript(args[0]!)
      const script = name.includes('SHA') ? this.scripts.get(hash) : args[0]
      const label = script ? [`"${/^\s*--(?:\[\[)?\s*(.+)/.exec(script)?.[1] ?? script}"`] : []
      args.splice(0, 1, hash.slice(0, hashLengthShown), ...label)
    }
    return formatBytes(encodeUtf8([name, ...args.map(formatArgument)].join(' ')), 600)
  }

  /** The server hashes each script that it gets, so only those that use streams get their code. */
  private getPrelude(usesStreams: boolean): string {
    const hasPages = this.hasScanPages ?? this.host.hasServiceFaults
    return getOrCreate(this.preludes, `${hasPages} ${usesStreams}`, () =>
      createPrelude(
        [...this.refused, 'INFO', ...(usesStreams ? [] : claimCommands)],
        this.expiring,
        (hasPages ? scanPagesScript : '') + (usesStreams ? streamClaimsScript : ''),
      ),
    )
  }

  private requireSimulable(name: string, fullName: string, words: readonly string[]): void {
    if (allowedSubcommands.includes(fullName)) return
    // With FULL, XINFO shows real times.
    if (/^XINFO (GROUPS|STREAM)$/.test(fullName) && words.length < 4) return
    if (this.refused.includes(name)) throw refuse(/^(CONFIG|XINFO)$/.test(name) ? fullName : name)
    if (refusedSubcommands.test(fullName)) throw refuse(fullName)
    if (this.expiring.includes(name) && words.some((word) => expiryOption.test(word)))
      throw refuse(`${name} with an expiry`, 'Set the expiry with SET or PEXPIRE.')
    if (name === 'XREADGROUP' && /\0claim\0\d+\0(.*\0)?streams\0/is.test(words.join('\0')))
      throw refuse('XREADGROUP with CLAIM', 'Use XAUTOCLAIM.')
  }
}

function hashScript(script: string): string {
  return createHash('sha1').update(script, 'latin1').digest('hex')
}

function formatArgument(bytes: string): string {
  // Text may have one invalid character, as when it was cut at a number of bytes.
  const isBinary = /(?!\s)\p{Cc}|^\ufffd|\ufffd.*\ufffd/su.test(decodeUtf8(bytes))
  if (isBinary) return describeBytes(bytes)
  const text = formatBytes(bytes, 100)
  const isDelimited = /^(\S+|["[{].*["\]}])$/.test(text)
  return isDelimited ? text : `"${text}"`
}

/** Returns the position of a blocking command's timeout, and its unit in µs. */
export function findTimeout(words: readonly string[]): [number, number] | null {
  const name = words[0]!.toUpperCase()
  if (/^B[LZ]MPOP$/.test(name)) return [1, 1e6]
  if (/^B(LPOP|RPOP|LMOVE|RPOPLPUSH|ZPOPMIN|ZPOPMAX)$/.test(name)) return [words.length - 1, 1e6]
  const index = name.startsWith('XREAD') ? words.findIndex((word) => /^block$/i.test(word)) : -1
  return index < 0 ? null : [index + 1, 1e3]
}
