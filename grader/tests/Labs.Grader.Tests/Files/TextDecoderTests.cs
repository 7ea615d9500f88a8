using System.Text;
using CsCheck;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

public sealed class TextDecoderTests
{
    [TestCase("gbk", "张三")]
    [TestCase("big5", "許功蓋")]
    [TestCase("shift-jis", "髙橋")]
    [TestCase("1252", "José")]
    [TestCase("windows-874", "สมชาย")]
    [TestCase("macroman", "René")]
    [TestCase("utf-16", "Müller")]
    public void A_text_in_another_encoding_is_read_only_if_that_is_named(string name, string student)
    {
        var encoding = Encodings.Named(name);
        byte[] content = encoding.GetBytes($"name\r\nBo\r\n{student}\r\n");

        Assert.That(TextDecoder.Decode(content).InvalidLine, Is.EqualTo(3));
        Assert.That(TextDecoder.Decode(content, encoding).RequireIntact("t"), Is.EqualTo($"name\r\nBo\r\n{student}\r\n"));
    }

    [Test]
    public void A_named_encoding_does_not_garble_UTF8([Values("1252", "gbk", "utf-16")] string name) =>
        Assert.That(TextDecoder.Decode("张三,José"u8.ToArray(), Encodings.Named(name)).RequireIntact("t"), Is.EqualTo("张三,José"));

    [Test]
    public void An_unknown_encoding_is_refused() =>
        Assert.That(() => Encodings.Named("klingon"), Throws.TypeOf<InputException>().With.Message.Contains("'klingon'"));

    [Test]
    public void Bytes_that_are_invalid_in_the_named_encoding_are_refused() => Assert.That(
        () => TextDecoder.Decode([.. "a\rJos"u8, 0xE9, .. "\r"u8], Encodings.Named("gbk")).RequireIntact("t", hasOption: true),
        Throws.TypeOf<InputException>().With.Message.StartsWith("t, line 2: the text is not valid GBK; save the file as UTF-8, or pass"));

    [Test]
    public void A_byte_order_mark_wins_over_the_named_encoding() => Assert.That(
        () => TextDecoder.Decode([.. "\uFEFFa\nJos"u8, 0xE9], Encoding.Latin1).RequireIntact("t", hasOption: true),
        Throws.TypeOf<InputException>().With.Message.EqualTo(
            "t, line 2: the text is not valid UTF-8; correct the line, and save the file as UTF-8"));

    [Test]
    public void A_marked_text_is_read_back()
    {
        var texts = Gen.OneOf("a", "\n", "ü", "张", "😀", "\uFFFD").Array.Select(string.Concat);
        var encodings = Gen.OneOf("utf-8", "utf-16", "utf-16be", "utf-32", "utf-32be").Select(Encodings.Named);
        Seeded.Check(Gen.Select(texts, encodings), given =>
        {
            var (text, encoding) = given;
            byte[] content = [.. encoding.Preamble, .. encoding.GetBytes(text)];

            var read = TextDecoder.Decode(content, Encoding.Latin1);

            Assert.That((read.RequireIntact("t"), read.HasMark), Is.EqualTo((text, true)));
        });
    }

    [Test]
    public void A_text_is_intact_exactly_if_it_gives_its_bytes_back() => Seeded.Check(
        Gen.OneOf<byte>(0, 0x0A, 0x41, 0xA9, 0xBB, 0xBD, 0xBF, 0xC3, 0xD8, 0xEF, 0xFE, 0xFF).Array[0, 6],
        content =>
        {
            var read = TextDecoder.Decode(content);

            Assert.That(read.InvalidLine is null, Is.EqualTo(read.BytesOf(read.Text).SequenceEqual(content)));
        });
}
