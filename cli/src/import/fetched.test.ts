import { expect, test } from '@jest/globals';
import { importChronos } from './chronos.ts';
import { importMarathon } from './marathon.ts';
import { importSingularity } from './singularity.ts';

const choices = { role: '*', image: 'app:1' };
const uris = ['https://me:x@files/a/run.sh?key=1', 'file:///etc/docker.tar.gz'];
const fetch = uris.map((uri) => ({ uri }));

test.each([
  ['uris of Marathon', importMarathon({ id: 'a', uris }, choices)],
  ['fetch of Marathon', importMarathon({ id: 'a', fetch }, choices)],
  [
    'fetch of Chronos',
    importChronos({ name: 'a', command: 'a', schedule: 'R1//PT1M', fetch }, choices, new Date(0)),
  ],
  [
    'uris of Singularity',
    importSingularity(
      [
        { id: 'a', requestType: 'SERVICE' },
        { requestId: 'a', uris: fetch },
      ],
      choices,
    ),
  ],
])(
  '%s: recommends a pull secret for registry credentials, and building other fetched files into the image',
  (_, [converted]) => {
    expect(converted?.notes).toEqual([
      expect.stringMatching(
        /^docker.tar.gz contained registry credentials: .* template.imagePullSecrets$/,
      ),
      expect.stringContaining('put run.sh into the image'),
    ]);
  },
);
