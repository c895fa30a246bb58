import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { beforeAll, describe, expect, it } from 'vitest'
import { listGeneratedTokens } from '../../../src/platform/credentials/generated-tokens.ts'
import { VitestProject } from '../corpus/vitest-project.ts'

const find = (value: string) => listGeneratedTokens({ VALUE: value })

// All are made up.
const hex = '9f86d081884c7d659a2feaa0c55ad015'
const key = 'x7Qk2LmZp09RtVb3Hn5WcY8d'
const uuid = '3f2b8c1e-7a4d-4e9b-b6c5-0d1e2f3a4b5c'

describe('a generated token', () => {
  it.each([
    hex,
    hex.toUpperCase(),
    `0x${hex}`,
    hex.slice(0, 16),
    uuid,
    key,
    'madeUp7Qx41LmZp09RtVb3',
    'q3Zr/8Kx+Vb1mN0pLw7Ty/Hs2GdJf5Ue9Ac4RiOo6E==',
    'Zk3_9vQ-xT1bN7mW_r4Lp-Y8sD2',
    'MZXW6YTBOI7KQ4DP2NVR',
    'k2j9x0qv7m4bz8wn1c5t',
    'QvTzKpWnXrLbMdHsJgFc',
    'k7q2-9xwp-4mzt-b8vn-3rj6',
  ])('is found whole in %s', (value) => {
    expect(find(value)).toEqual([value])
  })

  it.each([
    [`shop_live_${key}`, key],
    [`key-${hex}`, hex],
    [`orders-production-${hex}`, hex],
    [`Bearer ${key}`, key],
    [`https://chat.example.com/services/${key}`, key],
    [`https://chat.example.com/hooks/T024BE7LD/B01N2RXQ5/${key}`, `T024BE7LD/B01N2RXQ5/${key}`],
    [`https://chat.example.com/api/webhooks/1189034567123456789/${key}/github`, key],
    [`https://bots.example.com/bot123456789:${key}/sendMessage`, key],
    [`https://example.com/feeds/${hex}.ics`, hex],
    [`https://example.com/app/${key}`, key],
    [`https://ping.example.com/${uuid}`, uuid],
    [`https://${hex}@errors.example.com/42`, hex],
    [`https://${hex}:@api.example.com`, hex],
    [`/hooks/${key}`, key],
    [`/app/callback?key=${key}`, key],
    [`https://maps.example.com/geocode?region=eu&key=${key}&v=2`, key],
    ['https://files.example.com/a?sig=q3Zr%2F8Kx%2BVb1mN0pLw7Ty%3D', 'q3Zr/8Kx+Vb1mN0pLw7Ty='],
    [`sid=${key}; Path=/; HttpOnly`, key],
    [`{"project":"orders-production-v2","file":"/etc/app","id":"${key}"}`, key],
    [`Endpoint=sb://bus.example.net/;SharedKeyName=send;SharedKey=${key}=`, `${key}=`],
  ])('is found in %s', (value, token) => {
    expect(find(value)).toEqual([expect.stringContaining(token)])
    expect(find(value)[0]).not.toMatch(/example|production|hooks|live/)
  })

  it('is found in each part of a JWT', () => {
    const parts = ['{"alg":"HS256","typ":"JWT"}', '{"sub":"alice","exp":1767225600}'].map((json) =>
      Buffer.from(json).toString('base64url'),
    )
    expect(find([...parts, key].join('.'))).toEqual([...parts, key])
  })

  const [digits, lower] = ['0123456789', 'abcdefghijklmnopqrstuvwxyz']
  const upper = lower.toUpperCase()
  const count = 1_000

  // The most that may be missed, in percent, of the tokens with 16, 20, 24, 32 and 40 characters.
  it.each([
    ['hex', `${digits}abcdef`, [0.5, 0.1, 0.1, 0, 0]],
    ['base32', `${upper}234567`, [4, 2, 2, 1, 0.5]],
    ['base36', digits + lower, [2, 1, 1, 0.5, 0.5]],
    ['base62', digits + lower + upper, [2, 1, 1, 0.5, 0.5]],
    ['base64', `${digits + lower + upper}+/`, [2, 1, 1, 0.5, 0.5]],
    ['base64url', `${digits + lower + upper}-_`, [2, 1, 1, 0.5, 0.5]],
    ['letters', lower + upper, [7, 4, 4, 1, 1]],
    ['small letters', lower, [18, 12, 14, 6, 5]],
  ])('in %s is rarely missed', { tags: 'slow' }, (_, alphabet, percentsMax) => {
    const percents = [16, 20, 24, 32, 40].map((length) => {
      const missed = Array.from({ length: count }, (_, index) => {
        const bytes = createHash('shake256', { outputLength: 2 * length })
          .update(`${length} ${index}`)
          .digest()
        return Array.from(
          { length },
          (_, at) => alphabet[bytes.readUint16BE(2 * at) % alphabet.length],
        ).join('')
      }).filter((token) => find(token).join('').length < 0.75 * length)
      return (100 * missed.length) / count
    })
    for (const [index, percent] of percents.entries())
      expect(percent).toBeLessThanOrEqual(percentsMax[index]!)
  })
})

describe('what stays readable', () => {
  it.each([
    'orders-production-v2',
    'orders_production_2025_eu_west_1',
    'ORDERS_PRODUCTION_V2_DLQ',
    'paymentsQueue2025',
    'myAppV2ProdEuWest1',
    'OrderServiceV2Handler',
    'useS3ForUploadsInEU',
    'XMLHttpRequestUpload',
    'postgresql15primary',
    'mycompanyprodstorage01',
    'AWS_Lambda_nodejs22.x',
    'Standard_D4s_v5-EU-k8s-pool1',
    'TLS_AES_256_GCM_SHA384',
    'ECDHE-RSA-AES128-GCM-SHA256',
    '1.24.0-beta.3+build.20250115',
    'v26.15.1-nightly20270109',
    '2027-01-09T10:16:00.000Z',
    '20270109T101600Z',
    '1767225600000000000',
    'checkout-7d9f8b6c5d-x2k4p',
    'orders-e2e-v2-7d9f8b6c5d-x2k4p',
    'gke-prod-default-pool-3f9a1c2e-k7xq',
    'feature/PROJ-1234-add-oauth2-login',
    'dependabot/npm_and_yarn/types/node-26.6.13',
    'renovate/aws-sdk-js-v3-monorepo',
    'ap-southeast-2,us-gov-west-1',
    'arn:aws:sqs:eu-central-1:123456789012:orders-dlq',
    'LC_CTYPE=en_US.UTF-8;LC_NUMERIC=de_DE.ISO-8859-15@euro',
    'America/Argentina/Buenos_Aires',
    'x86_64-unknown-linux-gnu',
    'rs=0:di=01;34:ln=01;36:mh=00:*.tar=01;31:*.tgz=01;31',
    '--max-old-space-size=4096 --enable-source-maps',
    `${hex}.storage.example.com`,
    `https://${hex}.storage.example.com:8443/v2/orders`,
    `postgres://app@${hex}.eu-west-1.db.example.com/orders`,
    `http://${hex}:8080`,
    `/tmp/build-${key}`,
    '/var/folders/zz/8k2x9q7n4vb1m5c3w6r0t_yh0000gn/T/',
    `/nix/store/${hex}-nodejs-26/bin:/usr/bin`,
    `C:\\Users\\RUNNER~1\\AppData\\Local\\Temp\\${uuid}`,
    `unix:path=/run/user/1000/${hex}`,
    `--require ./build/${hex}/setup.js`,
    // GitHub Actions
    `/home/runner/work/_temp/_runner_file_commands/set_env_${uuid}`,
    `D:\\a\\_temp\\_runner_file_commands\\add_path_${uuid}`,
    'octo-org/shop/.github/workflows/ci.yml@refs/pull/1234/merge',
    'gh-readonly-queue/main/pr-1234',
    'GitHub Actions 1000012345',
    '/opt/hostedtoolcache/node/26.15.1/x64',
    // npm
    'npm/11.6.2 node/v26.15.1 linux x64 workspaces/false ci/github-actions',
    `/home/ann/.npm/_npx/${hex.slice(0, 16)}/node_modules/.bin:/usr/local/bin`,
    'tsc -p tsconfig.json && vitest run --reporter=junit',
  ])('includes %s', (value) => {
    expect(find(value)).toEqual([])
  })

  it("includes lightcone's own variables, also if another has the same value", () => {
    expect(listGeneratedTokens({ LIGHTCONE_SEED: hex, GITHUB_SHA: hex, ID: key })).toEqual([key])
  })

  it('includes the temporary folder, wherever it is', { tags: 'slow' }, () => {
    const module = new URL('../../../src/platform/credentials/generated-tokens.ts', import.meta.url)
    const code = `import('${module}').then((it) => console.log(...it.listGeneratedTokens(process.env)))`
    const env = { TMPDIR: `/scratch/${key}`, TEMP: `/scratch/${key}`, JOB: key, ID: hex }
    expect(execFileSync(process.execPath, ['-e', code], { env, encoding: 'utf8' })).toBe(`${hex}\n`)
  })
})

const value = 'madeUp7Qx41LmZp09RtVb3'

const script = `import assert from 'node:assert'
  import { createServer } from 'node:http'
  import * as fc from 'fast-check'
  import { program } from 'lightcone/host'
  import { simulated } from 'lightcone/inline'
  const { CASE, KEY, HOOK } = process.env
  const reversed = [...'${[...value].reverse().join('')}'].reverse().join('')
  const bodies = {
    async traffic() {
      await fetch(HOOK, { method: 'POST', headers: { cookie: 'sid=' + HOOK.split('/').pop() } })
      throw new Error('refused by ' + HOOK)
    },
    operations: () => assert.fail('refused ' + KEY),
    seed: () => assert.fail('refused ' + KEY),
    env: (sim) => sim.node('api', program('./env.mjs', { env: { MAIL: reversed } })),
    file: (sim) => sim.node('api', program('./app/file.mjs', { cwd: './app' })),
  }
  const options = {
    operations: { operations: fc.array(fc.constant(KEY), { minLength: 1, maxLength: 1 }) },
    seed: { seed: KEY, seeds: undefined },
  }
  await simulated({ title: CASE, seeds: 1, ...options[CASE] }, async (sim) => {
    sim.node('chat', () => void createServer((_, response) => response.end()).listen(80))
    await bodies[CASE](sim)
    await sim.sleep(100_000)
    assert.fail('another check fails')
  })`

describe('a generated value', { tags: 'slow' }, () => {
  let project: VitestProject

  beforeAll(() => {
    project = new VitestProject()
    project.link('node_modules/fast-check', 'node_modules/fast-check')
    project.write('cases.mjs', script)
    project.write('env.mjs', "await fetch('http://chat/send?key=' + process.env.MAIL)")
    project.write('app/.env', `MAIL=${value}\n`)
    project.write(
      'app/file.mjs',
      `import { readFileSync } from 'node:fs'
      await fetch('http://chat/send?key=' + readFileSync('.env', 'utf8').slice(5))`,
    )
    return () => project.remove()
  })

  function run(CASE: string, env: Record<string, string>): string {
    rmSync(join(project.folder, '__failures__'), { recursive: true, force: true })
    return project.runNode(['cases.mjs'], { CI: '1', CASE, ...env }).stderr
  }

  function readPage(report: string): string {
    const page = readFileSync(new URL(/Viewer: (\S+)/.exec(report)![1]!), 'utf8')
    const recordings = page
      .match(/H4sI[\w+/=]+/g)!
      .map((it) => gunzipSync(Buffer.from(it, 'base64')))
    return [page, ...recordings].join()
  }

  it.each([
    ['traffic', { HOOK: `http://chat/orders-production-v2/${value}` }, 'orders-production-v2/'],
    ['env', {}, 'key='],
    ['file', {}, 'key='],
  ])('in %s reaches neither the report, the saved failure nor the page', (name, env, before) => {
    const report = run(name, env)
    expect(report).toContain(`${before}<secret `)
    const saved = project.read(/Keep: +commit (\S+)/.exec(report)![1]!)
    expect([report, saved, readPage(report)].join()).not.toContain(value.slice(6, 16))
  })

  it('in the operations is saved, and its token replays', () => {
    const report = run('operations', { KEY: value })
    expect(report).toMatch(/refused <secret \w+>.*Keep: +commit/s)
    const token = /LIGHTCONE_REPLAY='?(lc1_[\w-]+)/.exec(report)![1]!
    expect(run('operations', { KEY: value, LIGHTCONE_REPLAY: token })).toMatch(/refused <secret /)
  })

  it('that is the seed stays readable', () => {
    const report = run('seed', { KEY: value })
    expect(report).toContain(`Found with seed ${value}.`)
    expect(report).not.toContain('<secret')
  })
})
