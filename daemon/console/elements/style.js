// The style of both elements. Neither has a shadow root, so that the page's labels, forms and style sheets reach them.

// :where() keeps the specificity low enough for a page to override any rule.
const STYLE = `
  :where(trifecta-search) { display: block; position: relative; min-width: 0; }
  :where(trifecta-search[hidden]) { display: none; }
  :where(trifecta-search > label) { display: block; margin-block-end: .3em; }
  :where(trifecta-search > :is(input, textarea)) { box-sizing: border-box; width: 100%;
    padding: .5em .65em; font: inherit; }
  trifecta-search :where(.trifecta-popup) { position: absolute; z-index: 1000; inset-inline: 0;
    top: calc(100% + .25em); padding: .3em; text-align: start; border-radius: .45em;
    border: 1px solid var(--trifecta-border, GrayText); box-shadow: 0 .5em 1.5em #0004;
    background: var(--trifecta-background, Canvas); color: var(--trifecta-color, CanvasText); }
  trifecta-search :where(.trifecta-popup[popover]) { position: fixed; inset: auto; box-sizing: border-box; margin: .25em 0; }
  trifecta-search :where(.trifecta-popup[popover]:not([hidden])) { display: flex; flex-direction: column; }
  trifecta-search:where([expanded]) :where(.trifecta-popup) { position: static; margin-block-start: .25em; box-shadow: none; }
  trifecta-search :where([role=listbox]) { max-height: min(60vh, 28em); overflow-y: auto; }
  trifecta-search :where([role=option]) { display: flex; flex-wrap: wrap; align-items: baseline;
    justify-content: space-between; gap: 0 1em; padding: .4em .5em; border-radius: .3em; cursor: pointer;
    overflow-wrap: anywhere; white-space: pre-wrap; }
  trifecta-search :where([role=option]:hover) { background: #8883; }
  trifecta-search :where([role=option][aria-selected=true]) { forced-color-adjust: none;
    background: var(--trifecta-accent, #0b5fb3); color: var(--trifecta-on-accent, white); }
  @media (forced-colors) { trifecta-search :where([role=option][aria-selected=true]) { background: SelectedItem; color: SelectedItemText; } }
  trifecta-search :where(mark) { padding: 0; background: none; color: inherit; font-weight: bold; }
  trifecta-search :where([role=option]:has(> .trifecta-image)) { position: relative; align-content: center;
    box-sizing: content-box; min-height: var(--trifecta-image-size, 2.5em);
    padding-inline-start: calc(var(--trifecta-image-size, 2.5em) + 1.25em); }
  trifecta-search :where(.trifecta-image) { position: absolute; inset-block: 0; inset-inline-start: .5em;
    width: var(--trifecta-image-size, 2.5em); height: var(--trifecta-image-size, 2.5em); margin-block: auto;
    object-fit: cover; border-radius: .3em; }
  trifecta-search :where(.trifecta-image:not([src])) { visibility: hidden; }
  trifecta-search :where(.trifecta-image + .trifecta-text) { flex: 1 1 50%; }
  trifecta-search :where(.trifecta-excerpt, .trifecta-missing) { flex-basis: 100%; }
  trifecta-search :where(.trifecta-detail, .trifecta-excerpt, .trifecta-missing, .trifecta-message) {
    font-size: .875em; }
  trifecta-search :where(.trifecta-alias, .trifecta-detail, .trifecta-excerpt,
    .trifecta-missing):where(:not([aria-selected=true] *)) { opacity: .75; }
  :is(trifecta-search, trifecta-results) :where(.trifecta-text, .trifecta-excerpt, .trifecta-detail:not(:has(*))) {
    display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden; }
  :is(trifecta-search, trifecta-results) :where(.trifecta-note) { margin: 0; font-size: .875em; }
  :is(trifecta-search, trifecta-results) :where(.trifecta-note:not(:empty)) { margin-block: .3em; }
  trifecta-search :where(.trifecta-pinned) { margin-inline-end: auto; font-size: .875em; }
  trifecta-search :where(.trifecta-message) { padding: .45em .6em; overflow-wrap: anywhere; }
  trifecta-search :where(.trifecta-status) { position: absolute; width: 1px; height: 1px; overflow: hidden;
    clip-path: inset(50%); white-space: nowrap; }

  :where(trifecta-results) { display: block; min-width: 0; width: -moz-available; width: -webkit-fill-available; width: stretch; }
  :where(trifecta-results[hidden]), trifecta-results :where([hidden]) { display: none !important; }
  trifecta-results :where(.trifecta-label) { display: grid; gap: .3em; margin-block: 1em; }
  trifecta-results :where(input:not([type=checkbox]), select, .trifecta-pages button) { box-sizing: border-box; min-width: 0;
    padding: .45em .65em; font: inherit; color: var(--trifecta-color, inherit); background: var(--trifecta-background, none);
    border: 1px solid var(--trifecta-border, GrayText); border-radius: .45em; }
  trifecta-results :where(option) { color: var(--trifecta-color, CanvasText); background: var(--trifecta-background, Canvas); }
  trifecta-results :where(input)::placeholder { color: inherit; opacity: .7; }
  trifecta-results :where(input[aria-invalid]) { border: 2px dashed; }
  trifecta-results :where(.trifecta-layout) { display: grid; grid-template-columns: minmax(0, 1fr); align-items: start; gap: .25em 1.75em; }
  trifecta-results :where(.trifecta-layout:has(> .trifecta-beside:not([hidden]))) { grid-template-columns: 12em minmax(0, 1fr); }
  trifecta-results :where(summary) { padding-block: .5em; font-weight: 600; cursor: pointer; }
  trifecta-results :where(fieldset) { min-width: 0; margin: .5em 0 1em; padding: 0; border: 0; font-size: .9em; }
  trifecta-results :where(legend) { padding: 0 0 .25em; font-weight: 600; overflow-wrap: anywhere; }
  trifecta-results :where(fieldset > label, fieldset > div) { display: flex; align-items: center; gap: .4em; min-height: 1.8em; }
  trifecta-results :where(fieldset > label) { cursor: pointer; }
  trifecta-results :where([type=checkbox]) { flex: none; margin: 0; accent-color: var(--trifecta-accent, auto); }
  trifecta-results :where(fieldset > div > input) { width: 100%; }
  trifecta-results :where(.trifecta-beside .trifecta-dates) { flex-direction: column; gap: 0; }
  trifecta-results :where(fieldset bdi, .trifecta-tags > *) { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
  trifecta-results :where(fieldset small) { margin-inline-start: auto; opacity: .75; font-variant-numeric: tabular-nums; }
  trifecta-results :where(.trifecta-link) { min-height: 1.8em; padding: 0; font: inherit; color: var(--trifecta-accent, currentColor);
    background: none; border: 0; text-decoration: underline; cursor: pointer; }
  trifecta-results :where(.trifecta-heading) { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between;
    gap: .25em 1em; min-height: 2.25em; }
  trifecta-results :where(.trifecta-total) { margin: 0; font-weight: 600; outline: 0; overflow-wrap: anywhere; scroll-margin: 6em; }
  trifecta-results :where(.trifecta-sort) { display: flex; align-items: center; gap: .5em; min-width: 0; font-size: .9em; white-space: nowrap; }
  trifecta-results :where(.trifecta-cards) { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(15em, 100%), 1fr));
    gap: .75em; margin: .75em 0; padding: 0; list-style: none; }
  trifecta-results :where(.trifecta-cards[aria-busy=true]) { opacity: .5; transition: opacity .2s .4s; }
  trifecta-results :where(.trifecta-narrow) { text-align: center; }
  trifecta-results :where(.trifecta-pictured) { grid-template-columns: repeat(auto-fill, minmax(min(10.5em, 45%), 1fr)); }
  trifecta-results :where(.trifecta-card) { position: relative; display: flex; flex-direction: column; gap: .3em; padding: .7em;
    line-height: 1.3; overflow-wrap: anywhere; border: 1px solid #8885; border-radius: .6em;
    background: var(--trifecta-background, none); color: var(--trifecta-color, inherit); }
  trifecta-results :where(.trifecta-card:has(> a:hover, > button:hover)) { border-color: var(--trifecta-accent, LinkText); }
  trifecta-results :where(.trifecta-card > :is(a, button)) { padding: 0; font: inherit; color: inherit; text-align: start;
    text-decoration: none; background: none; border: 0; cursor: pointer; }
  trifecta-results :where(.trifecta-card > :is(a, button))::after { content: ''; position: absolute; inset: 0; }
  trifecta-results :where(.trifecta-text, .trifecta-excerpt) { -webkit-line-clamp: 3; }
  trifecta-results :where(.trifecta-picture) { position: relative; aspect-ratio: 1; margin-block-end: .2em; background: #8882; border-radius: .35em; }
  trifecta-results :where(.trifecta-image) { position: absolute; width: 100%; height: 100%; object-fit: scale-down; border-radius: inherit; }
  trifecta-results :where(.trifecta-image:not([src])) { visibility: hidden; }
  trifecta-results :where(mark) { padding: 0; background: none; color: inherit; font-weight: bold; }
  trifecta-results :where(.trifecta-detail) { font-weight: 600; }
  trifecta-results :where(.trifecta-alias, .trifecta-excerpt, .trifecta-missing, .trifecta-pinned) { font-size: .85em; opacity: .75; }
  trifecta-results :where(.trifecta-tags) { display: flex; flex-wrap: wrap; gap: .3em; margin-block-start: auto; padding-block-start: .3em; font-size: .75em; }
  trifecta-results :where(.trifecta-tags > *) { padding: .1em .6em; border: 1px solid #8886; border-radius: 1em; }
  trifecta-results :where(.trifecta-pages) { display: flex; align-items: center; justify-content: center; gap: 1em; }
  trifecta-results :where(.trifecta-pages button) { cursor: pointer; }
  trifecta-results :where([aria-disabled=true]) { opacity: .5; cursor: default; }`;

// A Content-Security-Policy that forbids inline styles still allows a constructed style sheet.
const sheet = new CSSStyleSheet();
sheet.replaceSync(STYLE);

/** @param {Element} box */
export function adoptStyle(box) {
  const root = /** @type {Document | ShadowRoot} */ (box.getRootNode());
  if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [sheet, ...root.adoptedStyleSheets];
}
