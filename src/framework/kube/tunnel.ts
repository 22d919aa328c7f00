import type { Agent } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';

/**
 * Lets the requests of a proxy agent use a new tunnel whose server has already answered the TLS handshake.
 *
 * Node.js fails a request with "socket hang up" if its connected socket has unread data, which might be a stray response. A tunnel
 * is connected before its handshake, so that check also hits the server's hello. This skips the check until the handshake ends, since no
 * response can arrive earlier. Waiting for the handshake instead would leave the same race with session tickets.
 */
export function allowEarlyHandshake(agent: Agent): Agent {
  const connect = agent.createConnection.bind(agent);
  // An agent either returns its socket or passes it to the callback.
  agent.createConnection = (options, callback) =>
    hideHandshake(connect(options, (error, socket) => callback?.(error, hideHandshake(socket))));
  return agent;
}

function hideHandshake<T extends Duplex | null | undefined>(socket: T): T {
  // Node.js has no public option for this. A version without the check ignores the property.
  const handle =
    socket instanceof TLSSocket && (socket as { _handle?: { hasPendingRead?: unknown } })._handle;
  if (!handle) return socket;
  handle.hasPendingRead = () => false;
  socket.once('secureConnect', () => delete handle.hasPendingRead);
  return socket;
}
