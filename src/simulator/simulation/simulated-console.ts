// Decides where the console output of simulated code goes. A test makes hundreds of runs, so a front
// end discards their lines, and collects those of the one run that it shows. Without a printer, as
// in a plain call of `simulate`, they reach the console.

/** Receives the arguments of a call such as `console.log`. */
export type Printer = (values: readonly unknown[]) => void

/** The methods of a console that print their arguments, besides `assert`. */
export const consoleMethods = [
  'log',
  'info',
  'debug',
  'warn',
  'error',
  'trace',
  'dir',
  'table',
  'group',
]

let printer: Printer | null = null

/** Sets the printer of this thread; `null` for the console. */
export function setPrinter(next: Printer | null): void {
  printer = next
}

/** Sends what simulated code prints during `body` to `next`. */
export function withPrinter<Result>(next: Printer | null, body: () => Result): Result {
  const previous = printer
  printer = next
  try {
    return body()
  } finally {
    printer = previous
  }
}

export function isPrintingMethod(name: PropertyKey): name is string {
  return name === 'assert' || consoleMethods.includes(name as string)
}

/** Passes a call of a console's method to the printer. Returns false if there is none. */
export function divertToPrinter(method: string, values: readonly unknown[]): boolean {
  if (printer === null) return false
  if (method !== 'assert') printer(values)
  else if (!values[0]) printer(['Assertion failed:', ...values.slice(1)])
  return true
}
