import {
  exposeCommands,
  installPython,
  PYTHON_ENV,
  PYTHON_SOURCE,
} from '../images/pythonRootfs.ts';
import { standInImage } from '../images/standInImage.ts';

const VERSION = '4.3.0';
/** Like the public worker image, this connects to the master that the environment names. */
const WORKER = `buildbot-worker create-worker . "$BUILDMASTER:$BUILDMASTER_PORT" "$WORKERNAME" "$WORKERPASS" &&
  exec buildbot-worker start --nodaemon`;

/** Returns the tar file of one image for Buildbot's master and its workers. */
export const buildbotImage = (): Promise<string> =>
  standInImage({
    name: 'buildbot',
    config: {
      tags: ['master', 'worker'].map((part) => `docker.io/buildbot/buildbot-${part}:v${VERSION}`),
      cmd: ['sh', '-c', WORKER],
      env: { ...PYTHON_ENV, PATH: '/bin' },
      user: '65534',
      workingDir: '/tmp',
    },
    sources: [import.meta.filename, PYTHON_SOURCE],
    async fill(rootfs) {
      const packages = [`buildbot==${VERSION}`, `buildbot-worker==${VERSION}`, 'txrequests'];
      await installPython(packages, rootfs);
      await exposeCommands(['buildbot', 'buildbot-worker', 'twistd'], rootfs);
    },
  });
