import { join } from 'node:path';
import { exec } from '../../../local-cluster/support/exec.ts';
import { copyJava, JAVA_ENV } from '../images/javaRootfs.ts';
import { javaTools } from '../images/javaTools.ts';
import { standInImage } from '../images/standInImage.ts';
import type { Store } from './stores.ts';

/** The folder of the image that has the classes of the writer. */
export const WRITER_CLASSES = '/opt/writer';

/** Returns the tar file of an image with Java, the store's released jars, and the writer. */
export function storeImage(store: Store): Promise<string> {
  const writer = ['Writer', store.writer].map((name) => join(import.meta.dirname, `${name}.java`));
  const recipes = ['stores.ts', 'installOpenSearch.ts'].map((name) =>
    join(import.meta.dirname, name),
  );
  return standInImage({
    name: store.name,
    config: { tags: [store.image], env: JAVA_ENV },
    sources: [...writer, import.meta.filename, ...recipes],
    async fill(rootfs, scratch) {
      const tools = await javaTools(scratch);
      const jars = join(rootfs, store.libraries);
      await copyJava(tools.jdk, rootfs);
      await store.install({ rootfs, jars, scratch }, tools);
      const output = ['-d', join(rootfs, WRITER_CLASSES), '-proc:none'];
      await exec(join(tools.jdk, 'bin', 'javac'), ['-cp', `${jars}/*`, ...output, ...writer]);
    },
  });
}
