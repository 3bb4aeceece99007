// Puts things into the page: always as text, never as HTML.

/** @param {string} id */
export const $ = id => /** @type {HTMLElement} */ (document.getElementById(id));
/** @param {string} id */
export const field = id => /** @type {HTMLInputElement | HTMLTextAreaElement} */ ($(id));
/** @param {string} id */
export const checkbox = id => /** @type {HTMLInputElement} */ ($(id));

/** @param {number} value */
export const number = value => value.toLocaleString('en');
/** @type {(count: number, noun: string) => string} */
export const several = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
/** @param {string} text */
export const quoted = text => `\u201c${text}\u201d`;

/** @param {number} bytes */
export function size(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  for (; bytes >= 1024 && unit < units.length - 1; ++unit) bytes /= 1024;
  return bytes.toFixed(unit && bytes < 100 ? 1 : 0) + ' ' + units[unit];
}

/**
 * Leaves text alone that is right already, so that screen readers do not read it again and a selection stays.
 * @param {Element} element
 * @param {string} text
 */
export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * Writes a line of status, which stands out if it is an error.
 * @param {Element} element
 * @param {unknown} outcome A string or an Error.
 */
export function report(element, outcome) {
  element.classList.toggle('problem', outcome instanceof Error);
  write(element, outcome instanceof Error ? outcome.message : String(outcome));
}

/**
 * @param {string} tag
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children
 */
export function make(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/**
 * A button in a row of a list. With aria-disabled it does nothing, but can keep the focus.
 * @param {string} text
 * @param {string} label Tells it from all other buttons of the list.
 * @param {() => void} act
 * @param {Record<string, string>} attributes
 */
export function rowButton(text, label, act, attributes = {}) {
  const button = make('button', { type: 'button', 'aria-label': label, title: label, ...attributes }, text);
  button.addEventListener('click', () => { if (button.ariaDisabled !== 'true') act(); });
  return button;
}

/**
 * Replaces the rows of a list, unless they look the same. The focus stays on the control with the same label.
 * If that is gone, it moves to the row in its place, or else to the section's heading. It never moves to
 * another button, which the next Enter would press unread.
 * @param {HTMLElement} list
 * @param {HTMLElement[]} rows
 */
export function showList(list, rows) {
  const old = [...list.children], focused = document.activeElement;
  for (const row of rows) row.tabIndex = -1;
  if (rows.length === old.length && rows.every((row, i) => row.isEqualNode(old[i]))) return;
  const place = old.findIndex(row => row.contains(focused));
  list.replaceChildren(...rows);
  if (place < 0) return;
  const twin = [...list.querySelectorAll('button'), ...list.querySelectorAll('input')].find(control => control.ariaLabel === focused?.ariaLabel);
  (twin ?? rows[place] ?? rows.at(-1) ?? list.closest('section')?.querySelector('h2, h3'))?.focus({ preventScroll: true });
}

/**
 * @param {string} id Of a form.
 * @param {() => void} act
 */
export function onSubmit(id, act) {
  $(id).addEventListener('submit', event => {
    event.preventDefault();
    act();
  });
}
