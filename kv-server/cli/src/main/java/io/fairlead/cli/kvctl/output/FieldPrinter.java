package io.fairlead.cli.kvctl.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.ResponseHeader;
import java.util.Locale;

/**
 * Prints the {@code fields} output format: one {@code "Name" : value} pair per line.
 *
 * @param hex whether IDs are printed in hexadecimal
 */
public record FieldPrinter(Terminal terminal, boolean hex) {
    /** Prints the header fields of a response. */
    public void header(Message response) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
        header((ResponseHeader) response.getField(field));
    }

    /** Prints the cluster ID, member ID, revision and term. */
    void header(ResponseHeader header) {
        id("ClusterID", header.getClusterId(), "%x");
        id("MemberID", header.getMemberId(), "%x");
        if (header.getRevision() > 0) {
            value("Revision", header.getRevision());
        }
        value("RaftTerm", header.getRaftTerm());
    }

    /** Prints a key, its value and its metadata, with {@code prefix} before each field name. */
    public void keyValue(String prefix, KeyValue kv) {
        text(prefix + "Key", kv.getKey());
        value(prefix + "CreateRevision", kv.getCreateRevision());
        value(prefix + "ModRevision", kv.getModRevision());
        value(prefix + "Version", kv.getVersion());
        text(prefix + "Value", kv.getValue());
        id(prefix + "Lease", kv.getLease(), "%016x");
    }

    /** Prints an ID in decimal, or in hexadecimal with {@code --hex}. */
    public void id(String name, long id, String hexFormat) {
        value(name, hex ? String.format(Locale.ROOT, hexFormat, id) : Long.toUnsignedString(id));
    }

    /** Prints a field with a quoted string value. */
    public void text(String name, String text) {
        text(name, ByteString.copyFromUtf8(text));
    }

    /** Prints a field whose bytes are escaped and quoted. */
    public void text(String name, ByteString text) {
        value(name, Escapes.quoted(text));
    }

    /** Prints a field with an unquoted value. */
    public void value(String name, Object value) {
        terminal.out().println('"' + name + "\" : " + value);
    }

    /** Ends a group of fields. */
    public void blank() {
        terminal.out().println();
    }
}
