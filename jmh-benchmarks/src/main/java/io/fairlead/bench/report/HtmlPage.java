package io.fairlead.bench.report;

import java.util.Map;

/** Builds a self-contained HTML page with text, tables and charts. */
public final class HtmlPage {
    private final StringBuilder body = new StringBuilder();
    private final String title;

    /** Creates an empty page. */
    public HtmlPage(String title) {
        this.title = title;
    }

    /** Adds a table of names and values. */
    public HtmlPage addKeyValueTable(Map<String, ?> facts) {
        body.append("<table class=\"facts\">\n");
        facts.forEach((name, value) -> body.append("<tr><th>")
                .append(Svg.escape(name))
                .append("</th><td>")
                .append(Svg.escape(String.valueOf(value)))
                .append("</td></tr>\n"));
        body.append("</table>\n");
        return this;
    }

    /** Adds a heading. */
    public HtmlPage addHeading(String text) {
        body.append("<h2>").append(Svg.escape(text)).append("</h2>\n");
        return this;
    }

    /** Adds an SVG image. */
    public HtmlPage addSvg(String svg) {
        body.append("<figure>\n").append(svg).append("</figure>\n");
        return this;
    }

    /** Renders the complete HTML document. */
    public String toHtml() {
        return "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>"
                + Svg.escape(title)
                + "</title>\n<style>\n"
                + "body{font:15px/1.5 sans-serif;max-width:800px;margin:2em auto;padding:0 1em;color:#222}\n"
                + "table{border-collapse:collapse;margin:1em 0}\n"
                + "th,td{text-align:left;padding:.2em .8em;border-bottom:1px solid #ddd}\n"
                + "figure{margin:1.5em 0}svg{max-width:100%;height:auto}\n"
                + "</style></head><body>\n<h1>"
                + Svg.escape(title)
                + "</h1>\n"
                + body
                + "</body></html>\n";
    }
}
