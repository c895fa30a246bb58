// Every option that `@types/node` declares for an emulated function, and that is not refused.

interface AcceptedOptions {
  /** Matches the names of the functions. */
  readonly apis: RegExp
  /** Options that work, or that the emulation hands to Node's own code. */
  readonly imitated?: string
  /** Options that cannot change a simulated run. A comment says why. */
  readonly harmless?: string
}

const streamOptions = `allowHalfOpen autoDestroy construct decodeStrings defaultEncoding destroy
  emitClose encoding final flush highWaterMark objectMode read readableHighWaterMark
  readableObjectMode signal transform writableCorked writableHighWaterMark writableObjectMode write
  writev`

export const acceptedOptions: readonly AcceptedOptions[] = [
  { apis: /^async_hooks\.AsyncLocalStorage$/, imitated: 'defaultValue name' },
  { apis: /^buffer\.(Blob|File)$/, imitated: 'endings lastModified type' },

  {
    apis: /^crypto\.create(Hash|Hmac|Cipheriv|Decipheriv|Sign)$/,
    imitated: `${streamOptions} authTagLength outputLength`,
  },
  { apis: /^crypto\.\w+#setAAD$/, imitated: 'encoding plaintextLength' },
  { apis: /^crypto\.KeyObject#export$/, imitated: 'cipher format passphrase type' },
  { apis: /^crypto\.scrypt$/, imitated: 'N blockSize cost maxmem p parallelization r' },
  { apis: /^crypto\.generateKey(Sync)?$/, imitated: 'length' },
  {
    apis: /^crypto\.generateKeyPair/,
    imitated: 'modulusLength namedCurve privateKeyEncoding publicExponent publicKeyEncoding',
    // They belong to the types of key that are refused.
    harmless: `divisorLength generator groupName hashAlgorithm mgf1HashAlgorithm prime primeLength
      saltLength`,
  },
  // The bytes come from the seed.
  { apis: /^crypto\.randomUUID/, harmless: 'disableEntropyCache' },

  {
    apis: /^dgram\.createSocket$/,
    imitated: 'lookup reuseAddr signal',
    // A node has one address, and the network has no buffers for datagrams.
    harmless: 'recvBufferSize sendBufferSize type',
  },
  // There is no `cluster`.
  { apis: /^dgram\.Socket#bind$/, imitated: 'address port', harmless: 'exclusive' },
  // A name has one address.
  { apis: /^dns.*\.lookup$/, imitated: 'all family', harmless: 'hints order verbatim' },
  { apis: /^dns.*\.resolve[46]$/, imitated: 'ttl' },
  // No query is lost.
  { apis: /^dns.*\.Resolver$/, harmless: 'maxTimeout timeout tries' },

  { apis: /^(events|stream)\.(EventEmitter|Stream)$/, imitated: 'captureRejections' },
  { apis: /^(events|stream)\.(.*\.)?once$/, imitated: 'signal' },
  { apis: /^(events|stream)\.(.*\.)?on$/, imitated: 'close highWaterMark lowWaterMark signal' },
  {
    apis: /^(events|worker_threads)\.\w+#(addEventListener|off|remove(Event)?Listener)$/,
    imitated: 'capture once passive signal',
  },
  { apis: /^worker_threads\.MessagePort#postMessage$/, imitated: 'transfer' },

  { apis: /^fs.*[.#][fl]?stat(fs)?(Sync)?$/, imitated: 'bigint throwIfNoEntry' },
  { apis: /^fs.*\.(readdir|realpath)(Sync)?$/, imitated: 'encoding recursive withFileTypes' },
  // No file is busy.
  { apis: /^fs.*\.rm(Sync)?$/, imitated: 'force recursive', harmless: 'maxRetries retryDelay' },
  { apis: /^fs.*\.mkdir(Sync)?$/, imitated: 'mode recursive' },
  { apis: /^fs.*[.#](read|write)(Sync)?$/, imitated: 'buffer length offset position' },
  { apis: /^fs.*[.#](append|read|write)File(Sync)?$/, imitated: 'encoding flag flush mode signal' },
  { apis: /^fs\.watchFile$/, imitated: 'bigint interval persistent' },
  { apis: /^fs\.watch$/, imitated: 'persistent recursive signal' },
  {
    apis: /^fs.*[.#]((create)?(Read|Write)Stream|readLines|readableWebStream)$/,
    imitated: `${streamOptions} autoClose end fd flags mode start`,
  },
  // A directory is listed at once.
  { apis: /^fs.*\.opendir(Sync)?$/, imitated: 'recursive', harmless: 'bufferSize' },
  { apis: /^fs.*\.cp(Sync)?$/, imitated: 'dereference errorOnExist filter force recursive' },

  {
    apis: /^(net|tls|https?|http2)\.(connect|createConnection|request|get|Agent.*|Socket(#connect)?)$/,
    imitated: `allowHalfOpen host keepAlive keepAliveInitialDelay localAddress localPort lookup
      onread path port readable signal socket timeout writable`,
    // A node has one address, and the network neither batches nor ranks packets.
    harmless: `autoSelectFamily autoSelectFamilyAttemptTimeout family hints noDelay typeOfService`,
  },
  { apis: /^net\.Socket#setKeepAlive$/, imitated: 'enable initialDelay' },
  {
    apis: /^(net|https?)\.(createServer|Server)$/,
    imitated: 'allowHalfOpen highWaterMark keepAlive keepAliveInitialDelay pauseOnConnect',
    harmless: 'noDelay',
  },
  {
    apis: /^net\.Server#listen$/,
    imitated: 'host path port signal',
    // A connection is accepted at once, there is no `cluster`, and permissions are not enforced.
    harmless: 'backlog exclusive readableAll writableAll',
  },
  {
    apis: /^(tls|https|http2)\./,
    // A connection with TLS has no handshake.
    harmless: `ALPNCallback ALPNProtocols SNICallback allowPartialTrustChain ca cert
      certificateCompression checkServerIdentity ciphers clientCertEngine crl dhparam ecdhCurve
      enableTrace handshakeTimeout honorCipherOrder key maxCachedSessions maxVersion minDHSize
      minVersion passphrase pfx privateKeyEngine privateKeyIdentifier pskCallback pskIdentityHint
      rejectUnauthorized requestCert requestOCSP secureContext secureOptions secureProtocol
      servername session sessionIdContext sessionTimeout sigalgs ticketKeys`,
  },
  // Its first read or write is refused.
  { apis: /^tls\.TLSSocket$/, harmless: 'isServer server' },
  {
    apis: /^https?\.(createServer|Server)$/,
    imitated: `IncomingMessage ServerResponse connectionsCheckingInterval headersTimeout
      keepAliveTimeout keepAliveTimeoutBuffer maxHeaderSize requestTimeout requireHostHeader
      shouldUpgradeCallback`,
  },
  {
    apis: /^https?\.(request|get|Agent#\w+)$/,
    imitated: `_defaultAgent agent auth createConnection defaultPort headers hostname maxHeaderSize
      method protocol setHost socketPath`,
  },
  {
    apis: /^https?\.Agent#/,
    // These methods do not read them in Node.js either.
    harmless:
      'httpValidation insecureHTTPParser joinDuplicateHeaders setDefaultHeaders uniqueHeaders',
  },
  {
    apis: /^https?\.Agent$/,
    imitated: `agentKeepAliveTimeoutBuffer defaultPort keepAliveMsecs maxFreeSockets maxSockets
      maxTotalSockets protocol scheduling`,
  },

  {
    apis: /^http2\.(connect|createServer)$/,
    imitated: `Http2ServerRequest Http2ServerResponse createConnection maxOutstandingPings
      peerMaxConcurrentStreams settings`,
    // They concern HPACK, padding, push, ORIGIN frames, a server with TLS, or a URL without scheme.
    harmless: `Http1IncomingMessage Http1ServerResponse http1Options maxDeflateDynamicTableSize
      maxOriginSetSize maxReservedRemoteStreams paddingStrategy protocol unknownProtocolTimeout`,
  },
  {
    apis: /^http2\.\w+#(settings|updateSettings)$/,
    // The first two are refused when the settings are sent.
    imitated: `customSettings enableConnectProtocol enablePush headerTableSize initialWindowSize
      maxConcurrentStreams maxFrameSize maxHeaderListSize`,
  },
  {
    apis: /^http2\.\w+#(request|respond)$/,
    imitated: 'endStream signal waitForTrailers',
    // Node.js ignores priorities too.
    harmless: 'exclusive parent',
  },
  // Only a server creates one, and gives it no options.
  { apis: /^http2\.Http2ServerRequest$/, harmless: streamOptions },

  // It reports no delay.
  { apis: /^perf_hooks\.monitorEventLoopDelay$/, harmless: 'resolution samplePerIteration' },
  { apis: /^perf_hooks\.Performance#m\w+$/, imitated: 'detail duration end start startTime' },
  // `ctor` only shortens the warning's stack.
  { apis: /^process\.(Process#)?emitWarning$/, imitated: 'code detail type', harmless: 'ctor' },
  { apis: /^readline.*\.Interface#question$/, imitated: 'signal' },
  {
    apis: /^readline.*\.(createInterface|Interface)$/,
    imitated: 'input output prompt signal',
    // They need a terminal, but for `crlfDelay`, which packages set to the imitated `Infinity`.
    harmless: `completer crlfDelay escapeCodeTimeout history historySize removeHistoryDuplicates
      tabSize`,
  },
  {
    apis: /^sqlite\.Database(Sync)?(#\w+)?$/,
    imitated: `allowBareNamedParameters allowExtension allowUnknownNamedParameters db dbName
      defensive deterministic directOnly enableDoubleQuotedStringLiterals
      enableForeignKeyConstraints filter inverse limits onConflict open readBigInts readOnly result
      returnArrays start step table timeout useBigIntArguments varargs`,
  },

  { apis: /^stream\.[A-Z]\w+(\.from(Web)?)?$/, imitated: streamOptions },
  { apis: /^stream.*\.finished$/, imitated: 'cleanup error readable signal writable' },
  { apis: /^stream.*[.#]pipe(line)?$/, imitated: 'end signal' },
  { apis: /^stream\.Readable#/, imitated: 'concurrency destroyOnReturn highWaterMark signal' },
  // The web stream reads on demand, and so has no queue to size.
  { apis: /^stream\.Readable\.toWeb$/, imitated: 'type', harmless: 'strategy' },
  { apis: /^timers\/promises\./, imitated: 'ref signal' },
  {
    apis: /^vm\./,
    // `contextExtensions` is refused by `compileFunction` itself.
    imitated: 'codeGeneration contextExtensions parsingContext',
    // They label stacks or cache code, and code takes no virtual time.
    harmless: `breakOnSigint cachedData columnOffset contextName contextOrigin displayErrors filename
      lineOffset name origin produceCachedData timeout`,
  },
  {
    apis: /^zlib\./,
    imitated: `dictionary finishFlush flush info level maxOutputLength memLevel params pledgedSrcSize
      strategy windowBits`,
    // The output is the same, in chunks of another size.
    harmless: 'chunkSize',
  },
  { apis: /^zlib\.(?!create)[a-z]/, imitated: 'rejectGarbageAfterEnd' },
  {
    apis: /^stream\/web\./,
    imitated: 'fatal ignoreBOM min mode preventAbort preventCancel preventClose signal',
  },
  { apis: /^url\.fileURLToPath/, imitated: 'windows' },
  {
    apis: /^util\.parseArgs$/,
    imitated: 'allowNegative allowPositionals args options strict tokens',
  },
  // It returns the function itself.
  { apis: /^util\.deprecate$/, harmless: 'modifyPrototype' },
  // Nothing is compiled twice, and stacks need no source maps.
  {
    apis: /^module\.(enableCompileCache|setSourceMapsSupport)$/,
    harmless: 'directory generatedCode nodeModules portable',
  },
]

/** Functions that are refused as a whole, or warned of, but not by a stub among the exports. */
export const refusedFunctions: readonly RegExp[] = [
  /^(child_process|cluster)\./,
  /^module\.register/,
  /^http2\.(createSecureServer|\w+#(pushStream|respondWithFD|respondWithFile))$/,
  /^perf_hooks\.Performance#(timerify|\w+EventListener)$/,
  /^worker_threads\.LockManager#/,
  // It exists only with a flag of Node.js.
  /^fs\/promises\.FileHandle#writer$/,
]
