// A gRPC server for each group of options that the probes need, and an HTTP server for their log.
const grpc = require('@grpc/grpc-js')
const http = require('node:http')
const service = require('./service.cjs')
const base = Number(process.env.PORT)
let log = []
let attempts = 0
function start(port, options) {
  const server = new grpc.Server(options)
  const watch = (call) => call.on('cancelled', () => log.push('cancelled'))
  server.addService(service, {
    unary(call, done) {
      const { wait = 0, fail, hang, echo, stop, failTimes } = call.request
      log.push('unary')
      watch(call)
      if (stop)
        setTimeout(
          () =>
            stop === 'force'
              ? server.forceShutdown()
              : server.tryShutdown(() => log.push('shut down')),
          50,
        )
      if (hang) return
      const trailers = new grpc.Metadata()
      trailers.set('seen', call.metadata.get('x').join())
      if (failTimes && ++attempts <= failTimes) return done({ code: 14, details: 'again' })
      const answer = () =>
        fail
          ? done({ code: fail, details: 'nö way', metadata: trailers })
          : done(null, { echo }, trailers)
      wait ? setTimeout(answer, wait) : answer()
    },
    down(call) {
      const { count, size = 0, hang, fail } = call.request
      watch(call)
      let sent = 0
      const pump = () => {
        while (sent < count)
          if (!call.write({ n: sent++, pad: 'x'.repeat(size) })) {
            log = [`stalled at ${sent}`]
            return call.once('drain', pump)
          }
        if (fail) call.emit('error', { code: fail, details: 'late' })
        else if (!hang) call.end()
      }
      pump()
    },
    up(call, done) {
      let sum = 0
      watch(call).on('data', ({ n, early }) =>
        early ? done({ code: 9, details: 'early' }) : (sum += n),
      )
      call.on('end', () => {
        log.push('end')
        done(null, { sum })
      })
    },
    both(call) {
      watch(call)
        .on('data', (message) => call.write(message))
        .on('end', () => {
          log.push('end')
          call.end()
        })
    },
  })
  return new Promise((resolve) =>
    server.bindAsync(
      `${process.env.BIND}:${port}`,
      grpc.ServerCredentials.createInsecure(),
      resolve,
    ),
  )
}
Promise.all([
  start(base, {}),
  start(base + 1, {}),
  start(base + 2, {}),
  start(base + 3, { 'grpc.max_connection_age_ms': 400, 'grpc.max_connection_age_grace_ms': 600 }),
  start(base + 4, { 'grpc.max_concurrent_streams': 1 }),
  start(base + 5, { 'grpc.keepalive_time_ms': 200, 'grpc.keepalive_timeout_ms': 400 }),
  start(base + 6, { 'grpc.max_connection_idle_ms': 300 }),
]).then(() =>
  http
    .createServer((_, response) => {
      response.setHeader('connection', 'close').end(JSON.stringify(log.splice(0)))
    })
    .listen(base + 9, process.env.BIND),
)
