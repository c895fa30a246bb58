// Refuses a test that has used a client of a real server, and tells `write-guard.ts` what the test
// may have left in clients.

import type { Socket } from 'node:net'
import { setTimeout } from 'node:timers'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { SocketOptions } from '../../shared/sockets/socket-options.ts'
import { importOrderAdvice } from '../node/incarnation.ts'
import { suspendCauses } from './causes.ts'
import { listClientSockets, listClients, watchClients, watchFailures } from './clients.ts'
import { describeRefusal, isHermetic, refusedActions } from './hermetic-mode.ts'
import type { RealConnection } from './real-connection.ts'
import {
  findCaller,
  findConnection,
  formatAddress,
  hasClientAmong,
  lazyCallers,
  listConnections,
  missingInternals,
  realClientAdvice,
  usedClients,
  usedConnections,
  watchedClients,
} from './write-guard.ts'

/** Unaffected by fake timers that a test installs later. */
const realSetTimeout = setTimeout

const pollIntervalMs = 10
const pollCountsMax = { alone: 100, concurrent: 1_000 }

/** A client may compute between the steps of its handshake, and so look idle for a moment. */
const idlePollCountMin = 3

const listLive = () => listConnections().filter(({ isLive, isSlow }) => isLive && !isSlow)
const listBusy = () => listLive().filter(({ activity }) => activity !== null)

/** Leaves out those for which a test has already waited in vain, as does `hasBusyConnections`. */
export const hasLiveConnections = (): boolean => !isHermetic && listLive().length > 0
export const hasBusyConnections = (): boolean => !isHermetic && listBusy().length > 0

/**
 * Waits up to a second for real connections to become idle. An idle client writes at once, so its
 * use is refused at the line that did it, and one that the test leaves alone is known to be safe.
 * @param hasConcurrentTest While it is true, the wait lasts up to ten seconds, because the traffic
 *   may end with that test.
 */
export async function waitForRealConnections(hasConcurrentTest: () => boolean): Promise<void> {
  if (!hasLiveConnections()) return
  watchFailures()
  let idlePollCount = 0
  const getPollCountMax = () => pollCountsMax[hasConcurrentTest() ? 'concurrent' : 'alone']
  for (let pollCount = 0; pollCount < getPollCountMax(); pollCount++) {
    idlePollCount = listBusy().length === 0 ? idlePollCount + 1 : 0
    if (idlePollCount === idlePollCountMin) break
    await new Promise((resolve) => realSetTimeout(resolve, pollIntervalMs))
  }
  for (const connection of listBusy()) connection.isSlow = true
}

/** Such a client may be a pool, which would send its queue over its next connection instead. */
function hasBusyUnknownClient(address: string): boolean {
  return listBusyConnections().some(
    (connection) => connection.address === address && !hasClientAmong(watchedClients, connection),
  )
}

function listBusyConnections(): RealConnection[] {
  return listConnections().filter(({ isLive, activity }) => isLive && activity !== null)
}

/** An address that the runs of one test have dialled. */
interface Destination {
  readonly address: string
  readonly caller: string
  /** Whether it is another node's, or has accepted a connection. If not, it may be a real one. */
  isSimulated: boolean
  /** Whether an earlier test has dialled it in vain. */
  readonly hadLazyCaller: boolean
}

/** Those of the current test, by address. */
const destinations = new Map<string, Destination>()

/** Covers one slice of a test's runs, since other code may use the clients between two slices. */
class RealClientCheck {
  private readonly clients = listClients()
  private readonly listUsedClients = watchClients(this.clients)
  private readonly destinationsBySocket = new WeakMap<Socket, Destination>()
  private hasCheckedFailure = false

  /** Notes that a run is opening a simulated socket. */
  addDial(
    socket: Socket,
    options: SocketOptions,
    isToOtherNode: boolean,
    sharesLocalhost: boolean,
  ): void {
    const address = formatAddress(options)
    const destination = getOrCreate(destinations, address, () => ({
      address,
      caller: findCaller(),
      isSimulated: false,
      hadLazyCaller: lazyCallers.has(address),
    }))
    destination.isSimulated ||= isToOtherNode
    if (destination.isSimulated) return
    this.destinationsBySocket.set(socket, destination)
    // A node on a shared localhost is likely to have the very address of the real server.
    if (!sharesLocalhost) socket.once('connect', () => (destination.isSimulated = true))
  }

  /** Checks at the test's first failure, so that one which a real client caused is not saved. */
  explainFailure(): UsageError | undefined {
    if (this.hasCheckedFailure) return undefined
    this.hasCheckedFailure = true
    return this.findRefusal()
  }

  /**
   * Blocks the connections that the test has used, and returns the refusal if there are any.
   * @param usedEarlierModule Whether a run has used a module that was loaded before lightcone, whose
   *   clients are unknown.
   */
  finish(usedEarlierModule = false): UsageError | undefined {
    const refusal = this.findRefusal()
    for (const connection of usedConnections) connection.block()
    usedConnections.clear()
    for (const client of this.clients) watchedClients.add(client)
    for (const connection of listConnections()) {
      connection.predatesTest = true
      connection.isClientChecked = false
      // A later slice must not clear the suspicion that an earlier one has raised.
      if (connection.unverifiedActivity === null) connection.wasInHttpRequest = false
      connection.unverifiedActivity ??= connection.activity
      connection.wasInHttpRequest ||= Boolean(Reflect.get(connection.socket, '_httpMessage'))
    }
    for (const { address, caller, isSimulated, hadLazyCaller } of destinations.values()) {
      if (isSimulated && !hadLazyCaller) lazyCallers.delete(address)
      if (isSimulated || caller === '') continue
      if (usedEarlierModule || !caller.includes('node_modules') || hasBusyUnknownClient(address))
        lazyCallers.set(address, caller)
    }
    return refusal
  }

  private findRefusal(): UsageError | undefined {
    let lazyAddress: string | undefined
    for (const client of this.listUsedClients()) {
      usedClients.add(client)
      for (const socket of listClientSockets(client)) {
        const connection = findConnection(socket)
        const destination = this.destinationsBySocket.get(socket)
        if (connection !== undefined) usedConnections.add(connection)
        else if (destination?.isSimulated === false) lazyAddress = destination.address
      }
    }
    const address = [...usedConnections][0]?.address ?? lazyAddress
    if (address === undefined) return undefined
    return new UsageError(
      `The test used a client of ${address} from outside the run, which an inline test cannot reproduce. ${realClientAdvice}`,
    )
  }
}

/** The check of the slice that is running. */
export let realClientCheck: RealClientCheck | undefined

/**
 * Executes a slice of a test's runs.
 * @throws UsageError if they have used a client of a real server, whatever else they did.
 */
export function refuseRealClients<Result>(runTest: () => Result, isFirstSlice: boolean): Result {
  if (isHermetic) return suspendCauses(runTest, false)
  if (missingInternals.length > 0)
    throw new UsageError(
      `lightcone cannot keep this test from reaching real servers, because this runtime (${process.version}) lacks ${missingInternals.join(', ')}. Remove allowRealServers() and LIGHTCONE_REAL_SERVERS, or use Node.js 26.`,
      { code: 'unsupported-feature' },
    )
  if (isFirstSlice) destinations.clear()
  const check = new RealClientCheck()
  let result: Result
  realClientCheck = check
  try {
    result = suspendCauses(runTest)
  } catch (error) {
    const message = error instanceof UsageError ? error.message : ''
    const refusal = check.finish(message.includes(importOrderAdvice))
    // A refused write has the better message, with the user's line.
    const isRefusedWrite = message.endsWith(realClientAdvice)
    throw isRefusedWrite ? error : (refusal ?? error)
  } finally {
    realClientCheck = undefined
  }
  const refusal = check.finish()
  if (refusal !== undefined) throw refusal
  return result
}

/** Names the real clients for which a test that hangs may be waiting. */
export function describeBusyConnections(): string[] {
  if (isHermetic)
    return [...refusedActions].map(
      (action) =>
        `${describeRefusal(action)} If the test uses that client, create it inside the test body.`,
    )
  return [...new Set(listBusyConnections().map(({ address }) => address))].map(
    (address) =>
      `A client of ${address} from outside the run is busy, and cannot answer. If the test uses it, create it inside the test body.`,
  )
}
