// A real browser without a window, driven by W3C WebDriver, so that nothing has to be installed from npm.
// It is Chromium, through Debian's chromedriver, or Firefox if TRIFECTA_BROWSER is firefox.
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { Marionette } from './marionette.mjs';

// `./dev browser` installs the packages of package.json here, and the tests leave their screenshots beside them.
export const output = fileURLToPath(new URL('../../build/browser/', import.meta.url));
export const packages = output + 'node_modules/';

// More than anything here ever takes; a busy machine takes its time.
const PATIENCE_MS = Number(process.env.TRIFECTA_BROWSER_PATIENCE_MS ?? 60_000);

export const isFirefox = process.env.TRIFECTA_BROWSER === 'firefox';
// The options of a test that needs Chromium's DevTools protocol.
export const CHROMIUM_ONLY = { skip: isFirefox && 'it needs the DevTools protocol' };

export const DOWN = '\uE015', UP = '\uE013', LEFT = '\uE012', ENTER = '\uE007', ESCAPE = '\uE00C', TAB = '\uE004';
export const ALT = '\uE00A', CONTROL = '\uE009', BACKSPACE = '\uE003';

// Calls `look` again and again until it returns something, and returns that.
export async function until(what, look) {
  for (const begin = Date.now(); Date.now() - begin < PATIENCE_MS;) {
    const found = await look();
    if (found) return found;
    await new Promise(setImmediate);  // what is waited for may happen in this process
  }
  throw new Error('waited in vain for ' + what);
}

const started = [];
const byMatch = new Map();
// Sends a signal to the program whose line gave this as the first group of its pattern.
export function signal(group, name) { byMatch.get(group).kill(name); }
// Ends all programs that were started, so that node can end, too.
export function stopAll() {
  for (const child of started) child.kill('SIGKILL');
}

// Starts a program; resolves with the match of the first line that has `pattern`.
export function start(command, args, pattern) {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  started.push(child);
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('exit', code => reject(new Error(`${command} ended with ${code}`)));
    for (const stream of [child.stdout, child.stderr]) {
      createInterface(stream).on('line', line => {
        const match = line.match(pattern);
        if (!match) return;
        byMatch.set(match[1], child);
        resolve(match);
      });
    }
  });
}

// Starts a node on a free port, and resolves with its address.
export async function startNode(directory, ...args) {
  const [, address] = await start(process.env.TRIFECTA_BIN + '/trifectad',
    ['--config', '/dev/null', '--data-dir', directory, '--listen', '127.0.0.1:0', ...args],
    /ready on (127\.0\.0\.1:\d+)/);
  return address;
}

export class Browser {
  static async open() {
    if (isFirefox) return Firefox.open();
    const match = await start('chromedriver', ['--port=0'], /successfully on port (\d+)/);
    const browser = new Browser();
    browser.url = `http://127.0.0.1:${match[1]}/session`;
    const { sessionId } = await browser.call('POST', '', {
      capabilities: {
        alwaysMatch: {
          acceptInsecureCerts: true,
          'goog:loggingPrefs': { browser: 'WARNING' },
          'goog:chromeOptions': {
            binary: '/usr/bin/chromium',
            args: ['--headless=new', '--disable-gpu', '--window-size=800,600', '--no-proxy-server',
                   '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost',
                   // It does not start with one as root.
                   ...(process.getuid() === 0 ? ['--no-sandbox'] : [])],
          },
        },
      },
    });
    browser.url += '/' + sessionId;
    return browser;
  }

  async call(method, path, body) {
    const answer = await fetch(this.url + path, { method, body: body && JSON.stringify(body) });
    const { value } = await answer.json();
    if (!answer.ok) throw new Error(value.message);
    return value;
  }

  visit(url) { return this.call('POST', '/url', { url }); }
  // What a function body returns in the page; a promise is waited for.
  run(script, ...args) { return this.call('POST', '/execute/sync', { script, args }); }
  // Waits until an expression has this value in the page.
  async becomes(expression, expected) {
    let last;
    await until(`${expression} to be ${JSON.stringify(expected)}`,
      async () => isDeepStrictEqual(last = await this.run('return ' + expression), expected))
      .catch(error => { throw new Error(`${error.message}; it is ${JSON.stringify(last)}`); });
  }
  // Waits until these are the visible texts of the matching elements, with " | " between lines.
  shows(selector, expected) {
    return this.becomes(`[...document.querySelectorAll(${JSON.stringify(selector)})].filter(one => one.checkVisibility())
      .map(one => one.innerText.trim().replace(/[\\n\\t]+/g, ' | ').replace(/\\s/g, ' '))`, expected);
  }
  async element(selector) {
    const found = await this.call('POST', '/element', { using: 'css selector', value: selector });
    return Object.values(found)[0];
  }
  // Presses the keys of a text, one after the other, as a keyboard does.
  async type(selector, text) {
    await this.call('POST', `/element/${await this.element(selector)}/value`, { text });
  }
  // The keys go to whatever has the focus.
  press(keys) {
    return this.call('POST', '/actions', { actions: [{ type: 'key', id: 'keyboard',
      actions: [...keys].flatMap(value => [{ type: 'keyDown', value }, { type: 'keyUp', value }]) }] });
  }
  tabTo(selector) {
    return until('the focus on ' + selector, async () => {
      await this.press(TAB);
      return this.run('return document.activeElement.matches(arguments[0])', selector);
    });
  }
  async click(selector) {
    await this.call('POST', `/element/${await this.element(selector)}/click`, {});
  }
  // Chooses a file for an input, as its dialog would.
  choose(selector, path) { return this.type(selector, path); }
  // A command of the DevTools protocol.
  command(cmd, params) { return this.call('POST', '/goog/cdp/execute', { cmd, params }); }
  // With null, the visitor declines to tell the place.
  async moveTo(place) {
    await this.command('Emulation.setGeolocationOverride', place ? { ...place, accuracy: 10 } : {});
    await this.command('Browser.setPermission', { permission: { name: 'geolocation' }, setting: place ? 'granted' : 'denied' });
  }
  // From the next page on: a window of that width and a system in that colour scheme.
  async pretend({ width, scheme }) {
    await this.command('Emulation.setDeviceMetricsOverride',
      { width, height: 900, deviceScaleFactor: 1, mobile: false });
    await this.command('Emulation.setEmulatedMedia',
      { features: [{ name: 'prefers-color-scheme', value: scheme }] });
  }
  // What the browser complained about since the last call, its content security policy included.
  // The causes of failed searches, which the elements write there, are left out.
  async complaints() {
    const entries = await this.call('POST', '/se/log', { type: 'browser' });
    return entries.map(entry => entry.message).filter(message => !/trifecta-\w+: search failed: /.test(message));
  }
  // Rules of WCAG 2.2 that a program can check, contrast among them.
  accessibilityFaults() {
    return this.run(`${readFileSync(packages + 'axe-core/axe.min.js', 'utf8')}
      return axe.run(document, { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'] })
        .then(found => found.violations.flatMap(rule =>
          rule.nodes.map(node => rule.id + ': ' + node.html + ' ' + node.failureSummary)))`);
  }
  // `clip` is a part of the page: {x, y, width, height, scale}.
  async screenshot(name, clip) {
    const { data } = await this.command('Page.captureScreenshot', { clip, captureBeyondViewport: Boolean(clip) });
    writeFileSync(`${output}${name}.png`, data, 'base64');
  }
  close() { return this.call('DELETE', ''); }
}

class Firefox extends Browser {
  static async open() {
    const browser = new Firefox();
    browser.marionette = await Marionette.open(start);
    return browser;
  }

  call(method, path, body) { return this.marionette.call(method, path, body); }
  pretend(wanted) { return this.marionette.pretend(wanted); }
  async complaints() { return []; }
  async screenshot(name) { writeFileSync(`${output}firefox ${name}.png`, await this.call('GET', '/screenshot'), 'base64'); }
}
