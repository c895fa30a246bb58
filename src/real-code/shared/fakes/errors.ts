import { UsageError } from '../../../simulator/kernel/errors.ts'

export const foreignCodeAdvice =
  "Outside its process, a method of a program's object may only compute. Let the fake read and store the object's data (see docs/fake-rules.md#what-crosses)."

export function createReplacementError(specifier: string, replacement: unknown): UsageError {
  return new UsageError(
    `Expected the option modules to replace '${specifier}' with a path or the result of sim.fake, got another ${typeof replacement}. In the test body, pass all the module's exports to sim.fake, and call program() there (see docs/fakes.md#give-a-program-a-fake).`,
  )
}
