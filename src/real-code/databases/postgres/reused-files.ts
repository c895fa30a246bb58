// Keeps the files of the run's database for the next run, and restores only those that have changed.
//
// The server still drops and creates the database, which discards its buffers, statistics and open
// files. But the database's folder is a symbolic link, which DROP DATABASE leaves alone, and the
// template's folder is hidden during CREATE DATABASE, which then copies nothing (see dbcommands.c in
// PostgreSQL). The server itself deletes and copies the files of other tablespaces.
//
// A file that equals the template's is marked with a modification time decades ago. Any write
// replaces that time by the present, however coarse the file system's clock is.

import {
  constants,
  copyFileSync,
  lchownSync,
  lutimesSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import type { MessageStream } from '../message-stream.ts'
import { execute } from './messages.ts'

/** 1 January 2000, in seconds. */
const markTime = 946_684_800
/** In the server's data directory. */
const folderName = 'lightcone_run'
/** Every database has this small file. */
const probeName = 'PG_VERSION'

/** After an error of any method, the database must be dropped and copied in full. */
export class ReusedFiles {
  private readonly control: MessageStream
  private readonly folder: string
  private readonly link: string
  private readonly template: string
  /** Under root, the server runs as another user. */
  private readonly owner: Stats
  private readonly templateSizes: ReadonlyMap<string, number>

  /** Takes over the files of a database that the server has just copied from the template. */
  constructor(control: MessageStream, dataDirectory: string, oid: number, templateOid: number) {
    this.control = control
    this.folder = `${dataDirectory}/${folderName}`
    this.link = `${dataDirectory}/base/${oid}`
    this.template = `${dataDirectory}/base/${templateOid}`
    this.owner = statSync(this.template)
    renameSync(this.link, this.folder)
    const names = readdirSync(this.template)
    for (const name of names) this.mark(name)
    this.templateSizes = this.readMarkedSizes()
    if (this.templateSizes.size !== names.length || !this.doesWriteRemoveMark())
      throw new Error('The file system does not keep modification times.')
    symlinkSync(this.folder, this.link)
  }

  /** Call it after DROP DATABASE, when the server no longer writes to the files. */
  restore(createDatabase: () => void): void {
    unlinkSync(this.link)
    const hiddenTemplate = `${this.folder}_template`
    renameSync(this.template, hiddenTemplate)
    try {
      createDatabase()
    } finally {
      renameSync(hiddenTemplate, this.template)
    }
    for (const name of readdirSync(this.folder))
      if (!this.templateSizes.has(name)) unlinkSync(`${this.folder}/${name}`)
    const markedSizes = this.readMarkedSizes()
    for (const [name, size] of this.templateSizes)
      if (markedSizes.get(name) !== size) this.copyFromTemplate(name)
    symlinkSync(this.folder, this.link)
  }

  private copyFromTemplate(name: string): void {
    const path = `${this.folder}/${name}`
    rmSync(path, { force: true })
    copyFileSync(`${this.template}/${name}`, path, constants.COPYFILE_EXCL)
    lchownSync(path, this.owner.uid, this.owner.gid)
    this.mark(name)
  }

  private mark(name: string): void {
    lutimesSync(`${this.folder}/${name}`, markTime, markTime)
  }

  private doesWriteRemoveMark(): boolean {
    const path = `${this.folder}/${probeName}`
    writeFileSync(path, readFileSync(path), { flag: 'r+' })
    return !this.readMarkedSizes().has(probeName)
  }

  /** Returns the size of each marked file. */
  private readMarkedSizes(): Map<string, number> {
    const [entries] = execute(
      this.control,
      `select coalesce(json_agg(json_build_array(name, size)), '[]')
        from pg_ls_dir('${folderName}') name, pg_stat_file('${folderName}/' || name)
        where modification = to_timestamp(${markTime})`,
    )
    return new Map(JSON.parse(entries!))
  }
}
