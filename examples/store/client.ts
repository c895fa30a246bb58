// Reads and writes with fetch, and records each operation's outcome in the history.
import { setTimeout as sleep } from 'node:timers/promises'
import { invoke, operations } from 'lightcone/probe'

for (const input of operations<{ f: string; key: string; value?: unknown }>()) {
  await sleep(Math.random() * 150)
  const operation = invoke(input)
  try {
    const writing = input.f === 'write' && { method: 'PUT', body: JSON.stringify(input.value) }
    const response = await fetch(`${process.env.STORE}/${input.key}`, {
      ...writing,
      signal: AbortSignal.timeout(200),
    })
    const value = await response.json()
    operation.complete(writing ? undefined : value)
  } catch (error) {
    // After any other error, a write may have happened.
    if (Object(error).cause?.code === 'ECONNREFUSED') operation.fail()
  }
}
