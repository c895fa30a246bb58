/** A Raft server. The bug: `flush` appends its batch even if the server is no longer the leader. */
export class Server {
  term = 0
  votedFor = null
  log = []
  role = 'follower'
  commit = 0
  votes = []
  next = {}
  match = {}
  batch = []

  constructor(id, peers, send, disk) {
    Object.assign(this, { id, peers, send, disk }, disk.load('state'))
    this.start()
  }

  persist() {
    this.disk.save('state', { term: this.term, votedFor: this.votedFor, log: this.log })
  }

  start() {
    this.resetElection()
  }

  resetElection() {
    clearTimeout(this.electionTimer)
    this.electionTimer = setTimeout(() => this.election(), 150 + Math.random() * 150)
  }

  observe(term) {
    if (term <= this.term) return
    if (this.role === 'leader') this.resetElection()
    this.term = term
    this.votedFor = null
    this.role = 'follower'
    this.persist()
  }

  election() {
    if (this.role === 'leader') return
    this.term++
    this.role = 'candidate'
    this.votedFor = this.id
    this.votes = [this.id]
    this.persist()
    this.resetElection()
    for (const peer of this.peers)
      this.send(peer, {
        type: 'vote',
        term: this.term,
        length: this.log.length,
        lastTerm: this.log.at(-1)?.term ?? 0,
      })
  }

  onVote(message, from) {
    this.observe(message.term)
    const lastTerm = this.log.at(-1)?.term ?? 0
    const granted =
      message.term === this.term &&
      (this.votedFor ?? from) === from &&
      (message.lastTerm > lastTerm ||
        (message.lastTerm === lastTerm && message.length >= this.log.length))
    if (granted) {
      this.votedFor = from
      this.persist()
      this.resetElection()
    }
    this.send(from, { type: 'voted', term: this.term, granted })
  }

  onVoted(message, from) {
    this.observe(message.term)
    if (
      this.role !== 'candidate' ||
      message.term !== this.term ||
      !message.granted ||
      this.votes.includes(from)
    )
      return
    this.votes.push(from)
    if (this.votes.length * 2 <= this.peers.length + 1) return
    this.role = 'leader'
    for (const peer of this.peers) {
      this.next[peer] = this.log.length
      this.match[peer] = 0
    }
    this.heartbeat()
    this.awaitRequest()
  }

  awaitRequest() {
    clearTimeout(this.requestTimer)
    this.requestTimer = setTimeout(() => this.request(), 20 + Math.random() * 280)
  }

  request() {
    if (this.role !== 'leader') return
    this.submit(`${this.id}-${this.term}-${this.log.length}`)
    this.awaitRequest()
  }

  submit(command) {
    this.batch.push(command)
    clearTimeout(this.flushTimer)
    this.flushTimer = setTimeout(() => this.flush(), 5)
  }

  flush() {
    const commands = this.batch.splice(0)
    for (const command of commands) this.log.push({ term: this.term, command })
    this.persist()
    this.heartbeat()
  }

  heartbeat() {
    if (this.role !== 'leader') return
    for (const peer of this.peers) this.replicate(peer)
    clearTimeout(this.heartbeatTimer)
    this.heartbeatTimer = setTimeout(() => this.heartbeat(), 75)
  }

  replicate(peer) {
    const prev = this.next[peer]
    this.send(peer, {
      type: 'append',
      term: this.term,
      prev,
      prevTerm: this.log[prev - 1]?.term ?? 0,
      entries: this.log.slice(prev, prev + 2).map((entry) => ({ ...entry })),
      commit: this.commit,
    })
  }

  onAppend(message, from) {
    this.observe(message.term)
    if (message.term < this.term)
      return this.send(from, {
        type: 'appended',
        term: this.term,
        asked: message.term,
        ok: false,
        length: 0,
      })
    this.role = 'follower'
    this.resetElection()
    if (message.prev > 0 && this.log[message.prev - 1]?.term !== message.prevTerm)
      return this.send(from, {
        type: 'appended',
        term: this.term,
        asked: message.term,
        ok: false,
        length: Math.min(this.log.length, message.prev - 1),
      })
    message.entries.forEach((entry, i) => {
      if (this.log[message.prev + i]?.term !== entry.term)
        this.log.splice(message.prev + i, Infinity, { ...entry })
    })
    if (message.entries.length > 0) this.persist()
    const length = message.prev + message.entries.length
    this.commit = Math.max(this.commit, Math.min(message.commit, length))
    this.send(from, { type: 'appended', term: this.term, asked: message.term, ok: true, length })
  }

  onAppended(message, from) {
    this.observe(message.term)
    if (this.role !== 'leader' || message.asked !== this.term) return
    const before = this.next[from]
    if (message.ok) this.next[from] = this.match[from] = Math.max(this.match[from], message.length)
    else this.next[from] = Math.min(before, message.length)
    const stored = [this.log.length, ...Object.values(this.match)].sort((a, b) => b - a)[
      (this.peers.length + 1) >> 1
    ]
    if (stored > this.commit && this.log[stored - 1].term === this.term) this.commit = stored
    if (this.next[from] !== before && this.next[from] < this.log.length) this.replicate(from)
  }

  receive(message, from) {
    const handlers = {
      vote: this.onVote,
      voted: this.onVoted,
      append: this.onAppend,
      appended: this.onAppended,
    }
    handlers[message.type].call(this, message, from)
  }
}

export function committedEntriesAgree(servers) {
  const logs = servers.map(({ log, commit }) => log.slice(0, commit))
  return logs.every((a) =>
    logs.every((b) => a.every((entry, index) => entry.command === (b[index] ?? entry).command)),
  )
}
