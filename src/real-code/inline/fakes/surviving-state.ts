// Notices data of a test's fakes that outlives a run, although all its runs are equal. That happens
// if an abandoned run wrote it (see `findChangedReply`), or if each run overwrites it before reading.
// A lost write then passes. So what a fake holds after the first complete run is compared with what
// it held at the start.

import { isObject, listChildren } from '../../../simulator/data/kind.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Entries, listChangedKeys, readEntries } from '../entries.ts'
import type { RunState } from '../run/run-state.ts'
import type { ChangedReply, LoggedMessage } from './call-log.ts'
import { listHeldObjects } from './held-objects.ts'

/** An entry that an earlier run has written. */
interface Leftover {
  readonly fake: string
  readonly container: object
  readonly key: unknown
  readonly value: unknown
}

const advice =
  'Create or clear its data inside the test body, because hooks such as afterEach do not run between runs (see docs/fakes.md#published-fakes).'

export class SurvivingState {
  private readonly initial = new Map<string, Map<object, Entries>>()
  private firstLog: readonly LoggedMessage[] | undefined
  private leftovers: Leftover[] = []
  private changedReply: ChangedReply | undefined
  private readonly affectedFakes = new Set<string>()

  /** Call it whenever a run declares a fake. It searches each one twice in a test. */
  noteFake(name: string, fake: object): void {
    const initial = this.initial.get(name)
    if (initial === undefined)
      this.initial.set(
        name,
        new Map([...listHeldObjects(fake)].map((held) => [held, readEntries(held)])),
      )
    else if (this.firstLog !== undefined && initial.size > 0) {
      // This leaves out the caches and registries of a library.
      const isFromService = createArgumentTest(this.firstLog, name)
      this.leftovers.push(...listLeftovers(name, fake, initial).filter(isFromService))
      initial.clear()
    }
  }

  /** Call it before each event of a fake. The test may clear the fake after declaring it. */
  forgetCleared(): void {
    if (this.leftovers.length === 0) return
    this.leftovers = this.leftovers.filter(({ container, key }) => readEntries(container).has(key))
  }

  /** @throws UsageError if the reply has changed what the service does. */
  noteChangedReply(reply: ChangedReply): void {
    if (reply.hasEffect) throw createRefusal(reply)
    this.changedReply = reply
    this.affectedFakes.add(reply.fake)
  }

  finishRun(run: RunState, log: readonly LoggedMessage[]): void {
    this.firstLog ??= log
    if (this.changedReply && run.failure !== null) run.refuse(createRefusal(this.changedReply))
    for (const { fake } of this.leftovers.splice(0)) this.affectedFakes.add(fake)
  }

  listWarnings(): Diagnostic[] {
    return [...this.affectedFakes].map((fake) => ({
      code: 'surviving-state',
      subject: fake,
      message: `the fake '${fake}' starts a run with data that an earlier run wrote, so a lost write can go unnoticed. ${advice}`,
    }))
  }
}

function createRefusal({ fake, call }: ChangedReply): UsageError {
  return new UsageError(
    `The state of the fake '${fake}' outlives a run: \`${call}\` gave another result when a run was repeated. ${advice}`,
  )
}

function listLeftovers(name: string, fake: object, initial: Map<object, Entries>): Leftover[] {
  return [...listHeldObjects(fake)]
    .filter((container) => initial.has(container))
    .flatMap((container) => {
      const entries = readEntries(container)
      const keys = listChangedKeys(initial.get(container)!, entries)
      return keys.map((key) => ({ fake: name, container, key, value: entries.get(key) }))
    })
}

/** The test is whether an entry's key, its value or a field of that was in a call's arguments. */
function createArgumentTest(
  log: readonly LoggedMessage[],
  name: string,
): (entry: Leftover) => boolean {
  const requests = log.filter(({ kind, fake }) => kind === 'request' && fake === name)
  const values = new Set<unknown>(requests.map(({ message }) => Object(message).args))
  for (const value of values)
    if (isObject(value)) for (const child of listChildren(value)) values.add(child)
  return ({ container, key, value }) => {
    const fields = isObject(value) ? [...readEntries(value).values()] : [value]
    // The index of a list equals an id such as '1' only by chance.
    const hasKey = !Array.isArray(container) && values.has(key)
    return hasKey || fields.some((field) => typeof field === 'string' && values.has(field))
  }
}
