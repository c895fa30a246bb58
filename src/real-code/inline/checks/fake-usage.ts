// What a run has done with its fakes, for the diagnostics of a pass and the advice of a failure.

import { type Diagnostic, emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import { isMock } from '../values.ts'

export class FakeUsage {
  /** For each fake of which a method was used, whether one was a call. */
  readonly hasCalls = new Map<string, boolean>()
  /** For each module that a fake replaces, whether a program has loaded it. */
  readonly loadedModules = new Map<string, boolean>()
  /** What may explain a failure of this run. */
  readonly advice = new Set<string>()

  noteMethod(fake: string, isCall: boolean): void {
    mergeFlag(this.hasCalls, fake, isCall)
  }

  noteModule(specifier: string, isLoaded: boolean): void {
    mergeFlag(this.loadedModules, specifier, isLoaded)
  }

  noteLostEdit(fake: string, method: string): void {
    this.advice.add(
      `The callback of \`${method}\` changed its argument and then threw, so '${fake}' did not get that change. If the real one does, make the change in an async method of that argument.`,
    )
  }

  noteFailedRowMethod(fake: string, method: string): void {
    this.advice.add(
      `A fault failed \`${method}\`, a method of an object from '${fake}'. If the real one makes no request, pass { local: ['${method}'] } to sim.fake.`,
    )
  }
}

/** A flag that has been true stays so. */
export function mergeFlag(flags: Map<string, boolean>, key: string, flag: boolean): void {
  if (!flags.get(key)) flags.set(key, flag)
}

/** @param loadedModules Covers all runs of a test. */
export function listUnloadedModules(loadedModules: ReadonlyMap<string, boolean>): Diagnostic[] {
  return [...loadedModules]
    .filter(([, isLoaded]) => !isLoaded)
    .map(([specifier]) => ({
      code: 'unloaded-module',
      subject: specifier,
      message: `no program loaded '${specifier}' in any run, so its fake replaced nothing. A key of the option modules must be the specifier exactly as the program writes it.`,
    }))
}

/** @param hasCalls Covers all runs of a test. */
export function listSynchronousFakes(hasCalls: ReadonlyMap<string, boolean>): Diagnostic[] {
  return [...hasCalls]
    .filter(([, hasCall]) => !hasCall)
    .map(([name]) => ({
      code: 'synchronous-fake',
      subject: name,
      message: `the fake '${name}' was used, but none of those methods returned a promise, so nothing was delayed or failed. Declare them async, or pass the async client that wraps this object to sim.fake. For an API with callbacks, see docs/fake-rules.md#drivers-with-callbacks.`,
    }))
}

/** The fake may leave out the signal for brevity, or because the real API ignores it. */
export function noteIgnoredSignal(call: string): void {
  emitDiagnostic({
    code: 'ignored-signal',
    subject: call,
    message: `lightcone rejected a call of ${call} when its signal fired, although the running method did not react. If the real API takes that signal, handle it in the fake. If not, your code must not rely on it: remove it in a wrapper (see docs/fake-rules.md#signals).`,
  })
}

/** Warns of a method that has run at once, but was probably meant to be a call. */
export function warnOfMissedCall(method: object, result: unknown, member: string): void {
  if (result === undefined && isMock(method) && !Object(method).getMockImplementation?.())
    emitDiagnostic({
      code: 'not-exercised',
      subject: member,
      message: `the mock ${member} returned no promise, so it was neither delayed nor failed. Give it mockResolvedValue(undefined), or mockReturnValue(undefined) if the real method is synchronous.`,
    })
  // Unlike a query builder, the promise of a library such as Bluebird has already begun its work.
  if (typeof Object(result).constructor?.resolve === 'function' && isThenable(result))
    emitDiagnostic({
      code: 'synchronous-fake',
      subject: member,
      message: `${member}() returned the promise of a library, so no fault came before its effect. Declare it async.`,
    })
}
