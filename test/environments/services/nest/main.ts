import { Body, Controller, Module, Post } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { InjectRepository, TypeOrmModule } from '@nestjs/typeorm'
import { Column, Entity, PrimaryGeneratedColumn, type Repository } from 'typeorm'

@Entity()
class Note {
  @PrimaryGeneratedColumn() id: number
  @Column() text: string
}

@Controller('notes')
class NotesController {
  @InjectRepository(Note) private readonly notes: Repository<Note>

  @Post()
  create(@Body() note: Note): Promise<Note> {
    return this.notes.save(note)
  }
}

@Module({
  imports: [
    TypeOrmModule.forRoot({
      type: 'postgres',
      url: process.env.DATABASE_URL,
      entities: [Note],
      synchronize: true,
    }),
    TypeOrmModule.forFeature([Note]),
  ],
  controllers: [NotesController],
})
class AppModule {}

const app = await NestFactory.create(AppModule)
await app.listen(3000)
