// Keeps a popup whole inside a container that would clip it, such as a dialog or a scrolling panel.

const POPUP_MARGIN_PX = 8;

/** @param {Element} host */
function isClipped(host) {
  /** @type {(one: Element) => Element | null} */
  const parentOf = one => one.assignedSlot ?? one.parentElement ?? Object(one.getRootNode()).host ?? null;
  for (let one = parentOf(host); one && one !== document.body && one !== document.documentElement; one = parentOf(one)) {
    const { overflow, contain } = getComputedStyle(one);
    if (overflow !== 'visible' || /paint|content|strict/.test(contain)) return true;
  }
  return false;
}

/**
 * Shows or hides the popup. If it would be clipped, it enters the top layer, where it follows its host.
 * @param {HTMLElement} popup
 * @param {Element} host
 * @param {boolean} isShown
 */
export function togglePopup(popup, host, isShown) {
  popup.hidden = !isShown;
  if (!isShown || host.hasAttribute('expanded')) {
    popup.removeAttribute('popover');
    return popup.removeAttribute('style');
  }
  if (popup.popover || !popup.showPopover || !host.isConnected || !isClipped(host)) return;
  popup.popover = 'manual';
  popup.showPopover();
  const follow = () => {
    if (!popup.popover) return;
    const { left, width, top, bottom } = host.getBoundingClientRect(), { clientHeight } = document.documentElement;
    const below = clientHeight - bottom, opensUp = below < top && below < popup.children[0].scrollHeight;
    Object.assign(popup.style, { left: `${left}px`, width: `${width}px`,
      top: opensUp ? 'auto' : `${bottom}px`, bottom: opensUp ? `${clientHeight - top}px` : 'auto',
      maxHeight: `${(opensUp ? top : below) - POPUP_MARGIN_PX}px` });
    requestAnimationFrame(follow);
  };
  follow();
}
