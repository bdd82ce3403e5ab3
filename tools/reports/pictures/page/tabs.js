// The views of a page: the service over time, the pipeline and the events. The address chooses one of them.
// tools/reports/pictures/service_svg.cc has drawn the service, so that view needs only a heading.

class Tabs {
  constructor(picture) {
    this.picture = picture;
    const service = byId("service"), hasService = service.childElementCount > 0;
    this.names = [hasService && "Service", picture.pipeline && "Pipeline", "Events"].filter(Boolean);
    this.first = picture.pipeline && !picture.runs[0].chosen ? "pipeline" : "events";
    if (hasService && picture.opensAtService) this.first = "service";
    if (this.names.length > 1) document.querySelector("header").prepend(this.links("Events"));
    if (picture.cut) byId("about").after(element("p", {className: "fault"}, picture.notes.join(" ")));
    if (picture.pipeline) this.pipeline = new PipelinePage(picture, this.links("Pipeline"));
    const {verdict, tone, sentence} = headlineOf(picture);
    service.prepend(this.links("Service"), element("h1", {}, element("span", {className: `verdict ${tone}`}, verdict), " ", sentence));
    document.title = `${verdict} · ${picture.about}`;
  }

  // The view of the events has a button for the theme among its controls.
  links(current) {
    return element("div", {className: "choices tabs"}, current === "Events" ? [] : element("button", {onclick: toggleTheme}, "Theme"),
                   this.names.map((name) => element("a", {href: `#${name.toLowerCase()}`, ariaCurrent: String(name === current)}, name)));
  }

  open(address) {
    const given = new URLSearchParams(address.slice(1));
    let tab = address === "" ? this.first : "events";
    if (given.has("service") && this.names.includes("Service")) tab = "service";
    if (this.pipeline && (given.has("pipeline") || given.has("trace"))) tab = "pipeline";
    document.body.dataset.tab = tab;
    if (tab === "pipeline") this.pipeline.open(given);
    if (tab === "events") showEvents(this.picture);
  }
}
