const assert = require('node:assert/strict')
const fs = require('node:fs')
const http = require('node:http')
const app = require(process.env.VERSION)()

app.get('/', (request, response) => {
  app.set('json spaces', request.query.pretty ? 2 : 0)
  fs.stat(__filename, () => response.json({ a: 1 }))
})

function check(isPretty) {
  http.get(`http://127.0.0.1:3000/${isPretty ? '?pretty=1' : ''}`, (response) =>
    response.on('data', (body) => assert.equal(body.includes('\n'), isPretty, 'wrong format')),
  )
}

app.listen(3000, () => {
  for (const [index, isPretty] of [false, true, false].entries())
    setTimeout(check, 50 * index, isPretty)
})
