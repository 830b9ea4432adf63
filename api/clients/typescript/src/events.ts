// Reads events from a stream or a webhook.
import { createParser } from 'eventsource-parser';
import { Webhook } from 'standardwebhooks';

import type { Event } from './types.js';

export interface Delivery {
  event: Event;
  /** Save it once the event is handled, and resume with it as `after`. */
  cursor: string;
}

const MESSAGE_MAX_CHARS = 1 << 20;

/** The events of one connection, until it ends, breaks or is silent for `silenceMs`. */
export async function* readEvents(
  stream: NonNullable<Response['body']>,
  silenceMs: number,
  signal?: AbortSignal,
): AsyncGenerator<Delivery> {
  const messages: Delivery[] = [];
  const parser = createParser({
    maxBufferSize: MESSAGE_MAX_CHARS,
    onEvent: ({ id, data }) => id && messages.push({ cursor: id, event: JSON.parse(data) as Event }),
  });
  const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
  const close = () => void reader.cancel().catch(() => {});
  signal?.addEventListener('abort', close);
  try {
    while (!signal?.aborted) {
      const timer = setTimeout(close, silenceMs);
      const chunk = await reader.read().catch(() => undefined);
      clearTimeout(timer);
      if (!chunk || chunk.done) return;
      parser.feed(chunk.value);
      for (const message of messages.splice(0)) if (!signal?.aborted) yield message;
    }
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}

/**
 * Returns the event of a webhook from `florinctl publish`. Throws a WebhookVerificationError if the
 * signature is wrong or over five minutes old. Pass the body as it arrived, not parsed.
 */
export function verifyWebhook(
  secret: string,
  body: string | Uint8Array,
  headers: Headers | Record<string, string | string[] | undefined>,
): Event {
  const plain = headers instanceof Headers ? Object.fromEntries(headers) : headers;
  return new Webhook(secret).verify(body, plain as Record<string, string>) as Event;
}
