// Runs a failing test that logs an error and a long line, without and with the option `full`.

const { simulated } = await import(process.argv[2])

function body() {
  const error = Object.assign(new Error('lost'), { code: 'E' })
  console.error(error)
  console.error(JSON.stringify({ stack: error.stack }))
  console.error(`${'x'.repeat(600)}\nend`)
  throw error
}

const run = (full) =>
  simulated({ title: 'logs', seed: 1, corpus: false, full }, body).catch(() => {})

await run(false)
console.log('Now in full.')
await run(true)
