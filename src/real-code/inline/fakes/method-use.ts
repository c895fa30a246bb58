import type { DiagnosticLevels } from '../../../simulator/kernel/diagnostics.ts'
import type { FakeUsage } from '../checks/fake-usage.ts'
import type { RunState } from '../run/run-state.ts'
import type { CapturedStack } from '../stack-frames.ts'
import type { MemberPath } from './call-messages.ts'
import type { Invocation } from './callbacks.ts'
import type { ClassObserver } from './class-observer.ts'
import type { FakeDocument } from './document.ts'
import type { FakeDiscoveries } from './fake-discoveries.ts'
import type { Session } from './sessions.ts'
import type { SharingCheck } from './sharing/sharing-check.ts'

/** What the fakes of one run share. */
export interface FakeContext {
  readonly run: RunState
  readonly discoveries: FakeDiscoveries
  readonly classes: ClassObserver
  readonly sharing: SharingCheck
  readonly usage: FakeUsage
  /** The test's option `diagnostics`. */
  readonly levels: DiagnosticLevels | undefined
}

/** How a caller has obtained a part of the fake. */
export interface Access {
  readonly path: MemberPath
  readonly session: Session | undefined
  /** For a property: its object and its key. */
  readonly receiver?: object
  readonly key?: string | symbol
  /** For a result: where its method was called. */
  readonly origin?: CapturedStack | null
  /** The document that it is, or whose method it is. */
  readonly document?: FakeDocument | undefined
  /** For a query builder and its methods: the signal that an earlier step was given. */
  readonly signal?: AbortSignal | undefined
}

/** What a request brings to the fake besides copies. */
export interface Attachments {
  readonly documents: FakeDocument[]
  /** The instances that the service passes without a copy. */
  readonly shared: Set<object>
}

/** A use of a method, with its arguments as the fake gets them. */
export interface MethodUse extends Invocation, Attachments, Pick<Session, 'hasCalls'> {
  readonly access: Access
  readonly resultPath: MemberPath
  /** The copy of each object in the arguments. */
  readonly copies: Map<object, object>
  /** The sessions that it starts. If it fails, its caller cannot close them. */
  readonly startedSessions: Session[]
  args: unknown[]
  session: Session | undefined
  endsSession: boolean
  signal: AbortSignal | undefined
}
