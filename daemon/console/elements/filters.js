// The filters beside a page of results: the values of tags with their counts, and ranges of numbers.
import { element, labelOf, numberText, wording } from './item_parts.js';
import { areReversed, dayOf, endText, endsOf, nameIn, readEnd, valueIn } from './ranges.js';

/**
 * @typedef {object} Refinements What the visitor has chosen.
 * @property {string[]} tags Such as brand=Acme.
 * @property {string[]} ranges Such as price=10..50.
 */

// A node counts no more values of a facet than the second of these.
const VALUES_FOLDED = 6, VALUES_COUNTED = 100;

// A control with these attributes belongs to no form around the element, so it neither submits one nor is reset.
export const NO_FORM = { form: 'trifecta-no-form' };

export class Filters {
  #host;
  #chosen;
  #onChange;
  #summary = element('summary', {});
  #facets = element('div', { class: 'trifecta-facets' });
  #ranges = element('div', { class: 'trifecta-ranges' });
  #clear = element('button', { type: 'button', class: 'trifecta-link trifecta-clear' });
  /** @type {Set<string>} The facets that show all their values. */
  #unfolded = new Set();
  /** @type {Map<string, HTMLInputElement[]>} The two ends, by the name of the number. */
  #ends = new Map();
  element = element('details', { class: 'trifecta-filters' }, this.#summary, this.#facets, this.#ranges, this.#clear);

  /**
   * @param {Element} host
   * @param {() => Refinements} chosen
   * @param {(change: Partial<Refinements>) => void} onChange
   */
  constructor(host, chosen, onChange) {
    this.#host = host;
    this.#chosen = chosen;
    this.#onChange = onChange;
    this.#clear.addEventListener('click', () => {
      this.#summary.focus();
      for (const name of this.#ends.keys()) this.#showRange(name, '');
      onChange({ tags: [], ranges: [] });
    });
  }

  /**
   * Shows the choices at once. Their counts follow with the response.
   * @param {string[]} numbers The names that have a range.
   */
  choose(numbers) {
    const { tags, ranges } = this.#chosen(), count = tags.length + ranges.length;
    this.#summary.textContent = wording(this.#host, 'filters', 'Filters') + (count ? ` (${count})` : '');
    this.#clear.textContent = wording(this.#host, 'clear', 'Clear filters');
    this.#clear.style.visibility = count ? '' : 'hidden';  // so that nothing moves under the pointer
    if (JSON.stringify(numbers) !== JSON.stringify([...this.#ends.keys()])) {
      this.#ends.clear();
      this.#ranges.replaceChildren(...numbers.map(name => this.#rangeOf(name)));
    }
    numbers.forEach((name, i) => {
      const range = ranges.find(one => nameIn(one) === name) ?? '', group = this.#ranges.children[i];
      // An end that the visitor is typing stays.
      if (range !== group.getAttribute('data-range')) this.#showRange(name, range);
      group.setAttribute('data-range', range);
    });
    for (const box of this.#facets.querySelectorAll('input')) box.checked = tags.includes(box.value);
  }

  /**
   * @param {Map<string, Record<string, number>>} facets
   * @param {object} page
   * @param {Record<string, Record<'min' | 'max', number>>} [page.stats]
   * @param {string[]} [page.dates] The numbers that are seconds since 1970.
   * @param {boolean} isExhaustive Otherwise the counts are lower bounds.
   */
  count(facets, { stats = {}, dates = [] }, isExhaustive) {
    for (const [name, ends] of this.#ends) {
      const isDate = dates.includes(name), span = Object.hasOwn(stats, name) ? [stats[name].min, stats[name].max] : [];
      ends[0].parentElement?.classList.toggle('trifecta-dates', isDate);
      ends.forEach((end, side) => { end.placeholder = !span.length ? '' : isDate ? dayOf(span[side]) : numberText(this.#host, span[side]); });
    }
    const focused = this.#facets.querySelector(':focus')?.getAttribute('value');
    this.#facets.replaceChildren(...[...facets].flatMap(([name, counts]) => {
      const chosen = this.#chosen().tags.filter(tag => nameIn(tag) === name).map(valueIn);
      const values = [...new Set([...Object.keys(counts), ...chosen])]
        .map(value => /** @type {const} */ ([value, Object.hasOwn(counts, value) ? counts[value] : 0])).sort((a, b) => b[1] - a[1]);
      const isUnfolded = this.#unfolded.has(name), shown = values.filter(([value], i) => i < VALUES_FOLDED || isUnfolded || chosen.includes(value));
      const more = element('button', { type: 'button', class: 'trifecta-link', value: name },
        isUnfolded ? wording(this.#host, 'fewer', 'Show fewer') : wording(this.#host, 'more', 'Show more'));
      more.addEventListener('click', () => {
        if (!this.#unfolded.delete(name)) this.#unfolded.add(name);
        this.count(facets, { stats, dates }, isExhaustive);
      });
      const note = isUnfolded && Object.keys(counts).length >= VALUES_COUNTED
        ? [element('p', { class: 'trifecta-note' }, wording(this.#host, 'common', 'These are the most common. Narrow the search to see others.'))] : [];
      return values.length ? [this.#group(name, ...shown.map(([value, count]) => this.#choice(name, value,
        numberText(this.#host, count) + (isExhaustive ? '' : '+'))), ...note, ...values.length > VALUES_FOLDED ? [more] : [])] : [];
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
    const ends = [wording(this.#host, 'from', 'from'), wording(this.#host, 'to', 'to')].map(end => element('input',
      { type: 'text', 'aria-label': `${labelOf(this.#host, name)} ${end}`, autocomplete: 'off', enterkeyhint: 'search', ...NO_FORM }));
    this.#ends.set(name, ends);
    const group = this.#group(name, element('div', {}, ends[0], element('span', {}, '\u2013'), ends[1]), element('p', { class: 'trifecta-note', role: 'status' }));
    group.addEventListener('change', () => this.#takeRange(name, false));
    group.addEventListener('focusout', ({ relatedTarget }) => {
      // Another window takes the focus only for a while.
      if (!ends.some(end => end === relatedTarget || end === Object(end.getRootNode()).activeElement)) this.#takeRange(name, true);
    });
    group.addEventListener('keydown', event => {
      if (event.key !== 'Enter' || event.isComposing || this.#takeRange(name, event.target === ends[1])) return;
      ends[1].focus();
      ends[1].select();
    });
    return group;
  }

  /**
   * Returns false if the ends are reversed, and the other one may still change.
   * @param {string} name
   * @param {boolean} isFinished Reversed ends are swapped.
   */
  #takeRange(name, isFinished) {
    const inputs = this.#ends.get(name) ?? [], isDate = inputs[0].matches('.trifecta-dates *'), { ranges } = this.#chosen();
    /** @param {HTMLInputElement[]} ordered */
    const read = ordered => ordered.map((input, side) => readEnd(this.#host, input.value, side, isDate));
    const typed = read(inputs), isReversed = areReversed(typed.map(String));
    this.#hint(inputs, typed.map(end => end === null),
      isDate ? wording(this.#host, 'date', 'Enter a date, such as 2027-01-31.') : wording(this.#host, 'number', 'Enter one number in each field.'));
    if (typed.includes(null)) return true;
    if (isReversed && !isFinished) return false;
    const range = typed.some(Boolean) ? `${name}=${(isReversed ? read([inputs[1], inputs[0]]) : typed).join('..')}` : '';
    if (isReversed) this.#showRange(name, range);
    if (range !== (ranges.find(one => nameIn(one) === name) ?? '')) this.#onChange({ ranges: [...ranges.filter(one => nameIn(one) !== name), range].filter(Boolean) });
    return true;
  }

  /**
   * @param {string} name
   * @param {string} range
   */
  #showRange(name, range) {
    const inputs = this.#ends.get(name) ?? [];
    inputs.forEach((input, side) => {
      const text = endText(this.#host, endsOf(range)[side] ?? '');
      if (input.value !== text) input.value = text;  // which would end its selection
    });
    this.#hint(inputs, [false, false], '');
  }

  /**
   * @param {HTMLInputElement[]} inputs
   * @param {boolean[]} areInvalid
   * @param {string} text Is shown if one is.
   */
  #hint(inputs, areInvalid, text) {
    inputs.forEach((input, side) => { input.ariaInvalid = areInvalid[side] ? 'true' : null; });
    inputs[0].closest('fieldset')?.lastElementChild?.replaceChildren(...areInvalid.includes(true) ? [text] : []);
  }

  /**
   * @param {string} name
   * @param {string} value
   * @param {string} count
   */
  #choice(name, value, count) {
    const tag = `${name}=${value}`, box = element('input', { type: 'checkbox', value: tag, ...NO_FORM });
    box.checked = this.#chosen().tags.includes(tag);
    box.addEventListener('change', () =>
      this.#onChange({ tags: [...this.#chosen().tags.filter(one => one !== tag), ...box.checked ? [tag] : []] }));
    return element('label', { title: value }, box, element('bdi', {}, value), element('small', {}, count));
  }
}
