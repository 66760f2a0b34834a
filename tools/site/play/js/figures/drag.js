// Sets a figure's slider by a drag in the picture; see `handle` in figure_parts.js.

/** The value of the control's visible handle that is horizontally nearest to `x`. */
function nearest(picture, control, x) {
  const handles = [...picture.querySelectorAll(`.f-handle[data-control="${control}"]`)]
    .map((handle) => ({ value: Number(handle.dataset.value), box: handle.getBoundingClientRect() }))
    .filter(({ box }) => box.width > 0);
  const distance = ({ box }) => Math.max(box.left - x, x - box.right);
  return handles.reduce((best, next) => (distance(next) < distance(best) ? next : best)).value;
}

/** Calls `moved(control, value)` during a drag that starts on a handle, and after a tap on one. */
export function followDrags(picture, moved) {
  let control;
  const follow = ({ clientX }) => control && moved(control, nearest(picture, control, clientX));
  picture.addEventListener("pointerdown", ({ target, pointerId, button }) => {
    control = button === 0 ? target.dataset.control : undefined;
    // Each change replaces the handles, so their container must keep the pointer.
    if (control) picture.setPointerCapture(pointerId);
  });
  picture.addEventListener("pointermove", follow);
  picture.addEventListener("pointerup", (event) => {
    follow(event);
    control = undefined;
  });
  picture.addEventListener("pointercancel", () => (control = undefined));
}
