import { describe, expect, test } from '@jest/globals';
import { placeOf, shownPlace } from './journalPlace.ts';

describe('journal location', () => {
  test.each([
    ['/var/lib/mezzo/journal.db', '/var/lib/mezzo/journal.db'],
    ['journal.db', 'journal.db'],
    ['postgres://mezzo:hidden@db:5433/mezzo', 'postgres://mezzo@db:5433/mezzo'],
    ['postgresql://mezzo:hid@den@db/mezzo?sslmode=verify-full', 'postgresql://mezzo@db/mezzo'],
    ['postgres://db/mezzo?user=mezzo&password=hidden', 'postgres://db/mezzo'],
    ['postgres://:hidden@db/mezzo', 'postgres://db/mezzo'],
    ['postgres:///mezzo?host=/run/postgresql', 'postgres:///mezzo'],
    ['postgres://mezzo:hidden@[::1]:5432/mezzo', 'postgres://mezzo@[::1]:5432/mezzo'],
    ['postgres://mezzo:hid,den@a:5432,b:5433/mezzo', 'postgres://mezzo@a:5432,b:5433/mezzo'],
    ['https://mezzo-journal.mezzo-system:8080', 'https://mezzo-journal.mezzo-system:8080'],
  ])('%s is shown as %s', (text, shown) => {
    const place = placeOf(text);
    expect(place && shownPlace(place)).toBe(shown);
  });

  test.each([
    '',
    'mysql://mezzo@db/mezzo',
    'http://mezzo:hidden@mezzo-journal:8080',
    'http://mezzo-journal:port',
    'postgres:/mezzo',
    'postgres://mezzo@db:port/mezzo',
    'postgres://mezzo:5/hidden@db/mezzo',
    'postgres://mezzo:5#hidden@db/mezzo',
  ])('%s is rejected', (text) => {
    expect(placeOf(text)).toBeUndefined();
  });
});
