import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type CommandEntry, UsageError } from './command.ts';
import { packageFile } from './packageFile.ts';

const folderOf = (name: string): string => fileURLToPath(packageFile(`client/jvm/${name}`));

/** Runs a program of the JDK in JAVA_HOME, or else on the PATH. */
function runTool(name: string, args: readonly string[]): { isOk: boolean; output: string } {
  const home = process.env['JAVA_HOME'] ?? '';
  const program = home === '' ? name : join(home, 'bin', name);
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  if (error !== undefined) {
    const where = home === '' ? 'on the PATH' : `in JAVA_HOME (${home})`;
    throw new Error(
      `${name} cannot be run ${where}; install a JDK, version 8 or newer, and set JAVA_HOME to its folder`,
      { cause: error },
    );
  }
  return { isOk: status === 0, output: `${stdout}${stderr}`.trim() };
}

function javacArguments(version: string, classPath: string, classes: string): readonly string[] {
  const sources = readdirSync(folderOf('src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.java'))
    .map((file) => join(folderOf('src'), file));
  return [
    // JDK 8 does not know the option, and needs none.
    ...(/^javac 1\.8/m.test(version) ? [] : ['--release', '8']),
    // The two exceptions are not about the sources: newer JDKs warn of release 8 itself, and the
    // manifests of a framework's jars may name files that do not exist.
    '-Xlint:all,-options,-path',
    '-Werror',
    '-proc:none',
    // Declarations take precedence over the Mesos jar, and get no class files.
    '-sourcepath',
    folderOf('declarations'),
    '-Xprefer:source',
    '-implicit:none',
    '-classpath',
    classPath,
    '-d',
    classes,
    ...sources.toSorted(),
  ];
}

function explainFailure(output: string, classPath: string): string {
  if (/package org\.apache\.mesos\.Protos does not exist/.test(output))
    return `there is no Mesos jar in --class-path ${classPath}; name the jar of your framework that has org.apache.mesos.Protos, or its folder as 'FOLDER/*'`;
  if (/com\.google\.protobuf\.\w+ not found/.test(output))
    return `the Mesos jar in --class-path ${classPath} needs protobuf-java; add that jar to the class path`;
  return `javac failed; the driver needs a Mesos jar of version 1.4 or newer:\n${output}`;
}

/** Writes `jar` only if the whole build succeeds. */
function buildDriver(classPath: string, jar: string): void {
  const version = runTool('javac', ['-version']).output;
  const scratch = mkdtempSync(join(tmpdir(), 'mezzo-driver-'));
  try {
    const classes = join(scratch, 'classes');
    const built = join(scratch, 'driver.jar');
    mkdirSync(classes);
    const compiled = runTool('javac', javacArguments(version, classPath, classes));
    if (!compiled.isOk) throw new Error(explainFailure(compiled.output, classPath));
    const packed = runTool('jar', ['cf', built, '-C', classes, '.']);
    if (!packed.isOk) throw new Error(`jar failed: ${packed.output}`);
    mkdirSync(dirname(jar), { recursive: true });
    copyFileSync(built, jar);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

export const BUILD_DRIVER_COMMAND: CommandEntry = {
  usage: 'framework build-driver',
  does: 'builds the jar that lets a JVM framework such as Spark or Flink run without libmesos; needs a JDK, and no cluster',
  options: [
    [
      '--class-path <path>',
      "your framework's Mesos jar, as a Java class path; with protobuf-java, unless the jar includes it",
    ],
    ['--output <file>', 'the jar to write'],
  ],
  outputIsFile: true,
  async run({ options: { classPath, output } }) {
    if (typeof classPath !== 'string')
      throw new UsageError(
        'name your framework\'s Mesos jar with --class-path, for example --class-path "$SPARK_HOME/jars/*"',
      );
    if (typeof output !== 'string' || !output.endsWith('.jar'))
      throw new UsageError('name the jar to write, for example --output mezzo-driver.jar');
    buildDriver(classPath, output);
    return {
      text: `wrote ${output}; put it before the Mesos jar on the framework's class path`,
      data: { jar: output },
    };
  },
};
