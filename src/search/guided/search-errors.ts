import { InternalError } from '../../simulator/kernel/errors.ts'

/**
 * Records an error of the search's own code. That code runs within a node's step, as a part of
 * `ctx.send` for example, so the error would be blamed on the handler, or caught by it.
 */
export class SearchErrors {
  private first: { readonly cause: unknown } | null = null
  private userError: unknown = null

  /** Wraps a function of the search. */
  record<Args extends unknown[], Result>(
    searchFunction: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return observeErrors(searchFunction, (cause) => {
      if (cause !== this.userError) this.first ??= { cause }
    })
  }

  /** Wraps a function of the scenario that the search calls, and whose errors are the user's. */
  ignore<Args extends unknown[], Result>(
    userFunction: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return observeErrors(userFunction, (error) => {
      this.userError = error
    })
  }

  /** @throws InternalError if an error was recorded. */
  assertNone(runName: string): void {
    if (this.first === null) return
    throw new InternalError(
      `A bug in lightcone: the search threw an error in ${runName}. Please report it. ${String(this.first.cause)}`,
      this.first,
    )
  }
}

function observeErrors<Args extends unknown[], Result>(
  body: (...args: Args) => Result,
  onError: (error: unknown) => void,
): (...args: Args) => Result {
  return (...args) => {
    try {
      return body(...args)
    } catch (error) {
      onError(error)
      throw error
    }
  }
}
