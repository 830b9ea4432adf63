// The repository's files, and the code blocks of its Markdown pages.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD, ROOT } from '../e2e/support/cluster.js';

const output = (program, ...args) => execFileSync(program, args, { cwd: ROOT, encoding: 'utf8' });

export const exists = (path) => existsSync(join(ROOT, path));
export const read = (path) => readFileSync(join(ROOT, path), 'utf8');
export const help = (program) => output(join(BUILD, program), '--help');
export const captures = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);

/** A heading's anchor. */
export const slug = (heading) => heading.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-');

export const files = output(join(ROOT, 'cluster-config/tools/files.sh'))
  .split('\n')
  .filter((path) => path && exists(path) && !/\/corpus\/|node_modules/.test(path));
export const pages = files.filter((path) => path.endsWith('.md'));

const FENCE = /^( *)```(.*)\n([^]*?)^\1```$/gm;

export const prose = (page) => read(page).replace(FENCE, '');

/** Each block's info string, such as "sh demo", and its text without a list item's indent. */
export const blocks = (page) =>
  [...read(page).matchAll(FENCE)].map(([, indent, info, text]) => ({
    info,
    text: text.replace(new RegExp(`^${indent}`, 'gm'), ''),
  }));

/** What a function of manual.sh prints. Throws if the section or block is missing. */
export const fromManual = (...call) => output('bash', '-c', '. tests/docs/manual.sh && "$@"', 'bash', ...call);

/** A section with its subsections, by an address such as 'operating/archive#end-an-overlap'. */
export const section = (address) => fromManual('manual_section', address);

/** The commands of `florinctl --help`, each with its usage and description. */
export function ctlCommands() {
  const list = help('florinctl').split('commands:\n')[1].split('\noptions:')[0];
  const oneLine = (text) => text.trim().replace(/(?<=\S\|)\n +/g, '').replace(/\s+/g, ' ');
  return [...list.matchAll(/^ {2}(\S.*\n(?: {8}.*\n)*)((?: {6}\S.*\n)+)/gm)].map((match) => ({
    name: match[1].match(/^[a-z-]+( [a-z][a-z-]*(?=\s))?/)[0],
    usage: oneLine(match[1]),
    text: oneLine(match[2]),
  }));
}
