// A blocking exchange of lines with another process, over two named pipes. A handler is synchronous,
// so it cannot wait on the event loop, and relaying through a thread costs six times as much.
//
// Nothing interrupts a blocking read, not even the termination of its thread. So the supervisor
// writes a NUL byte, which JSON never contains, into each pipe at regular intervals. The reader
// counts these ticks as its timeout.

import { execFileSync } from 'node:child_process'
import { closeSync, constants, openSync, readSync, rmSync, writeSync } from 'node:fs'
import { reportProgress } from '../../simulator/kernel/activity.ts'

export const tickMs = 200
export const lineBytesMax = 16 * 1024 * 1024

const tick = 0
const newline = 10
const writeRetryMs = 1
const sleeper = new Int32Array(new SharedArrayBuffer(4))
let buffer = Buffer.allocUnsafe(64 * 1024)

/** Why an exchange gave no line. */
export interface ChannelFailure {
  readonly reason: 'closed' | 'timeout' | 'oversized'
  /** The beginning of an unfinished line. */
  readonly received: string
}

/** The paths of the pipes that become a process's standard input and output. */
export interface PipePaths {
  readonly input: string
  readonly output: string
}

type WaitListener = (waitedMs: number) => void

export class LineChannel {
  private readonly writer: number
  private readonly reader: number

  /** @param connect Opens the other ends of the pipes, whose paths are removed afterwards. */
  constructor(pathPrefix: string, connect: (paths: PipePaths) => void) {
    const paths = { input: `${pathPrefix}.in`, output: `${pathPrefix}.out` }
    execFileSync('mkfifo', Object.values(paths))
    // Opening one end of a pipe blocks until the other is open. These descriptors are both ends.
    const placeholders = Object.values(paths).map((path) => openSync(path, 'r+'))
    try {
      connect(paths)
      this.writer = openSync(paths.input, constants.O_WRONLY | constants.O_NONBLOCK)
      this.reader = openSync(paths.output, 'r')
    } finally {
      for (const descriptor of placeholders) closeSync(descriptor)
      for (const path of Object.values(paths)) rmSync(path, { force: true })
    }
  }

  /**
   * Writes a line of JSON and returns the response, which includes any lines that came with it.
   * @param onWait Called at intervals while there is no response.
   */
  exchange(line: string, timeoutMs: number, onWait?: WaitListener): string | ChannelFailure {
    // A program's `node:readline` would end the line at these characters.
    const escaped = line.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')
    return this.write(`${escaped}\n`, timeoutMs) ?? this.read(timeoutMs, onWait)
  }

  close(): void {
    closeSync(this.writer)
    closeSync(this.reader)
  }

  private write(text: string, timeoutMs: number): ChannelFailure | null {
    const length = Buffer.byteLength(text)
    // Only a line that does not fit into the pipe needs a buffer.
    let bytes: Buffer | undefined
    for (let offset = 0, waitedMs = 0; offset < length;) {
      try {
        offset +=
          offset === 0
            ? writeSync(this.writer, text)
            : writeSync(this.writer, (bytes ??= Buffer.from(text)), offset)
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException
        // The read that follows waits for the process to end.
        if (code === 'EPIPE') return null
        if (code !== 'EAGAIN') throw error
        if (waitedMs > timeoutMs) return createFailure('timeout', 0)
        Atomics.wait(sleeper, 0, 0, writeRetryMs)
        waitedMs += writeRetryMs
        reportProgress()
      }
    }
    return null
  }

  private read(timeoutMs: number, onWait?: WaitListener): string | ChannelFailure {
    for (let length = 0, waitedMs = 0; ;) {
      if (length === buffer.length) buffer = Buffer.concat([buffer], 2 * length)
      const end = length + this.readInto(length)
      if (end === length) return createFailure('closed', length)
      length = removeTicks(length, end)
      if (length > lineBytesMax) return createFailure('oversized', length)
      if (buffer[length - 1] === newline) return buffer.toString('utf8', 0, length - 1)
      if (length === end) continue
      if (waitedMs > timeoutMs) return createFailure('timeout', length)
      // Ticks pile up while a process is idle, so those of one read count as one.
      waitedMs += tickMs
      onWait?.(waitedMs)
      // The timeout above replaces the watchdog's, which could not name the step.
      reportProgress()
    }
  }

  private readInto(offset: number): number {
    for (;;) {
      try {
        return readSync(this.reader, buffer, offset, buffer.length - offset, null)
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EINTR') throw error
      }
    }
  }
}

/** Removes the ticks from a range of the buffer, and returns the range's new end. */
function removeTicks(start: number, end: number): number {
  const bytes = buffer
  let length = start
  for (let index = start; index < end; index++)
    if (bytes[index] !== tick) bytes[length++] = bytes[index]!
  return length
}

function createFailure(reason: ChannelFailure['reason'], length: number): ChannelFailure {
  return { reason, received: buffer.toString('utf8', 0, Math.min(length, 1_000)) }
}
