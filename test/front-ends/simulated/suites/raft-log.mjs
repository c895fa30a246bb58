/**
 * A Raft log that leaves its transport and storage to the caller. The bug `'forgets its vote'` does
 * not restore `votedFor`, and `'commits old entries'` ignores the rule of §5.4.2.
 */
export class RaftLog {
  term = 0
  votedFor = null
  entries = []
  role = 'follower'
  commitIndex = 0

  /** `call(peer, method, request)` resolves with the peer's reply. */
  constructor({ id, peers, call, save, saved, bug }) {
    Object.assign(this, { id, peers, call, save, bug }, saved)
    if (bug === 'forgets its vote') this.votedFor = null
    this.awaitLeader()
  }

  async submit(item) {
    if (this.role !== 'leader') return false
    const index = this.entries.push({ term: this.term, item })
    this.persist()
    await this.replicate()
    return this.read()[index - 1] === item
  }

  read() {
    return this.entries.slice(0, this.commitIndex).map(({ item }) => item)
  }

  requestVote({ term, candidate, lastIndex, lastTerm }) {
    this.observe(term)
    const lead = lastTerm - (this.entries.at(-1)?.term ?? 0) || lastIndex - this.entries.length
    if (term < this.term || lead < 0 || (this.votedFor ?? candidate) !== candidate)
      return { term: this.term }
    this.votedFor = candidate
    this.persist()
    this.awaitLeader()
    return { term, isAccepted: true }
  }

  /** Each request carries the leader's whole log. */
  appendEntries({ term, entries, commitIndex }) {
    this.observe(term)
    if (term < this.term) return { term: this.term }
    this.role = 'follower'
    this.awaitLeader()
    if (entries.some((entry, index) => entry.term !== this.entries[index]?.term)) {
      this.entries = [...entries]
      this.persist()
    }
    this.commitIndex = Math.max(this.commitIndex, commitIndex)
    return { term, isAccepted: true }
  }

  persist() {
    this.save({ term: this.term, votedFor: this.votedFor, entries: this.entries })
  }

  observe(term) {
    if (term <= this.term) return
    if (this.role === 'leader') this.awaitLeader()
    Object.assign(this, { term, votedFor: null, role: 'follower' })
    this.persist()
  }

  awaitLeader() {
    clearTimeout(this.timer)
    this.timer = setTimeout(() => this.campaign(), 150 + Math.random() * 150)
  }

  async campaign() {
    Object.assign(this, { term: this.term + 1, votedFor: this.id, role: 'candidate' })
    this.persist()
    this.awaitLeader()
    const last = { lastIndex: this.entries.length, lastTerm: this.entries.at(-1)?.term ?? 0 }
    await this.awaitMajority('requestVote', { candidate: this.id, ...last })
    this.role = 'leader'
    this.replicate()
  }

  async replicate() {
    clearTimeout(this.timer)
    this.timer = setTimeout(() => this.replicate(), 75)
    const entries = [...this.entries]
    await this.awaitMajority('appendEntries', { entries, commitIndex: this.commitIndex })
    if (entries.at(-1)?.term === this.term || this.bug === 'commits old entries')
      this.commitIndex = Math.max(this.commitIndex, entries.length)
  }

  /** Resolves only if a majority accepts the request while the term and role last. */
  awaitMajority(method, request) {
    const { term, role, peers } = this
    let missing = (peers.length + 1) >> 1
    return new Promise((resolve) => {
      const count = (reply) => {
        this.observe(reply.term)
        if (reply.isAccepted && this.term === term && this.role === role && --missing === 0)
          resolve()
      }
      for (const peer of peers) this.call(peer, method, { term, ...request }).then(count, () => {})
    })
  }
}
