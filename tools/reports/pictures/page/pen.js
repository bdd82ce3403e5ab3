// Marks on a canvas: arrows, crosses, the textures of states, and labels that keep clear of one another.

const FONT = '11px ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace';
const LINE = 13;  // height of a line of text

// States that many protocols have. A protocol's other states take the spare looks in turn.
const STATE_LOOKS = new Map([
  ["leader", {colour: "#0072b2", texture: "solid", text: "#ffffff"}],
  ["candidate", {colour: "#e69f00", texture: "rising"}],
  ["holding", {colour: "#00553e", texture: "solid", text: "#ffffff"}],
  ["follower", {colour: "#56b4e9", texture: "thin"}],
  ["up", {colour: "#8a949f", texture: "thin"}],
  ["down", {colour: "#7b828b", texture: "crossed"}],
  ["halted", {colour: "#d55e00", texture: "crossed"}],
  ["paused", {colour: "#cc79a7", texture: "dotted"}],
]);
const STATES_LIKE = {
  leader: ["leading", "coordinator"],
  candidate: ["looking", "waiting"],
  follower: ["following"],
  up: ["application", "idle", "resource", "shard", "store"],
};
for (const [state, others] of Object.entries(STATES_LIKE)) others.forEach((other) => STATE_LOOKS.set(other, STATE_LOOKS.get(state)));
const SPARE_LOOKS = [
  {colour: "#009e73", texture: "falling"},
  {colour: "#d55e00", texture: "upright"},
  {colour: "#0072b2", texture: "level"},
  {colour: "#b5a800", texture: "dotted"},
];
const TEXTURES = {
  rising: [[0, 6, 6, 0]],
  falling: [[0, 0, 6, 6]],
  crossed: [[0, 6, 6, 0], [0, 0, 6, 6]],
  dotted: [[2, 3, 4, 3]],
  upright: [[3, 0, 3, 6]],
  level: [[0, 3, 6, 3]],
};

let spareLooksUsed = 0;
function lookOf(state) {
  if (!STATE_LOOKS.has(state)) STATE_LOOKS.set(state, SPARE_LOOKS[spareLooksUsed++ % SPARE_LOOKS.length]);
  return STATE_LOOKS.get(state);
}

function patternOf({colour, texture}) {
  const context = new OffscreenCanvas(6, 6).getContext("2d");
  context.fillStyle = colour + "40";
  context.fillRect(0, 0, 6, 6);
  context.strokeStyle = colour;
  context.lineWidth = texture === "dotted" ? 2 : 1;
  for (const [x0, y0, x1, y1] of TEXTURES[texture]) {
    context.moveTo(x0, y0);
    context.lineTo(x1, y1);
  }
  context.stroke();
  return context.createPattern(context.canvas, "repeat");
}

const clipped = (text, length) => (text.length <= length ? text : text.slice(0, Math.max(length - 1, 0)) + "…");

class Pen {
  constructor(canvas, width, height) {
    canvas.width = Math.round(width * devicePixelRatio);
    canvas.height = Math.round(height * devicePixelRatio);
    canvas.style.width = `${width}px`;
    canvas.style.height = `${height}px`;
    this.context = canvas.getContext("2d", {alpha: canvas.id !== "canvas"});
    this.context.scale(devicePixelRatio, devicePixelRatio);
    this.context.font = FONT;
    this.context.textBaseline = "middle";
    this.letter = this.context.measureText("m").width;
    this.taken = [];  // the boxes of labels
    const style = getComputedStyle(document.documentElement);
    for (const name of ["paper", "panel", "ink", "muted", "pale", "rule", "bad", "good", "chosen", "found", "fault"]) {
      this[name] = style.getPropertyValue(`--${name}`).trim();
    }
    this.faultFill = style.getPropertyValue("--fault-fill").trim();
  }

  box(x, y, width, height, fill) {
    this.context.fillStyle = fill;
    this.context.fillRect(Math.round(x), y, Math.max(Math.round(x + width) - Math.round(x), 1), height);
  }

  texture(look, x, y, width, height) { this.box(x, y, width, height, (look.pattern ??= patternOf(look))); }

  outline(x, y, width, height, colour, thickness) {
    this.box(x, y, width, thickness, colour);
    this.box(x, y + height - thickness, width, thickness, colour);
    this.box(x, y, thickness, height, colour);
    this.box(x + width - thickness, y, thickness, height, colour);
  }

  line(x0, y0, x1, y1, colour, width = 1, dashes = []) {
    const context = this.context;
    context.strokeStyle = colour;
    context.lineWidth = width;
    context.setLineDash(dashes);
    context.beginPath();
    context.moveTo(x0, y0);
    context.lineTo(x1, y1);
    context.stroke();
  }

  // The head stops `short` pixels before the end.
  arrow(x0, y0, x1, y1, colour, width, short = 0) {
    const length = Math.hypot(x1 - x0, y1 - y0) || 1;
    const dx = (x1 - x0) / length, dy = (y1 - y0) / length;
    const x = x1 - dx * short, y = y1 - dy * short;
    this.line(x0, y0, x - dx * 4, y - dy * 4, colour, width);
    const context = this.context;
    context.fillStyle = colour;
    context.beginPath();
    context.moveTo(x, y);
    context.lineTo(x - dx * 8 - dy * 3.5, y - dy * 8 + dx * 3.5);
    context.lineTo(x - dx * 8 + dy * 3.5, y - dy * 8 - dx * 3.5);
    context.fill();
  }

  cross(x, y, colour, size = 4) {
    this.line(x - size, y - size, x + size, y + size, colour, 2);
    this.line(x - size, y + size, x + size, y - size, colour, 2);
  }

  ring(x, y, radius, colour, width, fill) {
    const context = this.context;
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    if (fill) {
      context.fillStyle = fill;
      context.fill();
    }
    context.setLineDash([]);
    context.strokeStyle = colour;
    context.lineWidth = width;
    context.stroke();
  }

  state(name, x, y, width, height) {
    const look = lookOf(name);
    if (look.texture === "solid") return this.box(x, y, width, height, look.colour);
    if (look.texture === "thin") {
      this.box(x, y, width, height, (look.tint ??= look.colour + "26"));
      return this.box(x, y, width, 2, look.colour);
    }
    this.texture(look, x, y, width, height);
  }

  widthOf(text) { return text.length * this.letter; }

  text(text, x, y, colour) {
    this.context.fillStyle = colour;
    this.context.fillText(text, x, y);
  }

  isFree(x, y, width, height) {
    return !this.taken.some((box) => x < box[2] && x + width > box[0] && y < box[3] && y + height > box[1]);
  }
  take(x, y, width, height) { this.taken.push([x, y, x + width, y + height]); }

  // Writes the text from x on, around the height y, unless another label is there. Returns whether it did.
  label(text, x, y, colour, ground = this.paper + "e0") {
    const width = this.widthOf(text) + 4;
    if (!this.isFree(x - 2, y - LINE / 2, width, LINE)) return false;
    this.take(x - 2, y - LINE / 2, width, LINE);
    if (ground) this.box(x - 2, y - LINE / 2, width, LINE, ground);
    this.text(text, x, y, colour);
    return true;
  }
}
