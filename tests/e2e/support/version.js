// This build's version and newest feature level, from the header that defines them.
import { readFileSync } from 'node:fs';

const header = readFileSync(new URL('../../../statemachine/base/feature_level.h', import.meta.url), 'utf8');

export const [, VERSION] = /#define FLORIN_RELEASE "(.+)"/.exec(header);
export const NEWEST_LEVEL = Number(/FEATURE_LEVEL_MAX = FEATURE_LEVEL_(\d+)/.exec(header)[1]);
