// Each service is started as its own manual says, with telemetry and update checks off.

const DATABASE_URL = 'postgres://app@db/app'
const json = (method, body, headers) => ({
  method,
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(body),
})

/**
 * `setup` is that of PostgreSQL, if the service needs it. `build` is a command that first runs in
 * plain Node.js. The reply to `request` has `reply`.
 */
export const services = {
  verdaccio: {
    file: 'node_modules/verdaccio/bin/verdaccio',
    options: { args: ['--config', 'verdaccio.yaml', '--listen', '0.0.0.0:3000'] },
    request: ['/-/user/org.couchdb.user:ann', json('PUT', { name: 'ann', password: 'secret' })],
    reply: "user 'ann' created",
  },
  'parse-server': {
    file: 'node_modules/parse-server/bin/parse-server',
    setup: '',
    options: {
      args: ['--appId', 'app', '--masterKey', 'key', '--databaseURI', DATABASE_URL],
      env: { PORT: '3000' },
    },
    request: [
      '/parse/users',
      json('POST', { username: 'ann', password: 'secret' }, { 'x-parse-application-id': 'app' }),
    ],
    reply: 'sessionToken',
  },
  'unleash-server': {
    file: 'unleash.mjs',
    setup: '',
    options: {
      env: {
        DATABASE_URL,
        DATABASE_SSL: 'false',
        HTTP_PORT: '3000',
        CHECK_VERSION: 'false',
        SEND_TELEMETRY: 'false',
      },
    },
    request: ['/auth/simple/login', json('POST', { username: 'admin', password: 'unleash4all' })],
    reply: '"username":"admin"',
  },
  postgraphile: {
    file: 'node_modules/postgraphile/dist/cli-run.js',
    setup:
      "create table notes (id serial primary key, text text); insert into notes (text) values ('first')",
    options: {
      args: ['-P', 'postgraphile/presets/amber', '-c', DATABASE_URL, '-n', '0.0.0.0', '-p', '3000'],
    },
    request: ['/graphql', json('POST', { query: '{ allNotes { nodes { text } } }' })],
    reply: '"text":"first"',
  },
  next: {
    file: 'node_modules/next/dist/bin/next',
    build: { cwd: '.', args: ['node_modules/next/dist/bin/next', 'build', 'next'] },
    options: {
      args: ['start', 'next', '--hostname', '0.0.0.0', '--port', '3000'],
      env: { NODE_ENV: 'production', NEXT_TELEMETRY_DISABLED: '1' },
    },
    request: ['/api/notes', json('POST', { text: 'first' }, { cookie: 'user=ann' })],
    reply: 'ann wrote first at /api/notes',
  },
  '@sveltejs/kit': {
    file: 'sveltekit/build/index.js',
    build: { cwd: 'sveltekit', args: ['../node_modules/vite/bin/vite.js', 'build'] },
    options: { env: { NODE_ENV: 'production' } },
    request: ['/notes', json('POST', { text: 'first' }, { cookie: 'user=ann' })],
    reply: 'ann wrote first at /notes',
  },
  '@nestjs/typeorm': {
    file: 'nest/main.ts',
    setup: '',
    options: { env: { DATABASE_URL } },
    request: ['/notes', json('POST', { text: 'first' })],
    reply: '"id":1',
  },
}

/** Repeats a request until the service listens, and returns the body of the reply. */
export async function requestWhenReady(origin, [path, init]) {
  for (;;) {
    const response = await fetch(origin + path, init).catch(() => null)
    if (response) return response.text()
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
}
