import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { partition, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { describe, expect, it } from 'vitest'
import { runOnce } from '../../inline/run-once.ts'
import { writeProject } from '../inline-programs.ts'
import * as table from './fetch-failures.mjs'

const tableUrl = new URL('fetch-failures.mjs', import.meta.url)
const names = Object.keys(table.rows)
const listExpected = (selected) =>
  Object.fromEntries(selected.map((name) => [name, table.rows[name].outcome]))

// Node's own fetch cannot connect under Wine.
it('the table has the outcomes of plain Node.js, in the rows without long waits', {
  tags: ['posix', 'slow'],
}, () => {
  const quickNames = names.filter((name) => !table.rows[name].isSlow)
  const script = `import { once } from 'node:events'
    import { createRowServer, getOutcomes } from '${tableUrl}'
    const origins = {}
    for (const name of ['main', 'other', 'closed']) {
      const server = createRowServer(origins).listen(0, '127.0.0.1')
      await once(server, 'listening')
      origins[name] = 'http://127.0.0.1:' + server.address().port
      if (name === 'closed') server.close()
    }
    const outcomes = await getOutcomes(origins, process.argv.slice(1))
    process.stdout.write(JSON.stringify(outcomes), () => process.exit())`
  const args = ['--no-warnings', '--input-type=module', '--eval', script, ...quickNames]
  const output = execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 100_000 })
  expect(JSON.parse(output)).toEqual(listExpected(quickNames))
})

describe.each(['inline', 'as a program'])('fetch %s', (mode) => {
  const origins = { main: 'http://server', other: 'http://server:81', closed: 'http://server:82' }

  /** Returns the result of `client`, which may use only its arguments and globals. */
  async function runClient(client, selected, fault) {
    const root = writeProject({
      'table.mjs': readFileSync(tableUrl, 'utf8'),
      'client.mjs': `import * as table from './table.mjs'
        import { createServer } from 'node:http'
        let result
        createServer((_, response) => response.end(JSON.stringify(result))).listen(80)
        result = await (${client})(table, ...${JSON.stringify([origins, selected])})`,
    })
    let result: unknown
    const node =
      mode === 'inline'
        ? async () => {
            result = await client(table, origins, selected)
          }
        : program(join(root, 'client.mjs'))
    await runOnce(
      async (sim) => {
        sim.node('server', () => {
          for (const port of [80, 81]) table.createRowServer(origins).listen(port)
        })
        sim.node('client', node)
        if (fault) await sim.inject(fault)
        await sim.sleep(seconds(1_100))
        if (mode !== 'inline') result = await (await fetch('http://client')).json()
      },
      { until: seconds(1_200), network: { connections: { realistic: true } } },
    )
    return result
  }

  it('has the outcomes of the table', { tags: 'slow' }, async () => {
    const outcomes = await runClient(({ getOutcomes }, ...args) => getOutcomes(...args), names)
    expect(outcomes).toEqual(listExpected(names))
  })

  it('reaches no blocked port, unknown host or partitioned node', { tags: 'slow' }, async () => {
    const client = async ({ formatError }) => {
      await new Promise((resolve) => setTimeout(resolve, 1_000))
      const urls = ['http://server:6000', 'http://absent', 'http://server']
      const errors = await Promise.all(urls.map((url) => fetch(url).then(String, formatError)))
      return [...errors, new Date().getUTCSeconds()]
    }
    const fault = partition([['client'], ['server']], { lasts: seconds(30) })
    expect(await runClient(client, [], fault)).toEqual([
      'fetch failed: bad port',
      'fetch failed: ENOTFOUND',
      'fetch failed: UND_ERR_CONNECT_TIMEOUT',
      11,
    ])
  })
})
