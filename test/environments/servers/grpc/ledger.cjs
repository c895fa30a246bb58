// Acknowledges an entry after it has synced it, unless `SKIPS_SYNC` is set.
const fs = require('node:fs')
const grpc = require('@grpc/grpc-js')
const service = require('./service.cjs')

const { EXITS, SKIPS_SYNC, USES_TLS } = process.env
const file = fs.openSync('ledger', 'a')
fs.fsyncSync(fs.openSync('.', 'r'))
const server = new grpc.Server()
server.addService(service, {
  unary({ request: { entry } }, done) {
    if (entry !== undefined) fs.writeSync(file, entry)
    if (!SKIPS_SYNC) fs.fsyncSync(file)
    done(null, { entries: fs.readFileSync('ledger', 'utf8') })
    if (EXITS && entry !== undefined) setImmediate(() => process.exit(0))
  },
})
const { ServerCredentials } = grpc
const credentials = USES_TLS
  ? ServerCredentials.createSsl(null, [])
  : ServerCredentials.createInsecure()
server.bindAsync('0.0.0.0:50051', credentials, () => {})
