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
    public void printHeader(Message response) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
        printHeader((ResponseHeader) response.getField(field));
    }

    /** Prints the cluster ID, member ID, revision and term. */
    void printHeader(ResponseHeader header) {
        printId("ClusterID", header.getClusterId(), "%x");
        printId("MemberID", header.getMemberId(), "%x");
        if (header.getRevision() > 0) {
            printValue("Revision", header.getRevision());
        }
        printValue("RaftTerm", header.getRaftTerm());
    }

    /** Prints a key, its value and its metadata, with {@code prefix} before each field name. */
    public void printKeyValue(String prefix, KeyValue kv) {
        printQuoted(prefix + "Key", kv.getKey());
        printValue(prefix + "CreateRevision", kv.getCreateRevision());
        printValue(prefix + "ModRevision", kv.getModRevision());
        printValue(prefix + "Version", kv.getVersion());
        printQuoted(prefix + "Value", kv.getValue());
        printId(prefix + "Lease", kv.getLease(), "%016x");
    }

    /** Prints an ID in decimal, or in hexadecimal with {@code --hex}. */
    public void printId(String name, long id, String hexFormat) {
        printValue(name, hex ? String.format(Locale.ROOT, hexFormat, id) : Long.toUnsignedString(id));
    }

    /** Prints a field with a quoted string value. */
    public void printQuoted(String name, String text) {
        printQuoted(name, ByteString.copyFromUtf8(text));
    }

    /** Prints a field whose bytes are escaped and quoted. */
    public void printQuoted(String name, ByteString text) {
        printValue(name, Escapes.quoted(text));
    }

    /** Prints a field with an unquoted value. */
    public void printValue(String name, Object value) {
        terminal.out().println('"' + name + "\" : " + value);
    }

    /** Ends a group of fields. */
    public void printBlankLine() {
        terminal.out().println();
    }
}
