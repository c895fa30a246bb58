const fs = require('node:fs/promises')
const net = require('node:net')
const getPort = require(process.env.VERSION)

async function start() {
  const port = await getPort({ port: 18124, host: '127.0.0.1' })
  await fs.stat(__filename)
  net.createServer().listen(port, '127.0.0.1')
}

start()
setTimeout(start, 50)
