/** Converts a part of the page to portable SVG, without style sheets, scripts or HTML. */
import { escapeXml } from "../../../support/xml.ts";

type Attributes = Readonly<Record<string, string | number>>;

const GEOMETRY = /^([cdr]?[xy][12]?|[dr]|width|height|transform)$/;
const FONT = ["font-size", "font-weight"];
const PAINT = ["fill", "stroke", "stroke-width", "stroke-dasharray"];

/** Copies the drawings, table cells and lines of text in an element, as the browser has laid them out. */
export function standaloneSvg(sheet: HTMLElement, title: string): string {
  const { x, y, width, height } = sheet.getBoundingClientRect();
  const parts = [...sheet.querySelectorAll("svg, p, th, td, td i")].map((part) =>
    part instanceof SVGSVGElement ? drawingOf(part) : boxOf(part) + textOf(part),
  );
  const root = { xmlns: "http://www.w3.org/2000/svg", role: "img", width, height };
  return element(
    "svg",
    { ...root, viewBox: `${x} ${y} ${width} ${height}`, ...stylesOf(sheet, ["font-family"]) },
    element("title", {}, escapeXml(title)) + boxOf(sheet) + parts.join(""),
  );
}

function drawingOf(svg: SVGSVGElement): string {
  const { x, y } = svg.getBoundingClientRect();
  const transform = `translate(${x} ${y - svg.viewBox.baseVal.y})`;
  return element("g", { transform }, [...svg.children].map(shapeOf).join(""));
}

/** An element of a drawing, with attributes in place of its style. */
function shapeOf(shape: Element): string {
  const { display, transform, opacity, stroke } = getComputedStyle(shape);
  if (!(shape instanceof SVGGraphicsElement) || display === "none") return "";
  const geometry = [...shape.attributes].filter(({ name }) => GEOMETRY.test(name));
  const own = Object.fromEntries(geometry.map(({ name, value }) => [name, value]));
  if (transform !== "none") own.transform = transform;
  if (shape.localName === "g") {
    return element("g", { ...own, opacity }, [...shape.children].map(shapeOf).join(""));
  }
  if (shape.localName !== "text") {
    return element(shape.localName, { ...own, ...stylesOf(shape, PAINT) });
  }
  // Some programs draw a halo over its letters, so a translucent box takes its place.
  const { x, y, width, height } = shape.getBBox();
  const halo =
    stroke === "none" ? "" : element("rect", { x, y, width, height, fill: stroke, opacity: 0.55 });
  const style = stylesOf(shape, ["fill", "text-anchor", ...FONT]);
  return halo + element("text", { ...own, ...style }, wordsOf(shape));
}

/** The background and the border of an HTML element. */
function boxOf(part: Element): string {
  const { x, y, width, height } = part.getBoundingClientRect();
  const style = getComputedStyle(part);
  const paint = {
    fill: style.backgroundColor,
    stroke: style.borderTopStyle === "none" ? "none" : style.borderTopColor,
    "stroke-width": style.borderTopWidth,
    "stroke-dasharray": style.borderTopStyle === "dashed" ? "3 3" : "none",
  };
  return element("rect", { x, y, width, height, rx: style.borderTopLeftRadius, ...paint });
}

function textOf(part: Element): string {
  const range = new Range();
  range.selectNodeContents(part);
  const [letters] = range.getClientRects();
  if (letters === undefined) return "";
  const baseline = { x: letters.x, y: letters.y + 0.8 * letters.height };
  const style = { fill: getComputedStyle(part).color, ...stylesOf(part, FONT) };
  return element("text", { ...baseline, ...style }, wordsOf(part));
}

/**
 * The visible text of an element. It leaves out text for screen readers, and marks that are drawn
 * separately.
 */
function wordsOf({ childNodes }: Element): string {
  const words = [...childNodes].map((node) => {
    if (!(node instanceof Element)) return node.textContent;
    return node.matches(".hidden, i") ? "" : `${node.textContent} `;
  });
  return escapeXml(words.join("").trim());
}

function stylesOf(part: Element, names: readonly string[]): Attributes {
  const style = getComputedStyle(part);
  return Object.fromEntries(names.map((name) => [name, style.getPropertyValue(name)]));
}

function element(name: string, attributes: Attributes, content = ""): string {
  const given = Object.entries(attributes).map(([key, value]) => ` ${key}="${portable(value)}"`);
  return `<${name}${given.join("")}>${content}</${name}>\n`;
}

/** A computed value in the notation of SVG 1.1, which has neither `color()` nor `rgba()`. */
function portable(value: string | number): string {
  if (value === "rgba(0, 0, 0, 0)") return "none";
  const mixed = /^color\(srgb (.*)\)$/.exec(String(value))?.[1]?.split(" ");
  if (mixed !== undefined) return `rgb(${mixed.map((part) => Math.round(255 * Number(part)))})`;
  // Drops the unit px, and all decimals after the second.
  return escapeXml(String(value).replaceAll(/px\b|(?<=\.\d\d)\d+/g, ""));
}
