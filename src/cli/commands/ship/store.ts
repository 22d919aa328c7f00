import { UsageError } from '../../io.ts';

/** The message does not repeat the address, which may have a password. */
export function parseStore(text: string): URL {
  const url = URL.parse(text);
  if (url === null || !['http:', 'https:'].includes(url.protocol) || /\/v1\/logs\/?$/.test(url.pathname))
    throw new UsageError(
      '--store must be an HTTP or HTTPS address without /v1/logs, such as https://logs.example/otlp.',
    );
  return url;
}
