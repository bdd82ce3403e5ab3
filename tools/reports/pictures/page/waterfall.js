// One trace as tracing viewers draw it: a bar for each span, below its parent. tools/reports/text/waterfall_text.cc writes its
// data. A missing span has a hollow bar, and a stretch before the parent's start is striped.
// A call that the network carried has a thin bar.

const MOST_WATERFALL_ROWS = 200;

function waterfallOf(trace) {
  const spans = trace.spans.filter((span, i) => i < MOST_WATERFALL_ROWS || span.subject).map((span) => ({
    ...span, start: Number(span.start_ns), length: Number(span.length_ns ?? 0), early: Number(span.early_ns)}));
  const whole = spans.reduce((end, {start, length, early}) => Math.max(end, start + Math.max(length, early)), 1);
  const bar = (className, start, length) => {
    const made = element("span", {className});
    Object.assign(made.style, {left: `${(100 * start) / whole}%`, width: `${(100 * length) / whole}%`});
    return made;
  };
  const rows = spans.map((span) => {
    const marks = [span.missing && `✕ missing: ${span.fate}`, span.early > 0 && `◀ starts ${duration(span.early)} before its parent`,
                   span.orphan && !span.call && "its parent was never emitted"].filter(Boolean);
    const name = element("span", {className: "name"}, element("b", {}, span.service), ` ${span.name} `, muted(span.call ? "call" : span.id));
    name.style.paddingLeft = `${Math.min(Number(span.depth), 8) * 10}px`;
    const notes = [span.length_ns && duration(span.length), !span.missing && span.fate].filter(Boolean);
    return element("li", {className: span.subject ? "subject" : ""}, name,
                   element("span", {className: "track"}, span.early > 0 ? bar("early", span.start, span.early) : "",
                           bar(span.missing ? "bar missing" : span.call ? "bar call" : "bar", span.start, span.length)),
                   element("span", {className: "notes"}, muted(`${notes.join(" · ")} `),
                           element("span", {className: "broken"}, marks.join(" · "))));
  });
  const leftOut = trace.spans.length - spans.length;
  return [element("h2", {}, "Trace ", element("code", {}, trace.id), muted(` · ${counted(trace.spans.filter((span) => !span.call).length, "span")} over ${duration(whole)}`)),
          element("ol", {className: "waterfall"}, rows), leftOut > 0 ? muted(`Left out: ${counted(leftOut, "span")}.`) : ""];
}
