// Debian has no geckodriver, so this passes the WebDriver commands of browser.mjs to Firefox's own protocol.
// A message is its length, a colon, and JSON: [0, id, command, parameters], or [1, id, error, result].
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';

const COMMANDS = { url: 'Navigate', back: 'Back', refresh: 'Refresh', sync: 'ExecuteScript', element: 'FindElement', value: 'ElementSendKeys',
  click: 'ElementClick', computedlabel: 'GetComputedLabel', actions: 'PerformActions', screenshot: 'TakeScreenshot', '': 'DeleteSession' };
// No name of a host leads beyond this machine, and Back loads a page again.
const PREFERENCES = { 'marionette.port': 0, 'network.proxy.type': 0, 'network.dns.forceResolve': '127.0.0.1', 'browser.sessionhistory.max_total_viewers': 0 };

export class Marionette {
  #socket;
  #replies = new Map();
  #lastId = 0;

  // `start` is that of browser.mjs.
  static async open(start) {
    const profile = mkdtempSync(tmpdir() + '/trifecta-firefox-');
    process.on('exit', () => rmSync(profile, { recursive: true, force: true, maxRetries: 5 }));
    writeFileSync(profile + '/user.js', Object.entries(PREFERENCES).map(pair => `user_pref(${JSON.stringify(pair).slice(1, -1)});\n`).join(''));
    const [, port] = await start('firefox-esr', ['--headless', '--marionette', '--remote-allow-system-access', '--no-remote', '--profile', profile], /Listening on port (\d+)/);
    const marionette = new Marionette(connect(port, '127.0.0.1').unref());
    await marionette.#send('WebDriver:NewSession', { acceptInsecureCerts: true });
    return marionette;
  }

  constructor(socket) {
    let received = Buffer.alloc(0);
    this.#socket = socket.on('error', () => {}).on('data', bytes => {
      received = Buffer.concat([received, bytes]);
      for (let begin, end; (begin = received.indexOf(':') + 1) && (end = begin + parseInt(received.subarray(0, begin))) <= received.length;) {
        const message = JSON.parse(received.subarray(begin, end));
        received = received.subarray(end);
        this.#replies.get(message[1])?.(message[2], message[3]);
      }
    });
  }

  #send(command, parameters) {
    const text = JSON.stringify([0, ++this.#lastId, command, parameters]);
    this.#socket.write(`${Buffer.byteLength(text)}:${text}`);
    return new Promise((resolve, reject) => this.#replies.set(this.#lastId,
      (error, result) => error ? reject(new Error(error.message)) : resolve(result?.value)));
  }

  call(_, path, body) {
    const parts = path.split('/');
    return this.#send('WebDriver:' + COMMANDS[parts.at(-1)], { ...body, ...parts.length === 4 && { id: parts[2] } });
  }

  // A window cannot be as narrow as a phone, but the page inside it can.
  async pretend({ width, scheme }) {
    await this.#send('Marionette:SetContext', { value: 'chrome' });
    await this.call('POST', '/execute/sync', { args: [width, scheme], script: `gBrowser.selectedBrowser.style.maxWidth = arguments[0] + 'px';
      Services.prefs.setIntPref('layout.css.prefers-color-scheme.content-override', arguments[1] === 'dark' ? 0 : 1)` });
    await this.#send('Marionette:SetContext', { value: 'content' });
  }
}
