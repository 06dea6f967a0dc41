package io.fairlead.cli.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.Base64;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Sends the HTTP requests of a script. */
final class HttpSteps {
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final RecordedMember member;

    HttpSteps(RecordedMember member) {
        this.member = member;
    }

    void send(Step step, String method, String target, String body, Result result)
            throws IOException, InterruptedException {
        URI uri = URI.create(RecordedMember.url(member.ports.client()) + target);
        member.called.add(member.routes
                .find(method, uri.getRawPath())
                .map(match -> RecordedMember.nameOf(match.route()))
                .orElse(method + " " + uri.getRawPath()));
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(RecordedMember.TIMEOUT);
        request.method(method, HttpRequest.BodyPublishers.ofByteArray(bytesOf(body)));
        if (member.gateway.containsKey(target) && !step.token().isEmpty()) {
            request.header("Authorization", step.token());
        } else if (!step.token().isEmpty()) {
            String login = step.user() + ":" + step.user() + "-password";
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        }
        if (body.startsWith("{") || body.startsWith("[")) {
            request.header("Content-Type", "application/json");
        }
        for (String header : step.values("header")) {
            String[] parts = header.split(": ", 2);
            request.setHeader(parts[0], parts[1]);
        }
        HttpResponse<InputStream> response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        result.isFailure = response.statusCode() >= 400;
        result.put("status", response.statusCode());
        response.headers().map().forEach((name, values) -> {
            if (!name.matches("connection|content-length|transfer-encoding")) {
                result.put("header/" + name, String.join(", ", values));
            }
        });
        try (InputStream in = response.body()) {
            if (step.value("messages").isPresent()
                    || response.headers().firstValue("content-type").orElse("").contains("event-stream")) {
                readMessages(in, Integer.parseInt(step.value("messages").orElse("0")), result);
            } else {
                readBody(in.readAllBytes(), result);
            }
        }
    }

    /** The bodies {@code archive} and {@code upload} stand for the last downloaded ZIP file, as it is and in a form. */
    private byte[] bytesOf(String body) throws IOException {
        if (!body.matches("archive|upload")) {
            return body.getBytes(UTF_8);
        }
        String archive = Files.readString(member.directory.resolve("archive"), ISO_8859_1);
        String form = "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n" + archive
                + "\r\n--part--\r\n";
        return (body.equals("upload") ? form : archive).getBytes(ISO_8859_1);
    }

    private void readBody(byte[] body, Result result) throws IOException {
        String text = new String(body, UTF_8);
        if (!text.startsWith("PK")) {
            result.putText("body", text);
            return;
        }
        Files.write(member.directory.resolve("archive"), body);
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(body))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                result.putText("body/" + entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
    }

    /** Reads server-sent events, or the lines of JSON that etcd's gateway streams. */
    private static void readMessages(InputStream in, int count, Result result) {
        CompletableFuture.runAsync(() -> {
                    Iterator<String> lines = new BufferedReader(new InputStreamReader(in, UTF_8))
                            .lines()
                            .iterator();
                    int read = 0;
                    while (read < count && lines.hasNext()) {
                        String line = lines.next();
                        if (line.startsWith("data: ") || line.startsWith("{")) {
                            result.putText("body/" + read++, line.replaceFirst("^data: ", ""));
                        } else if (line.startsWith("event: ") || line.startsWith("id: ")) {
                            result.put("event/" + read + (line.startsWith("id") ? "/revision" : ""), line);
                        }
                    }
                })
                .orTimeout(RecordedMember.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Records the type and the label names of each metric, and the samples that match the step's arguments. */
    void scrape(Step step, Result result) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(RecordedMember.url(member.ports.metrics()) + "/metrics"))
                .timeout(RecordedMember.TIMEOUT)
                .build();
        Pattern samples = Pattern.compile(step.arguments());
        for (String line : client.send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .toList()) {
            int last = line.lastIndexOf(' ');
            if (line.startsWith("# TYPE ") || samples.matcher(line).lookingAt()) {
                result.put(line.substring(0, last), line.substring(last + 1));
            } else if (!line.startsWith("#")) {
                LABEL.matcher(line)
                        .results()
                        .forEach(label -> result.put(line.split("\\{", 2)[0] + "{" + label.group(1) + "}", "label"));
            }
        }
    }
}
