import { type Environment, type GivenFlags, WrongFlag } from '../../common/system/givenFlags.ts';
import { type JournalPlace, PLACE_RULE, placeOf } from './journal/store/journalPlace.ts';

/** Parses the journal's location. Errors never repeat the value, which may contain a password. */
export function journalOf(given: GivenFlags, environment: Environment): JournalPlace | undefined {
  const text = given.text('journal') ?? environment['MEZZO_JOURNAL'];
  const place = placeOf(text ?? '');
  if (text !== undefined && place === undefined)
    throw new WrongFlag(
      `--journal (or MEZZO_JOURNAL) must be ${PLACE_RULE}, or the URL of "operator journal serve" such as http://mezzo-journal:8080`,
    );
  const passwordFile = given.text('journal-password-file');
  const tokenFile = given.text('journal-token-file');
  const caFile = given.text('journal-ca-file');
  const tlsName = given.text('journal-tls-name');
  if (passwordFile !== undefined && place?.kind !== 'postgres')
    throw new WrongFlag(
      '--journal-password-file needs --journal with the URL of a PostgreSQL database',
    );
  if ((tokenFile ?? caFile ?? tlsName) !== undefined && place?.kind !== 'http')
    throw new WrongFlag(
      '--journal-token-file, --journal-ca-file and --journal-tls-name need --journal with the URL of "operator journal serve"',
    );
  if (place?.kind === 'postgres') return { ...place, passwordFile };
  if (place?.kind === 'http') return { ...place, tokenFile, caFile, tlsName };
  return place;
}
