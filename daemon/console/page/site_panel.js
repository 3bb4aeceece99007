// Makes a search key, and shows a search box for another site beside its HTML and that of a page of results.
import { ask, change, codeOf, credentials, failure, pathOf, root } from './api.js';
import { $, field, make, onSubmit, report, write } from './dom.js';
import { namesIn } from './fields.js';
import { controlsOf, dress, templatesOf } from './look.js';
/** @import { Collection } from './api.js' */
/** @import { Look } from './look.js' */
/** @import { Item, TrifectaSearchElement } from '../elements/trifecta-search.d.ts' */

/** @param {string} text */
const attributeText = text => text.replace(/[&"<>\u00b7]/g, character => `&#${character.charCodeAt(0)};`);

/**
 * @param {string} tag
 * @param {Record<string, string | undefined>} attributes
 */
const startTag = (tag, attributes) => `<${tag}${Object.entries(attributes).map(([name, value]) =>
  value === undefined ? '' : value ? `\n  ${name}="${attributeText(value)}"` : `\n  ${name}`).join('')}>`;

export class SitePanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'items' };
  /** @type {Look} */
  #look = { details: [] };
  /** @type {Record<string, string>} */
  #controls = {};
  #key = '';

  constructor() {
    field('site-address').value = location.origin + root.slice(0, -1);
    if (location.protocol === 'http:' && location.port) write($('site-port'), location.port);
    for (const id of ['site-address', 'site-href', 'site-page', 'site-name']) $(id).addEventListener('input', () => this.#showHtml());
    $('site-tag').addEventListener('input', () => this.#forgetKey());
    onSubmit('site-form', () => this.#makeKey());
    $('site-copy').addEventListener('click', () => this.#copy('site-html'));
    $('site-results-copy').addEventListener('click', () => this.#copy('site-results-html'));
  }

  /**
   * @param {Collection} collection
   * @param {Item[]} sample Its first items.
   * @param {Look} look
   */
  open(collection, sample, look) {
    // An address that the owner has typed stays.
    if (collection.name !== this.#collection.name || field('site-href').value === (templatesOf(this.#look).href ?? ''))
      field('site-href').value = templatesOf(look).href ?? '';
    if (collection.name !== this.#collection.name) {
      field('site-tag').value = field('site-page').value = field('site-name').value = '';
      this.#key = '';
    }
    this.#collection = collection;
    this.#look = look;
    this.#controls = controlsOf(collection, sample);
    const exact = namesIn(collection.fields ?? {}, 'exact');
    $('site-tag-option').hidden = $('site-page-option').hidden = $('site-results').hidden = collection.type !== 'items';
    $('site-tenants').hidden = !exact.length;
    write($('site-exact'), exact.join(', '));
    if (this.#key) this.#show();
    // A key for all tenants needs a decision.
    else if (exact.length) this.#forgetKey();
    else this.#makeKey();
  }

  #forgetKey() {
    this.#key = '';
    $('no-secret').hidden = true;
    report($('site-status'), '');
    this.#show();
  }

  async #makeKey() {
    const { name } = this.#collection, tag = field('site-tag').value.trim();
    const isCurrent = () => name === this.#collection.name && tag === field('site-tag').value.trim();
    this.#forgetKey();
    try {
      const { key } = await change('POST', pathOf(name) + '/keys', tag ? { tags: [tag] } : {});
      const { items = [] } = tag ? await ask(`${pathOf(name)}/search?q=&limit=1&log=false&key=${key}`).catch(() => ({})) : {};
      if (!isCurrent()) return;
      const wasAsked = $('site-form').contains(document.activeElement);
      this.#key = key;
      this.#show();
      if (tag && !items.length) report($('site-status'), new Error('no item has this tag; write it as column=value, with a column that has the role tags'));
      if (wasAsked) $('site-copy').focus();
    } catch (error) {
      if (!isCurrent()) return;
      $('no-secret').hidden = codeOf(error) !== 'no_search_secret';
      report($('site-status'), $('no-secret').hidden ? failure('cannot make a key', error) : new Error('this node cannot make keys yet'));
    }
  }

  // Until there is a key, the box searches with the console's token. It counts no clicks, and logs no queries.
  #show() {
    const box = /** @type {TrifectaSearchElement} */ (make('trifecta-search', { url: root + pathOf(this.#collection.name), label: 'Search',
      expanded: '', 'min-length': '0', limit: '5', 'no-log': '', ...this.#key && { key: this.#key } }));
    box.headers = this.#key ? {} : credentials();
    dress(box, this.#look);
    $('site-box').replaceChildren(box);
    $('site-key').hidden = Boolean(this.#key);
    this.#showHtml();
  }

  #showHtml() {
    const typed = field('site-address').value.trim(), address = /^https?:\/\//i.test(typed) && URL.canParse(typed) ? new URL(typed) : null;
    $('no-https').hidden = address?.protocol !== 'http:';
    $('only-local').hidden = !/^(localhost|127\.[\d.]+|\[::1\])$/.test(address?.hostname ?? '');
    $('site-result').hidden = !address || !this.#key;
    const href = field('site-href').value.trim(), page = field('site-page').value.trim(), name = field('site-name').value.trim();
    $('site-nowhere').hidden = Boolean(href || page || name);
    $('site-stored').hidden = !name;
    if (!address || !this.#key) return;
    const node = address.origin + address.pathname.replace(/\/?$/, '/');
    const attributes = { url: node + pathOf(this.#collection.name), key: this.#key, label: 'Search',
      ...templatesOf(this.#look), href: href || undefined, clicks: this.#collection.clicks ? '' : undefined };
    // This module stands in a script element, which a literal end tag would close.
    // eslint-disable-next-line no-useless-escape
    const script = `<script src="${attributeText(node)}trifecta-search.js"><\/script>\n`;
    field('site-html').value = script + (name
      ? `${startTag('trifecta-search', { ...attributes, href: undefined, name })}\n  <input type="hidden" name="${attributeText(name)}" value="">\n</trifecta-search>\n`
      : page
      ? `<form action="${attributeText(page)}" role="search">\n${startTag('trifecta-search', { ...attributes, label: undefined, submit: '' })}\n` +
        '  <input name="q" aria-label="Search" placeholder="Search">\n</trifecta-search>\n</form>\n'
      : startTag('trifecta-search', attributes) + '</trifecta-search>\n');
    field('site-results-html').value = script + startTag('trifecta-results', { ...attributes, ...this.#controls }) + '</trifecta-results>\n';
  }

  /** @param {string} id Of the HTML. A page without HTTPS has no navigator.clipboard. */
  async #copy(id) {
    field(id).select();
    const isCopied = await navigator.clipboard?.writeText(field(id).value).then(() => true, () => false) || document.execCommand('copy');
    report($('site-status'), isCopied ? 'Copied. Paste it into your page.' : 'The HTML is selected. Copy it with your keyboard.');
  }
}
