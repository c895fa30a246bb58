import pg from 'pg'

const pool = new pg.Pool({ connectionString: 'postgres://app@db/app' })
const { rows } = await pool.query('select value from counter')
await pool.query('update counter set value = $1, writes = writes + 1', [rows[0].value + 1])
await pool.end()
