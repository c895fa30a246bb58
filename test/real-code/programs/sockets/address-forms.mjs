import { once } from 'node:events'
import net from 'node:net'
import { event, failure, host, listening } from '../cases.mjs'

/** Returns what each form of the arguments of `listen` and `connect` selects, or its error code. */
export async function probeAddressForms(path) {
  const outcomes = []
  const listOptions = (port) =>
    [
      {},
      ...[port, `${port}`, undefined, null, false, '', -1, 'x'].map((it) => ({ port: it })),
    ].flatMap((ports) =>
      [{}, ...[path, undefined, null, false, '', true].map((it) => ({ path: it }))].map((paths) => [
        { host, ...ports, ...paths },
      ]),
    )
  const listForms = (port) => [
    ...[port, `${port}`, undefined, null, false, '', 1.5, 65_536].map((it) => [it, host]),
    [port, host, 5, () => {}],
    [path],
    [path, () => {}],
    ...listOptions(port),
  ]

  for (const [index, args] of listForms(0).entries()) {
    const server = net.createServer()
    const error = await failure(() => once(server.listen(...args), 'listening'))
    outcomes.push(`listen ${index}: ${error}, ${typeof server.address()}`)
    await event(server.close(), 'close')
  }

  const [tcp, unix] = ['port', 'path'].map((name) => net.createServer((far) => far.end(name)))
  await event(unix.listen(path), 'listening')
  for (const [index, args] of listForms(await listening(tcp)).entries()) {
    let reached
    const error = await failure(async () => ([reached] = await once(net.connect(...args), 'data')))
    outcomes.push(`connect ${index}: ${error}, ${reached}`)
  }
  await Promise.all([tcp, unix].map((server) => event(server.close(), 'close')))
  return outcomes
}
