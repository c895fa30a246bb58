// Jest's global setup: a real server, which fails the process if it receives simulated data.
const { once } = require('node:events')
const { createServer } = require('node:http')

module.exports = async () => {
  const server = createServer(({ url }, response) => {
    if (url !== '/real') process.exit(2)
    response.end('ok')
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  process.env.SERVER_URL = `http://127.0.0.1:${server.address().port}`
}
