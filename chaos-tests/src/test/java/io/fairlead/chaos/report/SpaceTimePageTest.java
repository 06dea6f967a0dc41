package io.fairlead.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.sim.Scheduler;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.message.TimeoutNow;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class SpaceTimePageTest {
    private final Scheduler scheduler = new Scheduler(1);
    private final Trace trace = new Trace(scheduler, 100);

    private void scheduleAtMicros(long micros, Runnable event) {
        scheduler.scheduleAt(micros * 1000, 0, event);
    }

    private Document renderPage(Fault... faults) throws Exception {
        scheduler.runUntil(1_000_000_000);
        String html = new SpaceTimePage(
                        "X1 <a> & b: wrong\nmore", List.of(1L, 2L), trace.lastEvents(100), List.of(faults))
                .renderHtml();
        String xml = html.replace("<!DOCTYPE html>", "").replace("<meta charset=\"utf-8\">", "");
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(xml)));
    }

    private static List<Element> findElements(Document page, String tag, String style) {
        NodeList found = page.getElementsByTagName(tag);
        return java.util.stream.IntStream.range(0, found.getLength())
                .mapToObj(i -> (Element) found.item(i))
                .filter(element -> element.getAttribute("class").equals(style))
                .toList();
    }

    private static double numericAttribute(Element element, String name) {
        return Double.parseDouble(element.getAttribute(name));
    }

    @Test
    void page_title_is_first_line_of_failure_message() throws Exception {
        Document page = renderPage();
        assertThat(page.getElementsByTagName("title").item(0).getTextContent()).isEqualTo("X1 <a> & b: wrong");
        assertThat(page.getElementsByTagName("pre").item(0).getTextContent()).isEqualTo("X1 <a> & b: wrong\nmore");
    }

    @Test
    void trace_events_are_listed_in_order() throws Exception {
        scheduleAtMicros(10, () -> trace.recordEvent(1, "does", "this & that"));
        scheduleAtMicros(20, () -> trace.recordEvent(0, "FAILED:", "all"));
        Document page = renderPage();
        NodeList lines = page.getElementsByTagName("li");
        assertThat(lines.getLength()).isEqualTo(2);
        assertThat(lines.item(0).getTextContent()).isEqualTo("     0.000010s n1   does this & that");
        assertThat(findElements(page, "li", "bad"))
                .singleElement()
                .satisfies(line -> assertThat(line.getTextContent()).contains("FAILED: all"));
    }

    @Test
    void delivered_message_is_drawn_as_arrow_from_sender_at_send_time() throws Exception {
        scheduleAtMicros(10, () -> trace.recordEvent(1, "sends", null));
        scheduleAtMicros(30, () -> trace.recordArrival(2, 20_000, "gets", new TimeoutNow(1, 2, 7)));
        Element arrow = findElements(renderPage(), "line", "gets").get(0);
        assertThat(numericAttribute(arrow, "x1")).isLessThan(numericAttribute(arrow, "x2"));
        // The message was sent halfway between two trace rows, so the arrow spans half a row.
        assertThat(numericAttribute(arrow, "y2") - numericAttribute(arrow, "y1"))
                .isEqualTo(8);
        assertThat(arrow.getTextContent()).contains("TimeoutNow").contains("term=7");
    }

    @Test
    void lost_message_line_stops_before_receiver_lane() throws Exception {
        scheduleAtMicros(10, () -> trace.recordEvent(2, "lost", new TimeoutNow(2, 1, 7)));
        scheduleAtMicros(20, () -> trace.recordArrival(1, 12_000, "misses", new TimeoutNow(2, 1, 8)));
        Document page = renderPage();
        Element stub = findElements(page, "line", "lost").get(0);
        Element missed = findElements(page, "line", "misses").get(0);
        assertThat(numericAttribute(stub, "x2"))
                .isStrictlyBetween(numericAttribute(missed, "x2"), numericAttribute(stub, "x1"));
        assertThat(missed.getAttribute("marker-end")).isEmpty();
    }

    @Test
    void member_lanes_show_roles_and_crashes() throws Exception {
        scheduleAtMicros(10, () -> trace.recordStateChange(1, Trace.State.UP, "starts", null));
        scheduleAtMicros(20, () -> trace.recordStateChange(1, Trace.State.LEADER, "leads", null));
        scheduleAtMicros(30, () -> trace.recordStateChange(1, Trace.State.DOWN, "CRASHES:", "why"));
        scheduleAtMicros(40, () -> trace.recordEvent(2, "looks on", null));
        Document page = renderPage();
        // The member is down before its start and after its crash.
        assertThat(findElements(page, "line", "lane DOWN")).hasSize(2);
        Element leads = findElements(page, "line", "lane LEADER").get(0);
        Element up = findElements(page, "line", "lane UP").get(0);
        assertThat(numericAttribute(up, "y2")).isEqualTo(numericAttribute(leads, "y1"));
        assertThat(findElements(page, "line", "lane SAME"))
                .singleElement()
                .satisfies(lane -> assertThat(lane.getTextContent()).isEqualTo("n2 SAME"));
    }

    @Test
    void only_faults_that_overlap_the_trace_are_drawn() throws Exception {
        scheduleAtMicros(1000, () -> trace.recordEvent(1, "does", null));
        scheduleAtMicros(2000, () -> trace.recordEvent(1, "does", null));
        Fault over = new Fault(0, FaultKind.PROC_PAUSE, 0, 900_000, 1);
        Fault during = new Fault(1, FaultKind.PART_SPLIT, 500_000, 1_000_000, 2);
        Fault later = new Fault(2, FaultKind.NET_CLOG, 3_000_000, 1, 3);
        assertThat(findElements(renderPage(over, during, later), "rect", "fault"))
                .singleElement()
                .satisfies(bar -> assertThat(bar.getTextContent()).contains("part.split"));
    }
}
