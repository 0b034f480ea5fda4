// Helpers that build and update the page. Text from a node only ever becomes a text node, and the
// Content-Security-Policy makes the browser reject any assignment of HTML.

export const byId = (id) => document.getElementById(id);

/** Creates an element. A child is an element or a string. */
export function element(tag, className = '', ...children) {
  const created = document.createElement(tag);
  if (className) {
    created.className = className;
  }
  created.append(...children);
  return created;
}

/** Leaves unchanged text alone, which keeps the user's selection and a screen reader quiet. */
export function setText(target, text) {
  if (target.textContent !== text) {
    target.textContent = text;
  }
}

/** Makes a group of buttons exclusive, and reports the value of the button that is pressed. */
export function onSegment(group, listener) {
  for (const button of group.children) {
    button.addEventListener('click', () => {
      for (const other of group.children) {
        other.setAttribute('aria-pressed', other === button);
      }
      listener(button.value);
    });
  }
}

/** Returns a value of this tab's storage, or null. A browser may forbid the storage. */
export function load(key) {
  try {
    return sessionStorage.getItem(`synod.${key}`);
  } catch {
    return null;
  }
}

/** Stores a value until the tab is closed, or removes it if it is null. */
export function store(key, value) {
  try {
    if (value === null) {
      sessionStorage.removeItem(`synod.${key}`);
    } else {
      sessionStorage.setItem(`synod.${key}`, value);
    }
  } catch {
    // The value then lasts only until the page is reloaded.
  }
}
