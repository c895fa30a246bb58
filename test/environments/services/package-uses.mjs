// A typical use of each package. It takes the package's exports, and returns true if they worked.

const useBcrypt = async ({ hash, compare }) => {
  const stored = await hash('word', 4)
  return (await compare('word', stored)) && !(await compare('other', stored))
}

const useArgon2 = async ({ hash, verify }) => {
  const stored = await hash('word', { memoryCost: 1_024 })
  return (await verify(stored, 'word')) && !(await verify(stored, 'other'))
}

export const packageUses = {
  bcrypt: useBcrypt,
  argon2: useArgon2,
  '@node-rs/bcrypt': useBcrypt,
  '@node-rs/argon2': useArgon2,
  dotenv: ({ config }) =>
    config({ path: 'service.env', quiet: true, processEnv: {} }).parsed.GREETING === 'hello',
  'node-forge': ({ md }) => md.sha1.create().update('abc').digest().toHex().startsWith('a9993e36'),
  pino(pino) {
    const lines = []
    pino({}, { write: (line) => lines.push(JSON.parse(line)) }).info('started')
    return lines[0].time === Date.now()
  },
  winston: ({ createLogger, transports }) =>
    new Promise((resolve) => {
      const transport = new transports.Console().on('logged', () => resolve(true))
      createLogger({ transports: [transport] }).info('started')
    }),
  '@sentry/node'({ init, isInitialized }) {
    init({ dsn: undefined })
    return isInitialized()
  },
  '@grpc/grpc-js': ({ Server, ServerCredentials }) =>
    new Promise((resolve) =>
      new Server().bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error) =>
        resolve(!error),
      ),
    ),
}
