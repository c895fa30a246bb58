import { classify, className } from '../../../../simulator/data/kind.ts'
import {
  applyLevels,
  type Diagnostic,
  type DiagnosticLevels,
  emitDiagnostic,
  getDiagnosticKey,
} from '../../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import type { Instance } from './shared-parts.ts'

export type Subject = Pick<Instance, 'value' | 'method'>

const advice =
  'Let the fake store a copy, as in rows.set(row.id, structuredClone(row.toJSON())), and build a new instance for each read (see docs/fake-rules.md#shared-instances).'

export function warnOfSharing(fake: string, subject: Subject, isCertain: boolean): void {
  const finding = isCertain
    ? `your code changed ${describe(fake, subject)}, so the fake saw the change without a call`
    : `your code may change ${describe(fake, subject)} without a call, which lightcone cannot check`
  warn(
    fake,
    subject,
    `${finding}. For a handle, such as a lock or a message, turn this warning off. For stored data, a lost write or update can go unnoticed.`,
  )
}

export function warnOfAsyncMethod(fake: string, subject: Subject): void {
  warn(
    fake,
    subject,
    `your code called an async method that changed ${describe(fake, subject)}. If the real method makes no request, a missing save goes unnoticed: name it in the option local of sim.fake.`,
  )
}

/** Whether the test has turned the warning off for an object, which declares it a handle. */
export function isWarningOff(
  fake: string,
  subject: Subject,
  levels: DiagnosticLevels | undefined,
): boolean {
  return applyLevels([createDiagnostic('shared-with-fake', fake, subject, '')], levels).length === 0
}

/** @param mayBeHandle Whether turning the warning off would accept the change. */
export function createSharingError(
  fake: string,
  subject: Subject,
  problem: string,
  mayBeHandle: boolean,
): UsageError {
  const key = getDiagnosticKey(createDiagnostic('shared-with-fake', fake, subject, ''))
  const alternative = mayBeHandle
    ? ` If it is a handle that needs no save, such as a lock or a job, set diagnostics: { '${key}': 'off' }.`
    : ''
  return new UsageError(
    `Your code changed ${describe(fake, subject)}, and ${problem}. A real store would not have it, so this run proves nothing. Private fields or methods keep the object from being copied. ${advice}${alternative}`,
  )
}

export function createProxyNote(fake: string, subject: Subject): Diagnostic {
  const finding = `your code may have changed ${describe(fake, subject)}. The fake holds it behind a Proxy, where a missing save goes unnoticed.`
  return createDiagnostic('unchecked-row', fake, subject, finding)
}

export function createMethodNote(fake: string, subject: Subject, method: string): Diagnostic {
  const finding = `your code called ${method}, which changed ${describe(fake, subject)}. That is right for a handle, such as a lock or a table. For stored data, a missing save goes unnoticed.`
  return createDiagnostic('unchecked-row', fake, subject, finding)
}

function warn(fake: string, subject: Subject, finding: string): void {
  emitDiagnostic(createDiagnostic('shared-with-fake', fake, subject, finding))
}

function createDiagnostic(
  code: Diagnostic['code'],
  fake: string,
  { value }: Subject,
  finding: string,
): Diagnostic {
  return {
    code,
    subject: `${fake}/${className(value)}`,
    message: `${finding} ${advice}`,
  }
}

function describe(fake: string, { value, method }: Subject): string {
  const type = classify(value) === 'record' ? 'object' : className(value)
  return `the ${type} that it shares with '${fake}' since ${method}()`
}
