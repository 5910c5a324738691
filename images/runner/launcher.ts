import { readFileSync } from 'node:fs';
import { PLAN_VARIABLE } from '../../common/model/processes/runnerLayout.ts';

/**
 * The launcher hides the task's environment from Node and its loader. They obey variables such as
 * `NODE_OPTIONS` and `LD_PRELOAD` before any JavaScript runs, and no flag turns that off. A Pod can
 * override a variable of its image but cannot read it, so only a static program can do this:
 *
 *     for (char **entry = envp; *entry; entry++) (*entry)[0] ^= 0x80;
 *     execve(path, argv, envp);
 *     exit(127);
 *
 * Its machine code is listed here, so that Mezzo's build needs no compiler. `path` follows the code.
 * At the start, the stack holds argc, argv, a null, envp and a null.
 */
const PROGRAMS: {
  readonly [arch: string]: { readonly machine: number; readonly code: readonly string[] };
} = {
  x64: {
    machine: 62,
    code: [
      '58', // pop rax
      '4889e6', // mov rsi, rsp (argv)
      '488d54c608', // lea rdx, [rsi + rax*8 + 8] (envp)
      '4889d4', // mov rsp, rdx
      '59', // next: pop rcx
      'e305', // jrcxz done
      '803180', // xor byte ptr [rcx], 0x80
      'ebf8', // jmp next
      '488d3d13000000', // done: lea rdi, [rip + path]
      'b83b000000', // mov eax, 59 (execve)
      '0f05', // syscall
      'bf7f000000', // mov edi, 127
      'b83c000000', // mov eax, 60 (exit)
      '0f05', // syscall
    ],
  },
  arm64: {
    machine: 183,
    code: [
      'e1030091', // mov x1, sp
      '208440f8', // ldr x0, [x1], 8 (x1 is now argv)
      '220c008b', // add x2, x1, x0, lsl 3
      '42200091', // add x2, x2, 8 (envp)
      'e30302aa', // mov x3, x2
      '648440f8', // next: ldr x4, [x3], 8
      'a40000b4', // cbz x4, done
      '85004039', // ldrb w5, [x4]
      'a5001952', // eor w5, w5, 0x80
      '85000039', // strb w5, [x4]
      'fbffff17', // b next
      'c0000010', // done: adr x0, path
      'a81b80d2', // mov x8, 221 (execve)
      '010000d4', // svc 0
      'e00f80d2', // mov x0, 127
      'a80b80d2', // mov x8, 93 (exit)
      '010000d4', // svc 0
    ],
  },
};

const HIDING_BIT = 0x80;
const ADDRESS = 0x40_0000;
const HEADER_BYTES = 64;
const SEGMENT_BYTES = 56;
const CODE_OFFSET = HEADER_BYTES + 2 * SEGMENT_BYTES;

/** Encodes little-endian integers of `width` bytes each. */
const integers = (width: number, values: readonly number[]): Buffer =>
  Buffer.concat(
    values.map((value) =>
      Buffer.from(value.toString(16).padStart(2 * width, '0'), 'hex').toReversed(),
    ),
  );

/**
 * Returns an executable that starts `path`; undefined for a processor that Mezzo is not released for.
 * Source: elf(5).
 */
export function launcherFor(arch: string, path: string): Buffer | undefined {
  const program = PROGRAMS[arch];
  if (program === undefined) return undefined;
  const body = Buffer.concat([Buffer.from(program.code.join(''), 'hex'), Buffer.from(`${path}\0`)]);
  const size = CODE_OFFSET + body.length;
  return Buffer.concat([
    Buffer.from('\x7fELF\x02\x01\x01'.padEnd(16, '\0')), // 64 bits, little-endian, version 1
    integers(2, [2, program.machine]), // ET_EXEC
    integers(4, [1]), // version
    integers(8, [ADDRESS + CODE_OFFSET, HEADER_BYTES, 0]), // entry point, segments, no sections
    integers(4, [0]), // flags
    integers(2, [HEADER_BYTES, SEGMENT_BYTES, 2, 0, 0, 0]), // two segments
    integers(4, [1, 5]), // PT_LOAD: readable and executable
    integers(8, [0, ADDRESS, ADDRESS, size, size, 0x1_0000]), // the whole file
    integers(4, [0x6474_e551, 6]), // PT_GNU_STACK: not executable
    integers(8, [0, 0, 0, 0, 0, 16]),
    body,
  ]);
}

/** Returns the container's environment as it was before the launcher hid it. */
export function taskEnvironment(): NodeJS.ProcessEnv {
  if (PLAN_VARIABLE in process.env) return process.env;
  // The hidden names are not valid UTF-8, so `process.env` does not have them.
  const restored = readFileSync('/proc/self/environ').map((byte, index, bytes) =>
    index === 0 || bytes[index - 1] === 0 ? byte ^ HIDING_BIT : byte,
  );
  const entries = Buffer.from(restored).toString().split('\0').slice(0, -1);
  return Object.fromEntries(
    entries.map((entry) => {
      const [name = '', ...value] = entry.split('=');
      return [name, value.join('=')];
    }),
  );
}
