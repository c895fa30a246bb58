// The one database that clients reach, under whatever name they ask for. `setup` writes to it, and it
// then becomes the template from which each run gets a new one. Roles and their settings are outside
// any database, so their catalogs are saved and restored row by row.

import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import type { MessageStream } from '../message-stream.ts'
import { quote, quoteName } from './catalog.ts'
import { execute } from './messages.ts'
import { ReusedFiles } from './reused-files.ts'

/** The driver's own connection uses this one. */
export const controlDatabase = 'template1'

const defaultName = 'app'
const template = 'lightcone_setup'
/** The same in every run, since tools that inspect the schema read it. It is the lowest allowed. */
const databaseOid = 16_384
const reservedNames = ['', 'template0', controlDatabase, template]

const sharedCatalogs = [
  'pg_authid',
  'pg_auth_members',
  'pg_db_role_setting',
  'pg_parameter_acl',
  'pg_shdepend',
  'pg_shdescription',
]

const restoreCatalog = (catalog: string) => `
  delete from ${catalog} r where r::text not in (select s::text from saved_${catalog} s);
  insert into ${catalog} select * from saved_${catalog} s
    where s::text not in (select r::text from ${catalog} r);`

export class RunDatabase {
  name = defaultName
  private readonly control: MessageStream
  private readonly dataDirectory: string
  private files: ReusedFiles | null = null
  private canReuseFiles = true
  /** The first name of an application's database that a client of this run asked for. */
  private firstName: string | null = null

  constructor(control: MessageStream, dataDirectory: string) {
    this.control = control
    this.dataDirectory = dataDirectory
  }

  /** Takes the empty database that the server starts with, which also frees its name. */
  create(): void {
    execute(this.control, `alter database postgres rename to ${defaultName}`)
  }

  /** Takes the name of a login, and reports if its client may expect separate tables. */
  open(requested: string): void {
    this.rename(requested)
    // Tools connect to `postgres` to look for their own database.
    if (reservedNames.includes(requested) || requested === 'postgres') return
    this.firstName ??= requested
    if (requested !== this.firstName)
      emitDiagnostic({
        code: 'not-simulated',
        case: 'shared-tables',
        subject: 'database-names',
        message: `the databases '${this.firstName}' and '${requested}' of one PostgreSQL node share their tables, so a query in the wrong one would succeed. To keep them apart, call postgres() once for each.`,
      })
  }

  /** Unlike ALTER DATABASE, this works while clients are connected. */
  rename(requested: string): void {
    const name = reservedNames.includes(requested) ? defaultName : requested
    if (name !== this.name)
      execute(
        this.control,
        `update pg_database set datname = ${quote(name)} where datname = ${quote(this.name)}`,
      )
    this.name = name
  }

  saveAsTemplate(): void {
    execute(this.control, `alter database ${quoteName(this.name)} rename to ${template}`)
    for (const catalog of sharedCatalogs)
      execute(this.control, `create table saved_${catalog} as table ${catalog}`)
    execute(
      this.control,
      `create procedure restore_catalogs() language plpgsql as $$
        begin ${sharedCatalogs.map(restoreCatalog).join('')} end $$`,
    )
  }

  /** Replaces it by a copy of the template. Returns the id after which the run's own ids start. */
  reset(): number {
    const { control } = this
    this.drop()
    if (this.canReuseFiles) this.createWithReusedFiles()
    else this.createFromTemplate()
    // A copy lacks the owner, the privileges and the settings of its template.
    const isPair = `run.datname = '${defaultName}' and base.datname = '${template}'`
    execute(
      control,
      `insert into pg_db_role_setting select run.oid, setrole, setconfig
        from pg_db_role_setting, pg_database run, pg_database base
        where ${isPair} and setdatabase = base.oid;
      update pg_database run set datdba = base.datdba, datacl = base.datacl
        from pg_database base where ${isPair}`,
    )
    // The labels of an enum take even ids, so every run must start after an even one.
    const oid = this.allocateOid()
    return oid % 2 === 0 ? oid : this.allocateOid()
  }

  private drop(): void {
    execute(this.control, `drop database if exists ${quoteName(this.name)}`)
    execute(this.control, 'call restore_catalogs()')
    this.name = defaultName
    this.firstName = null
  }

  private createFromTemplate(): void {
    execute(
      this.control,
      `create database ${defaultName} template ${template} strategy file_copy oid ${databaseOid}`,
    )
  }

  /** After any error, this run and all later ones get a full copy. */
  private createWithReusedFiles(): void {
    const { control, dataDirectory } = this
    try {
      if (this.files === null) {
        this.createFromTemplate()
        const [oid] = execute(control, `select oid from pg_database where datname = '${template}'`)
        this.files = new ReusedFiles(control, dataDirectory, databaseOid, Number(oid))
      } else this.files.restore(() => this.createFromTemplate())
    } catch {
      this.canReuseFiles = false
      this.drop()
      this.createFromTemplate()
    }
  }

  private allocateOid(): number {
    return Number(execute(this.control, 'select id, lo_unlink(id) from lo_create(0) id')[0])
  }
}
