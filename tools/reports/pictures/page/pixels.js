// A pen that writes its boxes straight into pixels. A summary has tens of thousands of small ones, and a canvas without
// a graphics processor takes a microsecond or more for each. Lines, rings and texts wait until the pixels are painted.

class PixelPen extends Pen {
  constructor(canvas, width, height) {
    super(canvas, width, height);
    this.columns = Math.max(width, 1);
    this.rows = Math.max(height, 1);
    this.image = new ImageData(this.columns, this.rows);
    this.pixels = new Uint32Array(this.image.data.buffer);
    this.layer = new OffscreenCanvas(this.columns, this.rows).getContext("2d");
    this.colours = new Map();
    this.waiting = null;  // null: it draws as any pen does
  }

  // `top` is the height that the first row of pixels shows.
  begin(top) {
    this.top = top;
    this.waiting = [];
    this.pixels.fill(this.colourOf(this.paper));
  }

  paint() {
    this.layer.putImageData(this.image, 0, 0);
    this.context.imageSmoothingEnabled = false;
    this.context.drawImage(this.layer.canvas, 0, this.top);
    const waiting = this.waiting;
    this.waiting = null;
    for (const draw of waiting) draw();
  }

  // "#rrggbb" or "#rrggbbaa". A translucent colour is mixed with the page's background, not with the pixels below.
  colourOf(text) {
    if (!this.colours.has(text)) {
      const part = (colour, i) => parseInt(colour.slice(1 + 2 * i, 3 + 2 * i) || "ff", 16), cover = part(text, 3) / 255;
      const bytes = Uint8Array.of(...[0, 1, 2].map((i) => part(text, i) * cover + part(this.paper, i) * (1 - cover)), 255);
      this.colours.set(text, new Uint32Array(bytes.buffer)[0]);
    }
    return this.colours.get(text);
  }

  box(x, y, width, height, fill) {
    if (!this.waiting) return super.box(x, y, width, height, fill);
    this.fill(x, y, width, height, this.colourOf(fill));
  }

  // `tile`: 6 by 6 pixels that repeat, in place of one colour.
  fill(x, y, width, height, pixel, tile) {
    const {pixels, columns, rows} = this;
    const x0 = Math.max(Math.round(x), 0), x1 = Math.min(Math.max(Math.round(x + width), Math.round(x) + 1), columns);
    const y0 = Math.max(Math.round(y - this.top), 0), y1 = Math.min(Math.round(y + height - this.top), rows);
    for (let row = y0; row < y1; ++row) {
      const start = row * columns;
      if (tile) for (let column = x0; column < x1; ++column) pixels[start + column] = tile[(row % 6) * 6 + (column % 6)];
      else if (x1 - x0 > 32) pixels.fill(pixel, start + x0, start + x1);
      else for (let i = start + x0; i < start + x1; ++i) pixels[i] = pixel;
    }
  }

  texture(look, x, y, width, height) {
    if (!this.waiting) return super.texture(look, x, y, width, height);
    if (!this.colours.has(look)) {
      const tile = new OffscreenCanvas(6, 6).getContext("2d");
      tile.fillStyle = this.paper;
      tile.fillRect(0, 0, 6, 6);
      tile.fillStyle = patternOf(look);
      tile.fillRect(0, 0, 6, 6);
      this.colours.set(look, new Uint32Array(tile.getImageData(0, 0, 6, 6).data.buffer));
    }
    this.fill(x, y, width, height, 0, this.colours.get(look));
  }

  cross(x, y, colour, size) {
    if (!this.waiting) return super.cross(x, y, colour, size);
    const pixel = this.colourOf(colour);
    for (let i = -2; i <= 2; ++i) {
      this.fill(x + i, y + i, 1, 1, pixel);
      this.fill(x + i, y - i, 1, 1, pixel);
    }
  }
}

for (const name of ["line", "arrow", "ring", "text"]) {
  PixelPen.prototype[name] = function (...words) {
    const draw = () => Pen.prototype[name].apply(this, words);
    if (this.waiting) this.waiting.push(draw);
    else draw();
  };
}
