// The standard input, output and error of an emulated process, and its `console`.

import { Console } from 'node:console'
import { StringDecoder } from 'node:string_decoder'
import { format } from 'node:util'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { outputListeners } from '../../shared/describe/output-listeners.ts'
import { currentProcess, type EmulatedProcess, perProcess } from '../emulated-process.ts'
import { HandleRef } from '../loop/handle-ref.ts'
import { share } from '../realm/patches.ts'
import { stream } from './streams.ts'

type Descriptor = 1 | 2

/** Buffers a process's standard output and error, and emits them line by line. */
function createOutput(owner: EmulatedProcess) {
  /** The first line of the latest write to standard error. */
  let lastErrorLine = ''
  const partialLines = { 1: '', 2: '' }

  function write(descriptor: Descriptor, text: string): void {
    owner.gaps.noteOutput(text)
    const lines = text.split('\n')
    lines[0] = partialLines[descriptor] + lines[0]
    if (descriptor === 2) lastErrorLine = lines[0]
    partialLines[descriptor] = lines.pop()!
    const { host, launch, hasExited } = owner
    for (const line of lines)
      if (descriptor === 1 && launch.onLine && !hasExited) launch.onLine(line)
      else {
        host.environment.print?.(host, `${descriptor === 1 ? 'stdout' : 'stderr'}: ${line}`)
        outputListeners.get(host.environment)?.(host.id, line)
      }
  }

  function close(): void {
    for (const descriptor of [1, 2] as const)
      if (partialLines[descriptor] !== '') write(descriptor, '\n')
  }

  return {
    get lastErrorLine() {
      return lastErrorLine
    },
    write,
    close,
  }
}

export const getOutput = perProcess(createOutput)

function createOutputStream(fd: Descriptor): NodeJS.WritableStream {
  const decoder = new StringDecoder()
  const stdioStream = new stream.Writable({
    write(chunk, _encoding, done) {
      getOutput().write(fd, decoder.write(chunk))
      done()
    },
  })
  // Piping into standard output must not end it.
  const end = (chunk?: unknown) => {
    if (chunk && typeof chunk !== 'function') stdioStream.write(chunk)
    stdioStream.emit('finish')
    stdioStream.emit('close')
    return stdioStream
  }
  return Object.assign(stdioStream, { fd, end })
}

export const getStdout = perProcess(() => createOutputStream(1))
export const getStderr = perProcess(() => createOutputStream(2))

export const getStdin = perProcess((owner) => {
  // With `onLine`, a handler of output lines, the program is interactive and its input stays open.
  const { stdin = '', onLine } = owner.launch
  const handleRef = new HandleRef()
  const stdioStream = new stream.Readable({
    read() {
      // Fixed input arrives after 1 µs, as pending I/O that keeps the process alive.
      if (onLine) handleRef.setActive(true)
      else
        owner.scheduleRequest('system', 1, () => {
          stdioStream._read = () => {}
          stdioStream.push(stdin)
          stdioStream.push(null)
        })
    },
  })
  return Object.assign(stdioStream, {
    fd: 0,
    ref: () => handleRef.setRef(true),
    unref: () => handleRef.setRef(false),
  })
})

const DELEGATED_METHODS = [
  'assert',
  'count',
  'countReset',
  'dir',
  'group',
  'groupCollapsed',
  'groupEnd',
  'table',
  'trace',
  'clear',
] as const

/**
 * Created lazily, because a native `Console` takes longer to construct than many programs take to
 * start.
 */
const getNativeConsole = perProcess(
  () =>
    new Console({
      stdout: getStdout(),
      stderr: getStderr(),
      colorMode: false,
      ignoreErrors: false,
    }),
)
const getConsoleTimers = perProcess(() => new Map<string, number>())

const createPrinter =
  (descriptor: Descriptor) =>
  (...args: unknown[]) =>
    getOutput().write(descriptor, `${format(...args)}\n`)
const log = createPrinter(1)
const timeLog = (label = 'default') =>
  log(`${label}: ${(currentProcess().steadyNow - getConsoleTimers().get(label)!) / 1_000}ms`)

const methods = {
  ...fromKeys(
    DELEGATED_METHODS,
    (name) =>
      (...args: unknown[]) =>
        Reflect.apply(getNativeConsole()[name], null, args),
  ),
  Console,
  log,
  info: log,
  debug: log,
  dirxml: log,
  // These only have an effect under a debugger.
  profile() {},
  profileEnd() {},
  timeStamp() {},
  createTask: () => ({ run: (body: () => unknown) => body() }),
  context: (): object => getConsole(),
  warn: createPrinter(2),
  error: createPrinter(2),
  time(label = 'default'): void {
    getConsoleTimers().set(label, currentProcess().steadyNow)
  },
  timeLog,
  timeEnd: timeLog,
}

// Track a program's changes to these shared functions, so that they can be reverted.
share(methods)

export const getConsole = perProcess(() => ({ ...methods }))
