// The buttons Previous and Next of a list whose pages begin after a cursor.
import { make } from './dom.js';

export class Pager {
  #cursors = [''];  // of each page up to the one that is shown
  /** @type {string | null} */
  #next = null;
  #element;

  /**
   * @param {HTMLElement} element Gets the buttons.
   * @param {() => void} turn Reads the page that begins `after`.
   */
  constructor(element, turn) {
    this.#element = element;
    for (const text of ['Previous', 'Next']) {
      const button = element.appendChild(make('button', { type: 'button', class: text.toLowerCase() }, text));
      button.addEventListener('click', () => {
        if (text === 'Next' ? !this.#next : !this.pagesBefore) return;
        if (text === 'Next') this.#cursors.push(this.#next ?? '');
        else this.#cursors.pop();
        this.#next = null;
        turn();
      });
    }
  }

  get after() { return this.#cursors[this.pagesBefore]; }
  get pagesBefore() { return this.#cursors.length - 1; }

  reset() {
    this.#cursors.length = 1;
    this.#next = null;
  }

  /** @param {string | null} next The cursor after the page that is shown now. */
  show(next) {
    this.#next = next;
    this.#element.children[0].ariaDisabled = String(!this.pagesBefore);
    this.#element.children[1].ariaDisabled = String(!next);
    this.#element.hidden = !this.pagesBefore && !next;
  }
}
