// Keys, buttons and the pointer, and the start of the page.

// Each row has the keys, their description, and the action. The action gets -1 for the first key and 1 for the second.
const KEYS = [
  [["k", "j"], "previous, next step of the story", (viewer, direction) => viewer.walkCause(direction)],
  [[",", "."], "previous, next event of this node", (viewer, direction) => viewer.walkLane(direction)],
  [["K", "J"], "the node above, below", (viewer, direction) => viewer.changeLane(direction)],
  [["v"], "the violation", (viewer) => viewer.goToViolation()],
  [["h", "l"], "move left, right; also the arrow keys", (viewer, direction) => viewer.move(direction / 5)],
  [["-", "+"], "zoom out, in", (viewer, direction) => viewer.zoom(2 ** -direction)],
  [["0"], "the whole run", (viewer) => viewer.showAll()],
  [["1"], "scale: true time", (viewer) => viewer.setScale("time")],
  [["2"], "scale: even steps", (viewer) => viewer.setScale("steps")],
  [["3"], "scale: log gaps", (viewer) => viewer.setScale("log")],
  [["t"], "show or hide the twin, the nearest run that holds", (viewer) => viewer.toggleTwin()],
  [["f"], "in a large cluster, show or fold the nodes that are not in the story", (viewer) => viewer.toggleFolding()],
  [["/"], "search; Enter goes to the next match", () => byId("query").select()],
  [["N", "n"], "previous, next match", (viewer, direction) => viewer.walkFound(direction)],
  [["?"], "this list", () => byId("keys").showModal()],
];
const SAME_KEYS = {"=": "+", ArrowLeft: "h", ArrowRight: "l"};
const ARROWS_IN = {diagram: {ArrowUp: "K", ArrowDown: "J"}, steps: {ArrowUp: "k", ArrowDown: "j"}};
const BUTTONS = {back: "k", next: "j", violation: "v", "scale-time": "1", "scale-steps": "2", "scale-log": "3",
                 "zoom-out": "-", "zoom-in": "+", fit: "0", twin: "t", help: "?"};

// Returns whether the key has an action.
function press(viewer, key) {
  const row = KEYS.find(([keys]) => keys.includes(key));
  row?.[2](viewer, row[0].indexOf(key) * 2 - 1);
  return row !== undefined;
}

function listenToKeys(viewer) {
  byId("key-list").append(...KEYS.flatMap(([keys, text]) => [
    element("dt", {}, element("kbd", {}, keys.join(" "))), element("dd", {}, text)]));
  for (const [id, key] of Object.entries(BUTTONS)) byId(id).onclick = () => press(viewer, key);
  document.addEventListener("keydown", (event) => {
    if (!showsEvents()) return;
    if (event.ctrlKey || event.metaKey || event.altKey || event.target === byId("query") || byId("keys").open) return;
    const arrows = ARROWS_IN[event.target.closest("#diagram, #steps")?.id] ?? {};
    if (press(viewer, arrows[event.key] ?? SAME_KEYS[event.key] ?? event.key)) event.preventDefault();
  });
}

function listenToSearch(viewer) {
  const query = byId("query");
  let timer;
  const search = () => {
    clearTimeout(timer);
    if (query.value !== viewer.query) viewer.search(query.value);
  };
  query.oninput = () => {
    clearTimeout(timer);
    timer = setTimeout(search, 200);
  };
  query.onkeydown = (event) => {
    if (event.key !== "Enter" && event.key !== "Escape") return;
    event.preventDefault();
    search();
    if (event.key === "Enter") viewer.walkFound(event.shiftKey ? -1 : 1);
    else byId("diagram").focus();
  };
}

function listenToPointer(viewer) {
  const canvas = byId("canvas"), {diagram} = viewer;
  let drag;
  const centreAt = (x) => {
    const position = (viewer.scale.length * (x - diagram.frame.left)) / diagram.frame.width;
    viewer.move((position - viewer.from) / (viewer.to - viewer.from) - 0.5);
  };
  canvas.onpointerdown = (event) => {
    if (event.button !== 0) return;
    canvas.setPointerCapture(event.pointerId);
    drag = {x: event.offsetX, moved: false, inOverview: event.offsetY < OVERVIEW};
    if (drag.inOverview) centreAt(event.offsetX);
  };
  canvas.onpointermove = ({offsetX: x}) => {
    if (!drag || (!drag.moved && Math.abs(x - drag.x) < 4)) return;
    if (drag.inOverview) centreAt(x);
    else viewer.move((drag.x - x) / diagram.frame.width);
    Object.assign(drag, {x, moved: true});
  };
  canvas.onpointerup = ({offsetX: x, offsetY: y}) => {
    if (drag && !drag.moved && !drag.inOverview) {
      const {run, event, lane} = diagram.eventAt(x, y);
      viewer.select(run, event, lane);
    }
    drag = null;
  };
  canvas.onpointercancel = () => (drag = null);
  canvas.addEventListener("wheel", (event) => {
    if (event.offsetX < diagram.gutter) return;  // over the names, the wheel scrolls the lanes
    event.preventDefault();
    const unit = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : 32;
    const sideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (sideways) viewer.move((unit * (event.deltaX || event.deltaY)) / diagram.frame.width);
    else viewer.zoom(2 ** ((unit * event.deltaY) / 300), diagram.frame.positionAt(event.offsetX));
  }, {passive: false});
  byId("diagram").onscroll = () => viewer.changed();
}

function setTheme(dark) {
  document.documentElement.dataset.theme = dark ? "dark" : "light";
  byId("theme").ariaPressed = String(dark);
  window.viewer?.layOut();
}

const toggleTheme = () => setTheme(document.documentElement.dataset.theme !== "dark");

function showEvents(picture) {
  if (window.viewer) return window.viewer.open(location.hash);
  const viewer = new Viewer({...picture, runs: picture.runs.map((run) => new Run({...run, fates: picture.fates}))});
  viewer.diagram.draw(viewer);
  listenToKeys(viewer);
  listenToSearch(viewer);
  listenToPointer(viewer);
  window.onresize = () => viewer.layOut();
  window.viewer = viewer;  // for the console and for tests
}

async function start() {
  const system = matchMedia("(prefers-color-scheme: dark)");
  system.onchange = () => setTheme(system.matches);
  byId("theme").onclick = toggleTheme;
  setTheme(system.matches);
  const picture = await readData();
  const tabs = new Tabs(picture);
  window.onhashchange = () => tabs.open(location.hash);
  window.onhashchange();
  window.tabs = tabs;  // for the console and for tests
}

start().catch((error) => {
  byId("sentence").textContent = `This page cannot be shown, and its file may be damaged: ${error.message}`;
  throw error;
});
