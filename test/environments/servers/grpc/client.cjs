// Runs each probe, and posts what it saw. CONTROL kills, restarts and cuts off the server.
const grpc = require('@grpc/grpc-js')
const service = require('./service.cjs')
const Client = grpc.makeGenericClientConstructor(service, 'Probe')
const { HOST, CONTROL, ONLY } = process.env
const base = Number(process.env.PORT)
const sleep = (delay) => new Promise((resolve) => setTimeout(resolve, delay))
const control = (action, body) =>
  fetch(`${CONTROL}/${action}`, { method: 'POST', body }).then((it) => it.text())
const readServerLog = () => fetch(`http://${HOST}:${base + 9}`).then((it) => it.json())
const waitForServer = () => readServerLog().catch(() => sleep(50).then(waitForServer))
let events, clients
const note = (text) => events.push(text)
const clean = (text) =>
  `${text}`
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z|[\d.]+:\d+|\d+\.\d+s/g, '*')
    .replace(/(exceeded) after.*/, '$1')
const short = (value) =>
  JSON.stringify(value).length > 40
    ? `${JSON.stringify(value).length} bytes`
    : JSON.stringify(value)
function open(offset = 0, options = {}, isCuttable = false) {
  const port = base + offset + (isCuttable ? Number(process.env.CUTTABLE) : 0)
  const client = new Client(`${HOST}:${port}`, grpc.credentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    ...options,
  })
  clients.push(client)
  return client
}
function watchState(client) {
  const channel = client.getChannel()
  const own = events
  const next = (state) =>
    channel.watchConnectivityState(state, Infinity, () => {
      const now = channel.getConnectivityState(false)
      if (now === grpc.connectivityState.SHUTDOWN) return
      own.push(`state ${grpc.connectivityState[now]}`)
      next(now)
    })
  next(channel.getConnectivityState(false))
}
function trace(call, isQuiet) {
  call.on('metadata', () => note('metadata'))
  if (call.read) {
    call.on('error', ({ code }) => note(`error ${code}`)).on('end', () => note('end'))
    if (!isQuiet) call.on('data', (message) => note(`data ${short(message)}`))
  }
  call.done = new Promise((resolve) =>
    call.on('status', ({ code, details, metadata }) =>
      resolve(note(`status ${code} ${clean(details)} ${metadata.get('seen')}`)),
    ),
  )
  return call
}
const onResult = (error, value) => note(error ? `failed ${error.code}` : `got ${short(value)}`)
function unary(client, request, options = {}, flags) {
  const metadata = new grpc.Metadata(flags)
  metadata.set('x', 'y')
  return trace(client.unary(request, metadata, options, onResult))
}
const within = (delay) => ({ deadline: Date.now() + delay })
const once = (emitter, name) => new Promise((resolve) => emitter.once(name, resolve))
const restart = () => control('restart').then(waitForServer)
const quick = { 'grpc.initial_reconnect_backoff_ms': 200, 'grpc.max_reconnect_backoff_ms': 200 }
const probes = {
  unary: () => unary(open(), { echo: 1 }).done,
  'error status': () => unary(open(), { fail: 5 }).done,
  'unknown method': () =>
    trace(open().makeUnaryRequest('/probe.Probe/None', () => Buffer.alloc(0), String, {}, onResult))
      .done,
  'server stream': () => trace(open().down({ count: 3 })).done,
  'server stream that fails': () => trace(open().down({ count: 2, fail: 10 })).done,
  async 'client stream'() {
    const call = trace(open().up(onResult))
    for (const n of [1, 2, 3]) call.write({ n })
    await call.end().done
  },
  async 'reply before the request ends'() {
    const call = trace(open().up(onResult))
    call.write({ early: true })
    await call.done
  },
  async 'both ways'() {
    const call = trace(open().both())
    for (const n of [1, 2]) {
      call.write({ n })
      await once(call, 'data')
    }
    await call.end().done
  },
  async deadline() {
    const client = open()
    await unary(client, {}).done
    await unary(client, { hang: true }, within(300)).done
  },
  async cancel() {
    const call = trace(open().down({ count: 1, hang: true }))
    await once(call, 'data')
    call.cancel()
    await call.done
  },
  async 'close during a call'() {
    const client = open()
    const call = unary(client, { wait: 600 })
    await sleep(300)
    client.close()
    await call.done
  },
  'one megabyte': () => unary(open(), { echo: 'x'.repeat(1e6) }).done,
  'over the size limit': () =>
    unary(open(0, { 'grpc.max_receive_message_length': 1000 }), { echo: 'x'.repeat(1e5) }).done,
  gzip: () =>
    unary(open(0, { 'grpc.default_compression_algorithm': 2 }), { echo: 'x'.repeat(100) }).done,
  async 'back-pressure'() {
    const call = trace(open().down({ count: 200, size: 10_000 }), true)
    call.read(0)
    await sleep(700)
    const sent = Number(/\d+/.exec(await readServerLog()))
    note(
      sent > 20 && sent < 80
        ? 'the server stalls after 20 to 80 of 200'
        : `the server has sent ${sent}`,
    )
    let count = 0
    await once(
      call.on('data', () => count++),
      'end',
    )
    note(`read ${count}`)
    await readServerLog()
  },
  async 'one stream at a time'() {
    const client = open(4)
    await unary(client, {}).done
    await Promise.all([unary(client, { wait: 200, echo: 1 }).done, unary(client, { echo: 2 }).done])
  },
  retries: () =>
    unary(
      open(0, {
        'grpc.service_config': JSON.stringify({
          methodConfig: [
            {
              name: [{}],
              retryPolicy: {
                maxAttempts: 3,
                initialBackoff: '0.05s',
                maxBackoff: '1s',
                backoffMultiplier: 2,
                retryableStatusCodes: [14],
              },
            },
          ],
        }),
      }),
      { failTimes: 2 },
    ).done,
  async 'graceful shutdown'() {
    const client = open(1)
    watchState(client)
    await unary(client, { wait: 400, stop: 'try' }).done
    await sleep(200)
    await unary(client, {}).done
    client.close()
  },
  async 'forced shutdown'() {
    const client = open(2)
    watchState(client)
    await unary(client, { hang: true, stop: 'force' }).done
  },
  async 'connection age'() {
    const client = open(3)
    watchState(client)
    await unary(client, { hang: true }).done
    await unary(client, {}).done
    client.close()
  },
  async 'idle connection'() {
    const client = open(6)
    watchState(client)
    await unary(client, {}).done
    await sleep(1000)
  },
  async 'kill during a call'() {
    const client = open()
    watchState(client)
    const call = unary(client, { hang: true })
    await sleep(300)
    await control('kill')
    await call.done
    await restart()
  },
  async 'kill during a stream'() {
    const call = trace(open().both())
    call.write({ n: 1 })
    await once(call, 'data')
    await sleep(100)
    await control('kill')
    await call.done
    await restart()
  },
  async 'restart, with backoff'() {
    const client = open(0, quick)
    watchState(client)
    await unary(client, {}).done
    await control('kill')
    await sleep(200)
    await unary(client, {}).done
    await restart()
    await sleep(600)
    await unary(client, {}).done
  },
  async 'wait for ready'() {
    await control('kill')
    const call = unary(open(0, quick), {}, {}, { waitForReady: true })
    await sleep(300)
    await control('restart')
    await call.done
    await sleep(300)
    await waitForServer()
  },
  async 'partition, deadline, heal'() {
    const client = open(0, {}, true)
    watchState(client)
    await unary(client, {}).done
    await control('cut')
    await unary(client, { wait: 200 }, within(300)).done
    await control('heal')
    await sleep(1500)
    await unary(client, {}).done
  },
  async 'partition without a deadline'() {
    const client = open(0, {}, true)
    await unary(client, {}).done
    await control('cut')
    const call = unary(client, {})
    await sleep(1500)
    note('healing')
    await control('heal')
    await call.done
  },
  async "partition, client's keepalive"() {
    const client = open(
      0,
      { 'grpc.keepalive_time_ms': 200, 'grpc.keepalive_timeout_ms': 400 },
      true,
    )
    watchState(client)
    const call = unary(client, { hang: true })
    await sleep(700)
    note('cutting')
    await control('cut')
    await call.done
    await control('heal')
    await sleep(1500)
  },
  async "partition, server's keepalive"() {
    const call = unary(open(5, {}, true), { hang: true })
    await sleep(700)
    await control('cut')
    await sleep(1200)
    note('healing')
    await control('heal')
    await call.done
  },
}
;(async () => {
  await waitForServer()
  const results = {}
  for (const [name, probe] of Object.entries(probes)) {
    if (ONLY && !name.match(ONLY)) continue
    events = []
    clients = []
    await Promise.race([probe(), sleep(15_000).then(() => results[name] || note('no end'))]).catch(
      (error) => note(`threw ${error.message}`),
    )
    await sleep(200)
    results[name] = [...events, `server: ${await waitForServer()}`]
    for (const client of clients) client.close()
  }
  await control('results', JSON.stringify(results, null, 1))
  process.exit(0)
})()
