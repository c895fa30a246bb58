import { StringDecoder } from 'node:string_decoder'
import { createAbortError } from '../../shared/system-error.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { addAbortListener, EventEmitter, on } from './events.ts'
import { addListeners } from './listeners.ts'

interface Options {
  readonly input: NodeJS.ReadableStream
  readonly output?: NodeJS.WritableStream | undefined
  readonly prompt?: string
  readonly signal?: AbortSignal
}

/** Returns a function that removes the listener. */
function listenForAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  return signal ? addAbortListener(signal, listener)[Symbol.dispose] : () => {}
}

/** `readline.Interface`, without a terminal. */
export class Interface extends EventEmitter {
  readonly input: Options['input']
  readonly output: Options['output']
  closed = false
  #prompt: string
  #partialLine = ''
  #endedInCarriageReturn = false
  #questionCallback: ((line: string) => void) | null = null
  readonly #decoder = new StringDecoder()

  constructor(optionsOrInput: Options | Options['input'], output?: Options['output']) {
    super()
    const options: Options =
      'input' in optionsOrInput ? optionsOrInput : { input: optionsOrInput, output }
    this.input = options.input
    this.output = options.output
    this.#prompt = options.prompt ?? '> '
    const removeListeners = addListeners(this.input, {
      data: (chunk: Buffer) => this.write(chunk),
      error: (error: unknown) => this.emit('error', error),
      end: () => {
        if (this.#partialLine !== '') this.emit('line', this.#partialLine)
        this.close()
      },
    })
    this.once('close', removeListeners)
    this.once(
      'close',
      listenForAbort(options.signal, () => this.close()),
    )
    this.input.resume()
  }

  write(chunk: Buffer | string): void {
    const text = this.#decoder.write(chunk)
    const lines = text.split(/[\r\u2028\u2029]/.test(text) ? /\r\n?|[\n\u2028\u2029]/ : '\n')
    if (this.#endedInCarriageReturn && text.startsWith('\n')) lines.shift()
    this.#endedInCarriageReturn = text.endsWith('\r')
    lines[0] = this.#partialLine + lines[0]
    this.#partialLine = lines.pop()!
    for (const line of lines) {
      const onAnswer = this.#questionCallback
      this.#questionCallback = null
      if (onAnswer === null) this.emit('line', line)
      else onAnswer(line)
    }
  }

  /** Supports both the callback form and the promise form of `readline/promises`. */
  question(query: string, ...rest: unknown[]): Promise<string> {
    const { signal } = Object(rest[0]) as Pick<Options, 'signal'>
    return new TypedEmulatedPromise((resolve, reject) => {
      const callback = rest.find((each) => typeof each === 'function') as typeof resolve | undefined
      const stopListening = listenForAbort(signal, () => {
        if (this.#questionCallback === onAnswer) this.#questionCallback = null
        if (callback === undefined) reject(createAbortError(signal))
      })
      const onAnswer = (line: string) => {
        stopListening()
        ;(callback ?? resolve)(line)
      }
      if (signal?.aborted) return
      this.output?.write(query)
      this.#questionCallback = onAnswer
    })
  }

  setPrompt(prompt: string): void {
    this.#prompt = prompt
  }

  prompt(): void {
    this.output?.write(this.#prompt)
  }

  pause(): this {
    this.input.pause()
    return this
  }

  resume(): this {
    this.input.resume()
    return this
  }

  close(): void {
    if (this.closed) return
    this.closed = true
    this.pause().emit('close')
  }

  [Symbol.dispose](): void {
    this.close()
  }

  [Symbol.asyncIterator](): unknown {
    return on(this, 'line', { close: ['close'] }, ([line]) => line)
  }
}
