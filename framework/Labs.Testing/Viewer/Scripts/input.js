// The keys and the mouse.
/* exported helpElement, listenToKeys, listenToOverview */
/* global element */

/**
 * @typedef {object} Key
 * @property {string} label
 * @property {string} text
 * @property {Record<string, () => void>} actions For each name of a key, what it does.
 *
 * @typedef {object} ZoomableOverview
 * @property {HTMLCanvasElement} canvas
 * @property {(x: number) => number} secondsAt
 * @property {(seconds: number) => void} pan
 * @property {(factor: number, around: number) => void} zoom
 */

/** @param {Key[]} keys */
function helpElement(keys) {
  const help = document.createElement('dialog');
  help.setAttribute('aria-label', 'Keys');
  help.append(
    element('table', {}, element('tbody', {}, ...keys.map(({ label, text }) =>
      element('tr', {}, element('td', {}, element('kbd', {}, label)), element('td', {}, text))))),
    element('p', {}, "Each row begins with the event's number. In the columns, the color and the number show the term or view. A wide line is a leader, a narrow line a follower. A server without a line is down, and one with a tinted column is cut off from most others."),
    element('p', {}, 'Among your fields, a yellow value has changed in the selected event. A bold value differs from that of the chosen node.'),
    element('button', { click: () => help.close() }, 'Close'));
  return help;
}

/** @param {Key[]} keys */
function listenToKeys(keys) {
  window.addEventListener('keydown', pressed => {
    if (pressed.ctrlKey || pressed.metaKey || pressed.altKey || document.querySelector('dialog[open]')) return;
    const owner = pressed.key === 'Enter' ? 'input, select, button, summary' : 'input, select';
    if (pressed.key !== 'Escape' && pressed.target instanceof Element && pressed.target.closest(owner)) return;
    const action = keys.find(({ actions }) => Object.hasOwn(actions, pressed.key))?.actions[pressed.key];
    if (!action) return;
    pressed.preventDefault();
    action();
  });
}

/**
 * A click goes to a time, dragging moves the overview, and the wheel zooms it.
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
    wheel.preventDefault();
    overview.zoom(wheel.deltaY > 0 ? 1.25 : 0.8, overview.secondsAt(wheel.offsetX));
    draw();
  }, { passive: false });
}
