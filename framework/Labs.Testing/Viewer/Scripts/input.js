// The keys and the mouse.
/* exported closeWhenLeft, helpElement, listenToKeys, listenToOverview */
/* global element */

/**
 * @typedef {object} Key
 * @property {string} label
 * @property {string} text
 * @property {Record<string, () => void>} actions For each name of a key, what it does.
 *
 * @typedef {object} ZoomableOverview
 * @property {HTMLCanvasElement} canvas
 * @property {boolean} isZoomed
 * @property {(x: number) => number} secondsAt
 * @property {(seconds: number) => void} pan
 * @property {(factor: number, around: number) => void} zoom
 */

// The pixels in each unit of WheelEvent.deltaMode. One notch of a mouse is about 100 pixels, three lines or one page.
const WheelPixels = [1, 33, 100];

/** @param {Key[]} keys */
function helpElement(keys) {
  const help = document.createElement('dialog');
  help.setAttribute('aria-label', 'Keys');
  help.append(
    element('table', {}, element('tbody', {}, ...keys.map(({ label, text }) =>
      element('tr', {}, element('td', {}, element('kbd', {}, label)), element('td', {}, text))))),
    element('p', {}, "Each row begins with the event's number. In the columns, the color and the number show the term or view. A wide line is a leader, a narrow line a follower. A server without a line is down, and one between dotted lines is cut off from most others. A row with a bar at its left edge has led to the selected event."),
    element('p', {}, 'Among your fields, a framed, yellow value has changed in the selected event. A bold value differs from that of the chosen node.'),
    element('button', { click: () => help.close() }, 'Close'));
  return help;
}

/** @param {Key[]} keys */
function listenToKeys(keys) {
  window.addEventListener('keydown', pressed => {
    if (pressed.ctrlKey || pressed.metaKey || pressed.altKey || document.querySelector('dialog[open]')) return;
    if (pressed.target instanceof Element && needsKey(pressed.target, pressed.key)) return;
    const action = keys.find(({ actions }) => Object.hasOwn(actions, pressed.key))?.actions[pressed.key];
    if (!action) return;
    pressed.preventDefault();
    action();
  });
}

/**
 * Whether the element with the focus has its own use for a key.
 * @type {(focused: Element, key: string) => boolean}
 */
function needsKey(focused, key) {
  if (focused.closest('select')) return true;
  if (focused.matches('input:not([type=checkbox])')) return key !== 'Escape';
  if (focused.matches('p')) return key.startsWith('Arrow') && focused.scrollHeight > focused.clientHeight;
  return key === 'Enter' && focused.matches('a, button, summary');
}

/**
 * Closes a menu when a click or the focus goes elsewhere.
 * @param {HTMLDetailsElement} menu
 */
function closeWhenLeft(menu) {
  for (const name of ['click', 'focusin']) {
    window.addEventListener(name, happened => {
      if (!happened.composedPath().includes(menu)) menu.open = false;
    });
  }
}

/**
 * A click goes to a time, dragging or a sideways swipe moves the overview, and the wheel zooms it.
 * @param {ZoomableOverview} overview
 * @param {(seconds: number) => void} goTo
 * @param {() => void} draw
 */
function listenToOverview(overview, goTo, draw) {
  const { canvas } = overview;
  /** @type {{ x: number, isMoved: boolean } | null} */
  let dragged = null;
  canvas.addEventListener('pointerdown', pointer => {
    canvas.setPointerCapture(pointer.pointerId);
    dragged = { x: pointer.offsetX, isMoved: false };
  });
  canvas.addEventListener('pointermove', pointer => {
    if (!dragged || (!dragged.isMoved && Math.abs(pointer.offsetX - dragged.x) < 4)) return;
    overview.pan(overview.secondsAt(dragged.x) - overview.secondsAt(pointer.offsetX));
    dragged = { x: pointer.offsetX, isMoved: true };
    draw();
  });
  canvas.addEventListener('pointerup', pointer => {
    if (dragged && !dragged.isMoved) goTo(overview.secondsAt(pointer.offsetX));
    dragged = null;
  });
  canvas.addEventListener('wheel', wheel => {
    const unit = WheelPixels[wheel.deltaMode];
    const isSideways = Math.abs(wheel.deltaX) > Math.abs(wheel.deltaY);
    // If there is nothing left to zoom out of, the wheel scrolls the page. A pinch comes with ctrlKey, and would shrink the page.
    if (!isSideways && wheel.deltaY > 0 && !overview.isZoomed && !wheel.ctrlKey) return;
    wheel.preventDefault();
    if (isSideways) overview.pan(overview.secondsAt(wheel.deltaX * unit) - overview.secondsAt(0));
    else overview.zoom(1.25 ** (wheel.deltaY * unit / 100), overview.secondsAt(wheel.offsetX));
    draw();
  }, { passive: false });
}
