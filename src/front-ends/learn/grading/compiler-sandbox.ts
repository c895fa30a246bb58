import type { CompiledAnswer, CompileRequest } from '../answers/compile-answer.ts'
import { type Sandbox, startSandbox } from './sandbox.ts'

/** A file of the largest size takes a few seconds. */
const CPU_SECONDS_MAX = 120

/**
 * Compiles answers in a process apart, so that a source that exhausts the compiler fails alone. It
 * runs none of their code, so one process serves all answers, one after the other.
 */
export class CompilerSandbox {
  private sandbox: Sandbox | undefined
  private queue: Promise<unknown> = Promise.resolve()

  /** @throws Error if the answer cannot be compiled, and GraderError if the sandbox fails. */
  compile(request: CompileRequest): Promise<CompiledAnswer> {
    const compiling = this.queue.then(async () => {
      if (!this.sandbox?.isAlive) this.sandbox = await startSandbox('compiler')
      const script = `JSON.stringify(lightconeCompile(${JSON.stringify(request)}))`
      return JSON.parse(await this.sandbox.run([script], CPU_SECONDS_MAX))
    })
    this.queue = compiling.catch(() => {})
    return compiling
  }

  async end(): Promise<void> {
    this.sandbox?.stop()
    await this.queue
    this.sandbox?.stop()
  }
}
