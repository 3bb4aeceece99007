// The filters beside a page of results: the values of tags with their counts, and ranges of numbers.
import { $, make, number } from './dom.js';

const VALUES_FOLDED = 6;

export class FacetsPanel {
  /** @type {Set<string>} */
  tags = new Set();
  /** @type {Set<string>} The facets that show all their values. */
  #unfolded = new Set();
  /** @type {Map<string, HTMLInputElement[]>} The two ends, by the name of the number. */
  #ends = new Map();
  #onChange;

  /** @param {() => void} onChange */
  constructor(onChange) { this.#onChange = onChange; }

  // As the parameter takes them.
  get ranges() {
    return [...this.#ends].map(([name, ends]) => `${name}=${ends.map(end => end.value.trim()).join('..')}`).filter(range => !range.endsWith('=..'));
  }

  /** @param {string[]} numbers */
  reset(numbers) {
    this.tags.clear();
    this.#unfolded.clear();
    this.#ends = new Map(numbers.map(name => [name, ['from', 'to'].map(end => {
      const input = make('input', { type: 'text', 'aria-label': `${name} ${end}`, autocomplete: 'off' });
      input.addEventListener('change', this.#onChange);
      return /** @type {HTMLInputElement} */ (input);
    })]));
    $('facets').replaceChildren();
    $('number-ranges').replaceChildren(...[...this.#ends].map(([name, [low, high]]) =>
      make('fieldset', {}, make('legend', { dir: 'auto' }, name), make('div', { class: 'line' }, low, 'to', high))));
  }

  /**
   * @param {Record<string, Record<string, number>>} facets
   * @param {Record<string, Record<'min' | 'max', number>>} stats
   * @param {boolean} isExhaustive Otherwise the counts are those of a part of the results.
   */
  show(facets, stats, isExhaustive) {
    for (const [name, [low, high]] of this.#ends) {
      low.placeholder = String(stats[name]?.min ?? '');
      high.placeholder = String(stats[name]?.max ?? '');
    }
    const focused = document.activeElement?.getAttribute('data-key');
    $('facets').replaceChildren(...Object.entries(facets).flatMap(([name, counts]) => {
      const chosen = [...this.tags].filter(tag => tag.startsWith(name + '=')).map(tag => tag.slice(name.length + 1));
      const values = [...new Set([...Object.keys(counts), ...chosen])]
        .map(value => /** @type {const} */ ([value, Object.hasOwn(counts, value) ? counts[value] : 0])).sort((a, b) => b[1] - a[1]);
      const shown = values.filter(([value], i) => i < VALUES_FOLDED || this.#unfolded.has(name) || chosen.includes(value));
      const more = make('button', { type: 'button', class: 'link', 'data-key': name }, this.#unfolded.has(name) ? 'Show fewer' : 'Show more');
      more.addEventListener('click', () => {
        if (!this.#unfolded.delete(name)) this.#unfolded.add(name);
        this.show(facets, stats, isExhaustive);
      });
      return values.length ? [make('fieldset', {}, make('legend', { dir: 'auto' }, name),
        ...shown.map(([value, count]) => this.#choice(name, value, number(count) + (isExhaustive ? '' : '+'))), ...values.length > VALUES_FOLDED ? [more] : [])] : [];
    }));
    [...$('facets').querySelectorAll('input, button')].map(one => /** @type {HTMLElement} */ (one))
      .find(one => one.dataset.key === focused)?.focus({ preventScroll: true });
  }

  /**
   * @param {string} name
   * @param {string} value
   * @param {string} count
   */
  #choice(name, value, count) {
    const tag = `${name}=${value}`, box = make('input', { type: 'checkbox', 'data-key': tag, ...this.tags.has(tag) && { checked: '' } });
    box.addEventListener('change', () => {
      if (!this.tags.delete(tag)) this.tags.add(tag);
      this.#onChange();
    });
    return make('label', {}, box, make('bdi', {}, value), make('small', {}, count));
  }
}
