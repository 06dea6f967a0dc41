package io.fairlead.kv.bolt;

import java.io.IOException;
import java.io.OutputStream;

/** Writes pages sequentially and assigns their IDs. */
final class PageWriter {
    private final OutputStream out;
    private long pages;

    PageWriter(OutputStream out) {
        this.out = out;
    }

    /** Returns the number of pages written, which is also the ID of the next page. */
    long pageCount() {
        return pages;
    }

    /** Writes a page and empties it; returns its number. */
    long write(PageBuffer page) throws IOException {
        long id = pages;
        pages += page.writeTo(out, id);
        return id;
    }

    /** Writes a page that is already encoded. */
    void write(byte[] page) throws IOException {
        out.write(page);
        pages++;
    }
}
