// The section of the handout that a failure links to, with its hints unfolded.
/* exported hintLink, styled */

/**
 * Returns the place in the handout, as a link that opens its section if the picture has the text.
 * @param {string} place The handout's path and the section's anchor.
 * @param {string[]} section The heading, and then each paragraph and each item of a list, in Markdown.
 */
function hintLink(place, section) {
  const link = document.createElement(section.length ? 'button' : 'b');
  link.textContent = place;
  if (!section.length) return link;
  link.className = 'link';
  link.title = 'Show this section of the handout';
  const dialog = document.body.appendChild(hintDialog(section));
  link.addEventListener('click', () => dialog.showModal());
  return link;
}

/** @param {string[]} section */
function hintDialog([heading, ...blocks]) {
  const dialog = document.createElement('dialog');
  dialog.className = 'hint';
  dialog.setAttribute('aria-label', heading);
  dialog.appendChild(document.createElement('h2')).textContent = heading;
  for (const block of blocks) {
    const isItem = block.startsWith('- ');
    if (isItem && dialog.lastElementChild?.tagName !== 'UL') dialog.append(document.createElement('ul'));
    const parent = (isItem && dialog.lastElementChild) || dialog;
    parent.appendChild(document.createElement(isItem ? 'li' : 'p')).append(...styled(block.slice(isItem ? 2 : 0)));
  }
  const close = dialog.appendChild(document.createElement('button'));
  close.textContent = 'Close';
  close.addEventListener('click', () => dialog.close());
  // The page's keys would move the selection behind the dialog.
  dialog.addEventListener('keydown', key => key.stopPropagation());
  return dialog;
}

/**
 * Splits a text at Markdown's marks for code, bold and italic text. Everything else stays text.
 * @param {string} text
 */
function styled(text) {
  return text.split(/(`[^`]+`|\*\*[^*]+\*\*|\*[^*\s][^*]*\*)/).map((part, at) => {
    if (at % 2 === 0) return part;
    const [tag, mark] = part.startsWith('`') ? ['code', 1] : part.startsWith('**') ? ['b', 2] : ['i', 1];
    const span = document.createElement(tag);
    span.textContent = part.slice(mark, -mark);
    return span;
  });
}
