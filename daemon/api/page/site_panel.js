// Makes a search key, and the HTML of a search box for another site.
import { ask, change, codeOf, failure, pathOf, root } from './api.js';
import { $, field, onSubmit, report, write } from './dom.js';
import { namesIn } from './roles.js';
/** @import { Collection } from './api.js' */

const DETAILS_SHOWN = 3;

/** @param {string} text */
const attributeText = text => text.replace(/[&"<>\u00b7]/g, character => `&#${character.charCodeAt(0)};`);

/**
 * The attributes that show an item's value: a picture, a link, and short texts beside the title.
 * @param {unknown} value
 */
function templatesOf(value) {
  const members = value !== null && typeof value === 'object'
    ? Object.entries(value).filter(([name]) => !/[{}.]/.test(name)).map(([name, part]) => [`{value.${name}}`, part]) : [['{value}', value]];
  /** @param {RegExp} pattern */
  const matching = pattern => members.filter(([, part]) => ['string', 'number'].includes(typeof part) && pattern.test(String(part))).map(([template]) => template);
  return {
    image: matching(/^https?:\/\/.*\.(jpe?g|png|webp|gif|avif|svg)\b/i)[0],
    href: matching(/^https?:\/\/(?!.*\.(jpe?g|png|webp|gif|avif|svg)\b)/i)[0],
    detail: matching(/^(?!https?:\/\/).{0,60}$/i).slice(0, DETAILS_SHOWN).join(' \u00b7 ') || undefined,
  };
}

export class SitePanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'items' };
  /** @type {Record<string, string | undefined> | null} Of the element, once it has a key. */
  #attributes = null;

  constructor() {
    field('site-address').value = location.origin + root.slice(0, -1);
    if (location.protocol === 'http:' && location.port) write($('site-port'), location.port);
    $('site-address').addEventListener('input', () => this.#showHtml());
    $('site-tag').addEventListener('input', () => this.#forgetKey());
    onSubmit('site-form', () => this.#makeKey());
    $('site-copy').addEventListener('click', () => this.#copy());
  }

  /** @param {Collection} collection */
  open(collection) {
    if (collection.name !== this.#collection.name) {
      field('site-tag').value = '';
      this.#forgetKey();
    }
    this.#collection = collection;
    const exact = namesIn(collection.fields ?? {}, 'exact');
    $('site-tag-option').hidden = collection.type !== 'items';
    $('site-tenants').hidden = !exact.length;
    write($('site-exact'), exact.join(', '));
  }

  #forgetKey() {
    this.#attributes = null;
    $('no-secret').hidden = true;
    report($('site-status'), '');
    this.#showHtml();
  }

  async #makeKey() {
    const { name, clicks } = this.#collection, tag = field('site-tag').value.trim();
    const isCurrent = () => name === this.#collection.name && tag === field('site-tag').value.trim();
    this.#forgetKey();
    try {
      const { key } = await change('POST', pathOf(name) + '/keys', tag ? { tags: [tag] } : {});
      const { items = [] } = await ask(`${pathOf(name)}/search?q=&limit=1&log=false&key=${key}`).catch(() => ({}));
      if (!isCurrent()) return;
      this.#attributes = { key, label: 'Search', ...templatesOf(items[0]?.value), clicks: clicks ? '' : undefined };
      this.#showHtml();
      if (tag && !items.length) report($('site-status'), new Error('no item has this tag; write it as column=value, with a column that has the role Filter'));
      $('site-copy').focus();
    } catch (error) {
      if (!isCurrent()) return;
      $('no-secret').hidden = codeOf(error) !== 'no_search_secret';
      report($('site-status'), $('no-secret').hidden ? failure('cannot make a key', error) : new Error('this node cannot make keys yet'));
    }
  }

  #showHtml() {
    const typed = field('site-address').value.trim(), address = /^https?:\/\//i.test(typed) && URL.canParse(typed) ? new URL(typed) : null;
    $('no-https').hidden = address?.protocol !== 'http:';
    $('only-local').hidden = !/^(localhost|127\.[\d.]+|\[::1\])$/.test(address?.hostname ?? '');
    $('site-result').hidden = !address || !this.#attributes;
    if (!address || !this.#attributes) return;
    const node = address.origin + address.pathname.replace(/\/?$/, '/');
    const attributes = Object.entries({ url: node + pathOf(this.#collection.name), ...this.#attributes })
      .flatMap(([name, value]) => value === undefined ? [] : [value ? `${name}="${attributeText(value)}"` : name]);
    // This module stands in a script element, which a literal end tag would close.
    // eslint-disable-next-line no-useless-escape
    field('site-html').value = `<script src="${attributeText(node)}trifecta-search.js"><\/script>\n` +
      `<trifecta-search\n  ${attributes.join('\n  ')}></trifecta-search>\n`;
  }

  // A page without HTTPS has no navigator.clipboard.
  async #copy() {
    field('site-html').select();
    const isCopied = await navigator.clipboard?.writeText(field('site-html').value).then(() => true, () => false) || document.execCommand('copy');
    report($('site-status'), isCopied ? 'Copied. Paste it into your page.' : 'The HTML is selected. Copy it with your keyboard.');
  }
}
