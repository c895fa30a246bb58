import { markIdleWait } from '../../../../real-code/inline/report/idle-wait.ts'
import { findMissedPortNote } from '../../../../real-code/shared/sockets/port-owners.ts'
import { citeOperations } from '../../../../simulator/checkers/history.ts'
import { formatTime, type Micros, ms } from '../../../../simulator/kernel/time.ts'
import { settlingProperty } from '../hanging-requests.ts'
import { createViolation } from '../model.ts'
import { isProgrammingError } from '../replica-nodes.ts'
import { type Client, describeError, type OpenCall } from './client.ts'
import type { Cluster } from './cluster.ts'
import { checkConvergence, checkSafety, type Finding } from './consistency.ts'
import { describeFinding, describeRequests } from './finding-text.ts'
import { findWrongMembers } from './membership/member-lists.ts'
import { type Poll, poll } from './polling.ts'
import { hasEnded, isAcknowledged, isOpenWrite, precedes, type Request } from './request.ts'
import type { RunSettings } from './settings.ts'

const timeAdvice = 'If the store needs longer, raise the option timeout or deadline.'
const openChangeAdvice =
  'A change of membership has stayed open, although it was repeated at every server. The store may refuse it, but must go on serving. If the change is already made, addServer and removeServer must return.'

/** A store may take this many times as long to recover as it took to start. */
const recoveryFactor = 10

/** In timeouts: the time for every server to answer reads again, and the least wait for one reply. */
const graceTimeouts = 10
const replyTimeouts = 4

/** So short a timeout, in a store that takes so many times as long, was meant as milliseconds. */
const suspectTimeout = { below: ms(50), exceededBy: 100 }

/** What one run demands of the store and of its adapter. Each method throws if that is not met. */
export class StoreChecks {
  /** When the first write was acknowledged, in µs; 0 until then, and under a profile. */
  startUpTime: Micros = 0
  /** Whether a server has been left out of a comparison, because it answered no read. */
  hasSkippedServers = false
  /** Whether the members of some server have not been compared with the operator's list. */
  hasSkippedMembers = false
  private readonly client: Client
  private readonly cluster: Cluster
  private readonly settings: RunSettings
  /** For `request`: the members that have refused none. */
  private willingServers: string[] = []

  constructor(client: Client, cluster: Cluster, settings: RunSettings) {
    this.client = client
    this.cluster = cluster
    this.settings = settings
    if (!settings.isAdapterCheck) client.onReturn = ({ key }) => this.requireSafety(key)
  }

  private get deadline(): Micros {
    return Math.max(this.settings.deadline, recoveryFactor * this.startUpTime)
  }

  /** Calls the adapter's `setup` until it returns, or `isAbandoned`. */
  async requireSetup(isAbandoned: () => boolean): Promise<void> {
    const { client, deadline } = this
    const { adapter, nodes, timeout } = this.settings
    const setUp = async () => adapter.setup!([...nodes])
    for (;;) {
      const outcomes: PromiseSettledResult<unknown>[] = []
      Promise.allSettled([setUp()]).then((settled) => {
        outcomes.push(...settled)
        client.notify()
      })
      await client.waitUntil(() => outcomes.length > 0, deadline)
      const [outcome] = outcomes
      if (outcome?.status === 'fulfilled' || isAbandoned()) return
      if (client.now >= deadline || isProgrammingError(outcome?.reason)) {
        const problem = outcome ? `fails with ${describeError(outcome.reason)}` : 'has not returned'
        const text = `The adapter's setup ${problem} after ${formatTime(client.now)}.`
        const note = findMissedPortNote(client.node.instance) ?? ''
        throw client.refuse([text, client.traffic.describeLastReply(), note], outcome?.reason)
      }
      await client.sleep(timeout)
    }
  }

  /** Writes fresh keys until one is acknowledged, and returns that request. */
  async requireWrite(): Promise<Request> {
    const { client, settings } = this
    const write = await this.pollWrite()
    if (write !== undefined) {
      if (this.cluster.listFaults().length === 0 && settings.faultPeriod === null)
        this.startUpTime ||= client.now
      return write
    }
    const summary = 'No write is acknowledged'
    if (client.requests.some(isAcknowledged)) throw this.createStall(summary)
    throw this.createStartUpError(
      summary,
      'Check the port and the request in put, and that the servers know each other.',
    )
  }

  /** Tries each function of the adapter before any fault, so that its mistakes are not blamed on the store. */
  async requireWorkingAdapter(): Promise<void> {
    const { client, settings } = this
    const startedAt = client.now
    const write = await this.requireWrite()
    this.requirePlausibleTimeout(client.now - startedAt)
    const read = await this.poll(
      (server) => client.send('get', server, write.key),
      ({ result }) => result === write.value,
    )
    if (read === undefined)
      throw this.createStartUpError(
        'The first acknowledged write cannot be read',
        'Check that get returns the value, and that put throws if the server refuses.',
        write,
      )
    // Otherwise a lost write would look like a refusal.
    if (!(await this.poll((server) => client.send('get', server, 'unwritten'))))
      throw this.createStartUpError(
        'No read of a missing key returns',
        'For a missing key, get must return null, also if the server reports it as an error.',
      )
    const sendCas = (server: string) => client.send('cas', server, write.key)
    if (settings.adapter.cas && !(await this.poll(sendCas)))
      throw this.createStartUpError('No cas returns', 'Check the request in cas.')
    if (settings.adapter.delete) await this.requireDeletion()
    await client.waitUntil(() => client.requests.every(hasEnded), settings.timeout)
    for (const key of client.requestsByKey.keys()) this.requireSafety(key)
    await this.requireAgreedMembers()
  }

  /** Each attempt has a key of its own, since a store may refuse to delete a missing one. */
  private async requireDeletion(): Promise<void> {
    const { client } = this
    const end = client.now + this.deadline
    let deletion: Request
    do {
      const { server, key } = await this.requireWrite()
      deletion = client.send('delete', server, key)
      await client.waitUntil(() => hasEnded(deletion), this.deadline)
      await client.sleep(this.settings.timeout)
    } while (!isAcknowledged(deletion) && client.now < end)
    if (!isAcknowledged(deletion))
      throw this.createStartUpError('No delete is acknowledged', 'Check the request in delete.')
    const read = await this.poll(
      (server) => client.send('get', server, deletion.key),
      ({ result }) => result === null,
    )
    if (read === undefined)
      throw this.createStartUpError(
        'A deleted key does not read as missing',
        'Check that delete throws if the server refuses, and that get returns null for a deleted key.',
        deletion,
      )
  }

  /** Once the faults have ended: the store accepts a write, and has kept the earlier ones. */
  async requireRecovery(): Promise<void> {
    const { client } = this
    const { consistency, timeout } = this.settings
    const isLinearizable = consistency === 'linearizable'
    if (this.settings.isRough) this.willingServers = [...client.members.serving]
    // Followers may learn of a commit only with the next write, so the last one is not read.
    const owed = client.requests.filter(
      (request) => isAcknowledged(request) || (isLinearizable && request.result),
    )
    const keys = new Set(owed.map(({ key }) => key))
    const mayStall = this.mayStall()
    if (mayStall) await this.pollWrite()
    else await this.requireWrite()
    const graceEnd = client.now + graceTimeouts * timeout
    const requestCount = client.requests.length
    let comparesCopies = !isLinearizable
    for (const key of keys) {
      if (comparesCopies && (await this.requireConvergence(key, graceEnd))) continue
      // A server whose removal is open is not compared, but may be the only one that answers.
      if (comparesCopies && client.members.hasOpenChange()) {
        comparesCopies = false
        this.hasSkippedServers = true
      }
      if (!comparesCopies && (await this.request((server) => client.send('get', server, key))))
        continue
      if (mayStall) break
      throw this.createStall(`No read of "${key}" returns`)
    }
    const reads = client.requests.slice(requestCount)
    await client.waitUntil(() => reads.every(hasEnded), timeout)
  }

  /** Once the faults have ended: no call hangs that must settle. */
  async requireSettledRequests(): Promise<void> {
    const { client, deadline } = this
    const deadlines = { effect: deadline, recovery: deadline }
    const createError = ({ server, operation, subject, read }: OpenCall, advice: string) => {
      const request = client.requests.filter((other) => other.operation === operation)
      const summary = read
        ? `A write of "${read.key}" has taken effect at ${server}, but does not settle`
        : `${server} never answers ${subject}`
      const requests = read ? [...request, read] : request
      return this.createError({ property: settlingProperty, summary, requests, advice }, operation)
    }
    await client.openCalls.requireSettled(
      this.listServing(),
      deadlines,
      client.waitUntil,
      createError,
    )
  }

  /** Once the faults have ended: each healthy member that answers comes to report the operator's list. */
  async requireAgreedMembers(): Promise<void> {
    const { client, deadline } = this
    const { adapter, timeout, isAdapterCheck } = this.settings
    if (adapter.members === undefined) return
    const servers = this.listServing()
    const times = { timeout, grace: graceTimeouts * timeout, deadline }
    const startedAt = client.now
    const wrong = client.members.areCertain() && (await findWrongMembers(client, servers, times))
    const hasAnswered = (name: string) =>
      client.membersCalls.some(({ server, names }) => server === name && names)
    this.hasSkippedMembers = wrong === false || !servers.every(hasAnswered)
    if (!wrong) return
    const { call, summary } = wrong
    if (isAdapterCheck)
      throw client.refuse([
        `${summary}, before any fault or change.`,
        "Check that the adapter's members returns the host names of all members, including the server's own.",
      ])
    const advice = `That is after ${formatTime(deadline)} without new faults. ${timeAdvice}`
    const finding = { property: 'servers know the members', summary, requests: [], advice }
    throw markIdleWait(this.createError(finding, call.operation), startedAt, client.now)
  }

  /** Lists the servers that have to answer once the faults have ended. */
  listServing(): string[] {
    return this.mayStall()
      ? []
      : this.cluster.listHealthy().filter((name) => this.client.isUp(name))
  }

  /**
   * Once the faults have ended: no failed write has left its key locked. A store may rightly refuse a
   * key whose owner is down, or never overwrite at all. These writes would hide a loss, so they
   * follow `requireRecovery`.
   */
  async requireWritableKeys(): Promise<void> {
    const { client, cluster } = this
    const histories = [...client.requestsByKey]
    if (this.settings.consistency !== 'linearizable' || !cluster.areAllUp()) return
    if (this.mayStall()) return
    if (!histories.some(([, requests]) => hasOverwrite(requests))) return
    for (const [key, requests] of histories) {
      const failed = requests.findLast(isOpenWrite)
      if (!failed || (await this.request((server) => client.send('put', server, key)))) continue
      const stall = this.describeStall(`No write of "${key}" is acknowledged`)
      throw this.createError({ ...stall, requests: [failed, ...stall.requests] })
    }
  }

  /**
   * While a change is open, it is not known which servers the store needs. So all must be up, and no
   * possible member may have stopped getting requests.
   */
  private mayStall(): boolean {
    const { members } = this.client
    return members.hasOpenChange() && (!this.cluster.areAllUp() || members.hasUnconfirmedRemoval())
  }

  /**
   * A follower, or a server that does not own the key, may refuse reads for ever. It is left out once
   * it has not answered twice in a row, and it is later than `graceEnd`. Returns false if none answers.
   */
  private async requireConvergence(key: string, graceEnd: Micros): Promise<boolean> {
    const { client, deadline } = this
    const { timeout } = this.settings
    const startedAt = client.now
    let silentBefore: readonly string[] = []
    for (;;) {
      const waited = client.now - startedAt
      const isOverdue = waited >= deadline
      const sent = this.cluster.listHealthy().map((server) => client.send('get', server, key))
      await client.waitUntil(() => sent.every(hasEnded), Math.max(replyTimeouts * timeout, waited))
      const reads = sent.filter(({ returned }) => returned)
      const silent = sent.filter(({ returned }) => !returned).map(({ server }) => server)
      if (reads.length === 0 && isOverdue) return false
      const finding = reads.length > 0 && checkConvergence(client.requestsByKey.get(key)!, reads)
      const isLeftOut = (name: string) =>
        startedAt + waited >= graceEnd && silentBefore.includes(name)
      if (finding === null && (silent.every(isLeftOut) || waited >= 2 * deadline)) {
        this.hasSkippedServers ||= silent.length > 0
        return true
      }
      if (finding && isOverdue) {
        const advice = `That is after ${formatTime(deadline)} without new faults. ${timeAdvice}`
        throw this.createError({ advice, ...finding })
      }
      silentBefore = silent
      await client.sleep((Math.max(timeout, waited) * (1 + Math.random())) / 4)
    }
  }

  private requirePlausibleTimeout(timeToWrite: Micros): void {
    const { timeout } = this.settings
    if (timeout < suspectTimeout.below && timeToWrite > suspectTimeout.exceededBy * timeout)
      throw this.client.refuse([
        `The option timeout is ${formatTime(timeout)}, but the first write took ${formatTime(timeToWrite)}. Times are in µs: did you mean ms(${timeout})?`,
      ])
  }

  private requireSafety(key: string): void {
    const finding = checkSafety(this.settings.consistency, this.client.requestsByKey.get(key)!)
    if (finding !== null) this.client.node.fail(this.createError(finding))
  }

  /** Like `poll`. A rough run has many keys, so it first asks only one server, each in turn. */
  private async request(send: Poll['send']): Promise<Request | undefined> {
    const server = this.willingServers.shift()
    if (server !== undefined) {
      const attempt = send(server)
      await this.client.waitUntil(() => hasEnded(attempt), this.settings.timeout)
      if (attempt.returned !== undefined) {
        this.willingServers.push(server)
        return attempt
      }
    }
    return this.poll(send)
  }

  private pollWrite(): Promise<Request | undefined> {
    const { client } = this
    return this.poll((server) => client.send('put', server, client.chooseKey('fresh')))
  }

  private poll(send: Poll['send'], isSuccess?: Poll['isSuccess']): Promise<Request | undefined> {
    return poll(this.client, {
      servers: this.client.members.serving,
      timeout: this.settings.timeout,
      limit: this.deadline,
      send,
      ...(isSuccess && { isSuccess }),
    })
  }

  private describeStall(summary: string): Finding {
    const findLast = (name: string) =>
      this.client.requests.findLast(({ server }) => server === name)
    return {
      property: 'clients make progress',
      summary: `${summary} within ${formatTime(this.deadline)} without new faults. The last requests`,
      requests: this.client.members.serving.flatMap((name) => findLast(name) ?? []),
      advice: this.client.members.hasOpenChange()
        ? `${openChangeAdvice} ${timeAdvice}`
        : timeAdvice,
    }
  }

  private createStall(summary: string): Error {
    return this.createError(this.describeStall(summary))
  }

  /** The property differs from that of a later stall, so that shrinking keeps them apart. */
  private createStartUpError(summary: string, advice: string, ...earlier: Request[]): Error {
    const { client, settings } = this
    const stall = this.describeStall(summary)
    const finding = {
      ...stall,
      property: 'the store starts',
      requests: [...earlier, ...stall.requests],
    }
    if (!settings.isAdapterCheck) return this.createError(finding)
    const isQuoted = stall.requests.some(({ reply }) => reply !== undefined)
    // A usage error is printed without the run's notes.
    const note = findMissedPortNote(client.node.instance)
    const lines = [!isQuoted && client.traffic.describeLastReply(), note, advice, timeAdvice]
    return client.refuse([
      describeFinding({ ...finding, advice: lines.filter(Boolean).join('\n') }, []),
    ])
  }

  /** @param operation A further call for the timeline to show. */
  private createError(finding: Finding, operation?: number): Error {
    const details = describeFinding(finding, this.cluster.listFaults(), this.client.members.changes)
    const operations = finding.requests.map((request) => request.operation)
    if (operation !== undefined && !operations.includes(operation)) operations.push(operation)
    const error = createViolation(finding.property, details, describeRequests(finding))
    return citeOperations(error, operations)
  }
}

/** Whether a `put` was acknowledged while its key certainly had a value. */
function hasOverwrite(requests: readonly Request[]): boolean {
  const deletion = requests.find(({ kind }) => kind === 'delete')
  const writes = requests.filter(
    (request) => isAcknowledged(request) && (!deletion || precedes(request, deletion)),
  )
  return writes.some((write) => write.kind === 'put' && precedes(writes[0]!, write))
}
