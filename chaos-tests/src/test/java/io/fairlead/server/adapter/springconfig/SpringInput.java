package io.fairlead.server.adapter.springconfig;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.configcenter.Author;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Fuzz targets for configuration documents that are served to Spring clients. */
public final class SpringInput {
    private SpringInput() {}

    /** Returns fuzz targets for YAML and properties documents. */
    public static List<Decoder> decoders() {
        return List.of(
                fuzzTargetForContentType(ContentType.YAML, """
                        servers: &all
                          - {host: a, port: 1}
                        spring: {config.import: 'optional:../${x:a}.yml;b/', profiles: {include: a, group.a: [b]}}
                        url: ${servers[0].host}:${x:${y:1}}
                        others: {all: *all}
                        ---
                        spring.config.activate.on-profile: "prod & (eu | !cloud)"
                        "[a.b]": 2026-01-31
                        """),
                fuzzTargetForContentType(
                        ContentType.PROPERTIES,
                        "servers[0].host=a\nservers[0].port=1\n#---\nspring.config.activate.on-profile=!(a|b)\nx.y=z\n"));
    }

    private static Decoder fuzzTargetForContentType(ContentType type, String sample) {
        String name = "application." + type.extension();
        return Decoder.withTextSamples(
                "spring: " + type.label(),
                WebException.class,
                input -> {
                    DocumentVersion version = new DocumentVersion(
                            1,
                            DocumentVersion.Action.PUBLISHED,
                            0,
                            new Author("", "", ""),
                            type,
                            "",
                            new String(input, StandardCharsets.UTF_8),
                            null);
                    MemoryBudget memory = MemoryBudget.forHeap();
                    try (ExpansionMeter meter = new ExpansionMeter(memory)) {
                        List<PropertySource> sources = new ArrayList<>();
                        new SourceLoader(
                                        SpringEnvironment.parse("orders", "prod"),
                                        "public",
                                        file -> file.name().equals(name) ? version : null,
                                        meter,
                                        new Warnings())
                                .load((document, source) -> sources.add(source));
                        for (String format : List.of("json", "yml", "properties")) {
                            var unused = ConfigFileRenderer.render(sources, format, true, memory, new Warnings());
                        }
                    } catch (LimitExceededException e) {
                        throw new WebException(413, e.getMessage());
                    }
                    return null;
                },
                sample);
    }
}
