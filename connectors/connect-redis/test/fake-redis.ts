/** A server that records commands and sends the replies of the test. */
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';

export class FakeRedis {
  readonly commands: string[][] = [];
  /** The next replies, in Redis's protocol. An empty one never comes. After them, every command succeeds. */
  readonly replies: string[] = [];
  readonly #server: Server = createServer((socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();

  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `redis://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.disconnect();
    this.#server.close();
  }

  #accept(socket: Socket): void {
    let received = '';
    this.#sockets.add(socket);
    socket.setEncoding('latin1');
    socket.on('error', () => {});
    socket.on('data', (chunk: string) => {
      received += chunk;
      for (let command = takeCommand(received); command !== null; command = takeCommand(received)) {
        received = command.rest;
        socket.write(this.#respond(command.parts));
      }
    });
  }

  #respond(command: string[]): string {
    // What the client sends by itself.
    if (['CLIENT', 'HELLO', 'AUTH', 'SELECT'].includes(command[0]!)) return '+OK\r\n';
    if (command[0] === 'XINFO') return '-NOPERM this user may only read\r\n';
    this.commands.push(command);
    return this.replies.shift() ?? (command[0] === 'EXEC' ? '*0\r\n' : '+OK\r\n');
  }
}

/** Reads `*2\r\n$3\r\nGET\r\n$1\r\na\r\n`. Null if it is not complete. */
function takeCommand(text: string): { readonly parts: string[]; readonly rest: string } | null {
  const head = /^\*(\d+)\r\n/.exec(text);
  if (head === null) return null;
  const parts: string[] = [];
  let at = head[0].length;
  while (parts.length < Number(head[1])) {
    const size = /^\$(\d+)\r\n/.exec(text.slice(at));
    if (size === null) return null;
    const start = at + size[0].length;
    at = start + Number(size[1]) + 2;
    if (at > text.length) return null;
    parts.push(text.slice(start, at - 2));
  }
  return { parts, rest: text.slice(at) };
}
