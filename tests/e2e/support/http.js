// One HTTP request. Unlike fetch, it sends the path and headers exactly as given.
import { request } from 'node:http';

import { checkResponse } from './conformance.js';

/** Functions that are called with each request and its response. */
export const observers = new Set();

/**
 * Resolves to { status, headers, bytes, text, body }; `body` is the parsed JSON, if any.
 * A string or Buffer is sent as it is, and any other body as JSON.
 */
export function send(origin, method, path, { key, body, headers: given } = {}) {
  const payload = typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
  const defaults = {
    ...(key && { authorization: `Bearer ${key}` }),
    ...(payload !== undefined && {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(payload),
    }),
  };
  return new Promise((resolve, reject) => {
    request(origin, { method, path, headers: { ...defaults, ...given } }, resolve)
      .on('error', reject)
      .end(payload);
  }).then(async (response) => {
    const bytes = Buffer.concat(await response.toArray());
    const text = bytes.toString();
    const isJson = text !== '' && /[/+]json\b/.test(response.headers['content-type'] ?? '');
    const { statusCode: status, headers } = response;
    const result = { status, headers, bytes, text, body: isJson ? JSON.parse(text) : undefined };
    checkResponse(method, path, result);
    for (const observe of observers) observe({ origin, method, path, key, headers: given, payload }, result);
    return result;
  });
}
