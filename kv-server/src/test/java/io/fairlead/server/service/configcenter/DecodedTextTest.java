package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests charset detection, mostly for short files. */
class DecodedTextTest {
    private static final byte[] NO_BOM = {};

    private static byte[] encode(String text, String charset, byte... bom) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes(bom);
        file.writeBytes(text.getBytes(Charset.forName(charset)));
        return file.toByteArray();
    }

    private static void assertDecoded(String text, String charset, byte... bom) {
        DecodedText read = DecodedText.read(encode(text, charset, bom), "");
        assertThat(read.text()).as(charset).isEqualTo(text);
        assertThat(read.charset()).isEqualTo(Charset.forName(charset));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name: orders\r\nport: 80\r\n",
                "# 数据库连接配置\nname: 张三\n",
                "greeting: Größe\n",
                "Ã¤: looks like UTF-8 that was read wrong\n",
                "x: \uD83D\uDE00\n"
            })
    void utf_8_and_utf_16_are_detected_with_and_without_a_bom(String text) {
        assertDecoded(text, "UTF-8", NO_BOM);
        assertDecoded(text, "UTF-8", (byte) 0xEF, (byte) 0xBB, (byte) 0xBF);
        assertDecoded(text, "UTF-16LE", (byte) 0xFF, (byte) 0xFE);
        assertDecoded(text, "UTF-16BE", (byte) 0xFE, (byte) 0xFF);
        assertDecoded(text, "UTF-16LE", NO_BOM);
        assertDecoded(text, "UTF-16BE", NO_BOM);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name: 订单\n",
                "应用: 测试\r\n",
                "title: 中\n",
                "shop.city=深圳\r\nshop.port=8080\r\n",
                "name: 朱镕基的传记\n",
                "# 超时时间（毫秒）\ntimeout: 3000\n",
                "greeting=你好，世界\n",
                "spring:\n  application:\n    name: 用户服务 # 注释：生产环境，请勿修改\n"
            })
    void short_chinese_text_is_detected_as_gb18030(String text) {
        assertDecoded(text, "GB18030", NO_BOM);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "greeting: Größe\n",
                "a: é\n",
                "price: 5 €\r\n",
                "title: “quoted” – text…\n",
                "# Überprüfung der Größe für Straße\nname: Jürgen\n",
                "a: Tür öffnen! ÄÖÜ äöüß\n",
                "copyright=© 2024 Société Générale\n"
            })
    void short_western_text_is_detected_as_windows_1252(String text) {
        assertDecoded(text, "windows-1252", NO_BOM);
    }

    @ParameterizedTest
    @CsvSource({
        "name: Заказы и клиенты, windows-1251",
        "name: 注文サービスのテスト, Shift_JIS",
        "name: 訂單服務 繁體中文測試, Big5",
        "name: 주문 서비스 테스트, EUC-KR"
    })
    void cyrillic_japanese_big5_and_korean_charsets_are_detected(String text, String charset) {
        assertDecoded(text, charset, NO_BOM);
    }

    @Test
    void declared_charset_is_used_and_enforced() {
        byte[] polish = encode("name: Zażółć gęślą jaźń\n", "ISO-8859-2");
        assertThat(DecodedText.read(polish, "iso-8859-2").text()).isEqualTo("name: Zażółć gęślą jaźń\n");
        assertThatThrownBy(() -> DecodedText.read(polish, "utf-8"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("not valid UTF-8 (charset declared by the client): cannot decode byte 9");
        assertThatThrownBy(() -> DecodedText.read(polish, "latin-17"))
                .hasMessageContaining("unknown charset 'latin-17'");
    }

    @Test
    void binary_content_is_rejected_with_an_explanation() {
        byte[] png = {(byte) 0x89, 'P', 'N', 'G', '\r', '\n', 0x1A, '\n', 0, 0, 0, 13, 'I', 'H', 'D', 'R', 0, 0, 1, 0};
        assertThatThrownBy(() -> DecodedText.read(png, ""))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("base64");
        assertThatThrownBy(() ->
                        DecodedText.read("name: orders\nport\u0000: 80 # usual".getBytes(StandardCharsets.UTF_8), ""))
                .hasMessageContaining("line 2, column 5: control character 0 is not allowed");
    }

    @Test
    void file_with_two_charsets_is_refused_with_the_position() {
        byte[] file = encode("b: é\n", "windows-1252", "a: Größe\n".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> DecodedText.read(file, "")).hasMessageContainingAll("line 2, column 4", "charset");
    }

    @Test
    void repeated_byte_order_marks_and_those_of_utf_32_are_removed() {
        for (String charset : new String[] {"UTF-8", "UTF-32LE", "UTF-32BE"}) {
            assertThat(DecodedText.read(encode("\uFEFF\uFEFFa=1", charset), "").text())
                    .isEqualTo("a=1");
        }
    }

    @Test
    void empty_file_is_an_empty_text() {
        assertThat(DecodedText.read(new byte[0], "").text()).isEmpty();
        assertThat(DecodedText.read("old editors\u001A".getBytes(StandardCharsets.UTF_8), "")
                        .text())
                .isEqualTo("old editors");
    }
}
