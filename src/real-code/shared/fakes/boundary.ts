// The two ends of the boundary between a process and the fakes of an inline test.

import type { AnyMessage } from '../../../simulator/node/context.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { AsyncContext } from '../sockets/socket-host.ts'

/** Runs code of the other side. */
export type Cross = (work: () => unknown) => unknown

/** The process's end. */
export interface Boundary {
  readonly host: NodeInstance
  readonly hasExited: boolean
  /** Whether inline code has called the program's code, and waits for it to return. */
  readonly isInCallback: boolean
  /** The values of `AsyncLocalStorage` in the code that has last run. */
  readonly context: AsyncContext
  readonly caller: FakeCaller
  readonly values: ValueConversion
  /** `null` unless the run is being explained. */
  readonly activity: CallActivity | null
  runTurn(body: () => void): void
  /** Runs inline code for the running process. A promise that it returns becomes the program's. */
  leave(work: () => unknown): unknown
  /**
   * Runs the program's code for inline code, unless the process is dead. A promise that it returns
   * becomes a native one.
   */
  enter(work: () => unknown, context?: AsyncContext): unknown
  /**
   * Call this before a synchronous method or an assignment changes a fake. It does not return if a
   * fault has ended the process during an earlier blocking call.
   */
  beginSynchronousUse(): void
  /** The process stays alive until the promise has settled, as for any request. */
  importPromise(native: Promise<unknown>): object
  /** Notes that the program has read a property which a fake's object lacks. */
  noteMissingMember(name: string): void
  /** Returns the program's frames, with the real paths and lines of their sources. */
  captureStack(): { readonly stack: string }
}

export interface ValueConversion {
  /** These give a copy the receiver's version of its built-in class. */
  adoptInProgram(copy: object): void
  adoptInTest(copy: object): void
  /** These return the receiver's substitute for an object; `undefined` if it needs none. */
  toProgram(value: object, runInFake: Cross): object | undefined
  toFake(value: object): object | undefined
  /** These recognize the program's emulated kinds. */
  isPromise(value: object): boolean
  isAsyncFunction(value: object): boolean
  /** Gives a fake's error its stack back, once that error has ended the process. */
  restoreStack(error: unknown): void
}

/** Describes the calls of fakes. Each `origin` is a result of `captureStack`. */
export interface CallActivity {
  /** Supplies the source location of the request that is being sent. */
  locateSend: () => string | null
  noteCause(text: string, origin: object | null): void
  noteSend(text: string, origin: object | null): void
  noteEffect(text: string): void
  noteAnomaly(): void
}

/** The test's end, which represents the process among the inline nodes and makes its calls. */
export interface FakeCaller {
  /** False once the process has exited, its node has crashed, or its run is over. */
  readonly isAlive: boolean
  /** The globals of the test's code. Only Jest's differ from those of lightcone. */
  readonly testGlobals: typeof globalThis
  /** Whether a fake may still call a function that the process has passed to it. */
  readonly hasListeners: boolean
  /** Returns the client that replaces a module, if any. The specifier has no `node:`. */
  loadModule(specifier: string): object | undefined
  isFake(node: string): boolean
  /** Runs an event of the process, and then the native promise callbacks that it made ready. */
  runEvent(turn: () => void): void
  /** Runs the program's code in the middle of inline code. */
  runAsProgram<Result>(work: () => Result): Result
  /** Runs inline code in the middle of the program's. */
  runAsInlineNode<Result>(work: () => Result): Result
  /** Like `then`, but the handlers belong to no node. */
  observe(
    promise: Promise<unknown>,
    onSettled: (outcome: unknown, isRejected: boolean) => void,
  ): void
  /** Causes a new event of the process, at the current time. */
  requestTurn(): void
  handleMessage(message: AnyMessage): void
  handleTimer(name: string, key: string): void
  refuse(action: string, advice: string): Error
}

export type CreateFakeCaller = (boundary: Boundary) => FakeCaller
