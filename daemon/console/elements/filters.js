// The filters beside a page of results: the values of tags with their counts, and ranges of numbers.
import { element, labelOf, numberText, wording } from './item_parts.js';

/**
 * @typedef {object} Refinements What the visitor has chosen.
 * @property {string[]} tags Such as brand=Acme.
 * @property {string[]} ranges Such as price=10..50.
 */

const VALUES_FOLDED = 6;

/** @type {(entry: string) => string} Of NAME=VALUE. */
export const nameIn = entry => entry.slice(0, Math.max(entry.indexOf('='), 0));
/** @type {(entry: string) => string} */
const valueIn = entry => entry.slice(entry.indexOf('=') + 1);

/**
 * A number as the node reads it: 1,000 and 1.299,00 lose their separators of thousands, and 17,5 has a decimal comma.
 * @param {string} typed
 */
const plainNumber = typed => /,\d\d?$/.test(typed) ? typed.replace(/[.\s]/g, '').replace(',', '.') : typed.replace(/[,\s](?=\d{3}\b)/g, '');

export class Filters {
  #host;
  #onChange;
  #summary = element('summary', {});
  #facets = element('div', { class: 'trifecta-facets' });
  #ranges = element('div', { class: 'trifecta-ranges' });
  #clear = element('button', { type: 'button', class: 'trifecta-link trifecta-clear' });
  /** @type {Refinements} */
  #chosen = { tags: [], ranges: [] };
  /** @type {Set<string>} The facets that show all their values. */
  #unfolded = new Set();
  /** @type {Map<string, HTMLInputElement[]>} The two ends, by the name of the number. */
  #ends = new Map();
  element = element('details', { class: 'trifecta-filters' }, this.#summary, this.#facets, this.#ranges, this.#clear);

  /**
   * @param {Element} host
   * @param {(chosen: Refinements) => void} onChange
   */
  constructor(host, onChange) {
    this.#host = host;
    this.#onChange = onChange;
    this.#clear.addEventListener('click', () => {
      this.#summary.focus();
      onChange({ tags: [], ranges: [] });
    });
  }

  /**
   * Shows the choices at once. Their counts follow with the response.
   * @param {Refinements} chosen
   * @param {string[]} numbers The names that have a range.
   */
  choose({ tags, ranges }, numbers) {
    const count = tags.length + ranges.length;
    this.#chosen = { tags, ranges };
    this.#summary.textContent = wording(this.#host, 'filters', 'Filters') + (count ? ` (${count})` : '');
    this.#clear.textContent = wording(this.#host, 'clear', 'Clear filters');
    this.#clear.hidden = !count;
    if (JSON.stringify(numbers) !== JSON.stringify([...this.#ends.keys()])) {
      this.#ends.clear();
      this.#ranges.replaceChildren(...numbers.map(name => this.#rangeOf(name)));
    }
    [...this.#ends].forEach(([name, ends], i) => {
      const range = valueIn(ranges.find(one => nameIn(one) === name) ?? ''), group = this.#ranges.children[i];
      // An end that the visitor is typing stays.
      if (range !== group.getAttribute('data-range')) ends.forEach((end, side) => { end.value = range.split('..')[side] ?? ''; });
      group.setAttribute('data-range', range);
    });
    for (const box of this.#facets.querySelectorAll('input')) box.checked = tags.includes(box.value);
  }

  /**
   * @param {Map<string, Record<string, number>>} facets
   * @param {Record<string, Record<'min' | 'max', number>>} stats
   * @param {boolean} isExhaustive Otherwise the counts are lower bounds.
   */
  count(facets, stats, isExhaustive) {
    for (const [name, [low, high]] of this.#ends) {
      low.placeholder = String(stats[name]?.min ?? '');
      high.placeholder = String(stats[name]?.max ?? '');
    }
    const focused = this.#facets.querySelector(':focus')?.getAttribute('value');
    this.#facets.replaceChildren(...[...facets].flatMap(([name, counts]) => {
      const chosen = this.#chosen.tags.filter(tag => nameIn(tag) === name).map(valueIn);
      const values = [...new Set([...Object.keys(counts), ...chosen])]
        .map(value => /** @type {const} */ ([value, Object.hasOwn(counts, value) ? counts[value] : 0])).sort((a, b) => b[1] - a[1]);
      const isUnfolded = this.#unfolded.has(name), shown = values.filter(([value], i) => i < VALUES_FOLDED || isUnfolded || chosen.includes(value));
      const more = element('button', { type: 'button', class: 'trifecta-link', value: name },
        isUnfolded ? wording(this.#host, 'fewer', 'Show fewer') : wording(this.#host, 'more', 'Show more'));
      more.addEventListener('click', () => {
        if (!this.#unfolded.delete(name)) this.#unfolded.add(name);
        this.count(facets, stats, isExhaustive);
      });
      return values.length ? [this.#group(name, ...shown.map(([value, count]) => this.#choice(name, value,
        numberText(this.#host, count) + (isExhaustive ? '' : '+'))), ...values.length > VALUES_FOLDED ? [more] : [])] : [];
    }));
    [...this.#facets.querySelectorAll('input'), ...this.#facets.querySelectorAll('button')]
      .find(one => one.value === focused)?.focus({ preventScroll: true });
    this.element.hidden = !this.element.querySelector('fieldset');
  }

  /**
   * @param {string} name
   * @param {Node[]} controls
   */
  #group(name, ...controls) {
    return element('fieldset', {}, element('legend', { dir: 'auto' }, labelOf(this.#host, name)), ...controls);
  }

  /** @param {string} name */
  #rangeOf(name) {
    const ends = [wording(this.#host, 'from', 'from'), wording(this.#host, 'to', 'to')].map(end =>
      element('input', { type: 'text', 'aria-label': `${labelOf(this.#host, name)} ${end}`, autocomplete: 'off', enterkeyhint: 'search' }));
    this.#ends.set(name, ends);
    const group = this.#group(name, element('div', {}, ends[0], '\u2013', ends[1]));
    group.addEventListener('change', () => {
      const [low, high] = ends.map(end => plainNumber(end.value.trim())), range = (high && Number(low) > Number(high) ? [high, low] : [low, high]).join('..');
      this.#onChange({ ...this.#chosen, ranges: [...this.#chosen.ranges.filter(one => nameIn(one) !== name), ...range === '..' ? [] : [`${name}=${range}`]] });
    });
    return group;
  }

  /**
   * @param {string} name
   * @param {string} value
   * @param {string} count
   */
  #choice(name, value, count) {
    const tag = `${name}=${value}`, box = element('input', { type: 'checkbox', value: tag });
    box.checked = this.#chosen.tags.includes(tag);
    box.addEventListener('change', () =>
      this.#onChange({ ...this.#chosen, tags: [...this.#chosen.tags.filter(one => one !== tag), ...box.checked ? [tag] : []] }));
    return element('label', { title: value }, box, element('bdi', {}, value), element('small', {}, count));
  }
}
