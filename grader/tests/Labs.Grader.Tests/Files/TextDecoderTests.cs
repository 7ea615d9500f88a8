using System.Text;
using CsCheck;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

public sealed class TextDecoderTests
{
    [TestCase("gbk", "张三")]
    [TestCase("gbk", "欧阳娜娜.zip\n诸葛亮.zip")]
    [TestCase("gbk", "s01,褚峥嵘\ns02,买买提·艾力")]
    [TestCase("gbk", "const char 分隔符 = '、';")]
    [TestCase("big5", "陳大文")]
    [TestCase("big5", "throw new Exception(\"寫入未成功\");")]
    [TestCase("big5", "s01,許功蓋\ns02,歐陽妮妮")]
    [TestCase("shift-jis", "山田太郎")]
    [TestCase("shift-jis", "// リーダーを選ぶ")]
    [TestCase("euc-kr", "김철수\n박영희")]
    [TestCase("1252", "Müller")]
    [TestCase("1252", "José")]
    [TestCase("1252", "Größe")]
    [TestCase("1252", "Émile Çelik")]
    [TestCase("1252", "João Gonçalves")]
    [TestCase("1252", "Søren Åberg, Zoë Núñez, François")]
    [TestCase("1252", "// don’t wait – it takes 5 µs")]
    [TestCase("1252", "O’Brien")]
    [TestCase("1250", "Łukasz Wałęsa")]
    [TestCase("1250", "Jiří Dvořák, Tomáš Černý")]
    [TestCase("1254", "Ayşe Yılmaz, Çağrı Öztürk")]
    [TestCase("1251", "Иван Петров")]
    [TestCase("cp866", "Иван Петров")]
    [TestCase("cp850", "Jürgen Müller.zip")]
    [TestCase("macroman", "Jürgen Müller, René")]
    [TestCase("1253", "Νίκος Παπαδόπουλος")]
    [TestCase("utf-8", "张三 Müller")]
    [TestCase("utf-16", "学号,姓名\n1,张三")]
    [TestCase("utf-16be", "login,name")]
    [TestCase("utf-32", "login,张三")]
    [TestCase("utf-32be", "login")]
    public void A_short_text_without_a_mark_is_read_right(string encoding, string text) =>
        Assert.That(TextDecoder.Decode(Encodings.Named(encoding).GetBytes(text)).Text, Is.EqualTo(text));

    [Test]
    public void A_guess_is_certain_only_with_enough_text()
    {
        var gbk = Encodings.Named("gb2312");

        Assert.That(TextDecoder.Decode(gbk.GetBytes("褚")).IsCertain, Is.False);
        Assert.That(TextDecoder.Decode(gbk.GetBytes("张三")).Description, Is.EqualTo("GBK (a guess)"));
        Assert.That(TextDecoder.Decode(gbk.GetBytes("学号,姓名\n1,张三\n2,李四\n3,王五")).Description, Is.EqualTo("GBK"));
    }

    [Test]
    public void A_named_encoding_is_used_unless_the_text_is_Unicode()
    {
        var latin = Encodings.Named("windows-1252");

        Assert.That(
            TextDecoder.Decode([0xD5, 0xC5, 0xC8, 0xFD], latin),
            Has.Property("Text").EqualTo("ÕÅÈý").And.Property("IsCertain").True);
        Assert.That(TextDecoder.Decode("张三"u8.ToArray(), latin).Text, Is.EqualTo("张三"));
        Assert.That(() => Encodings.Named("klingon"), Throws.TypeOf<InputException>().With.Message.Contains("'klingon'"));
    }

    [Test]
    public void A_stray_byte_does_not_spoil_the_rest_of_a_text_in_UTF8() =>
        Assert.That(TextDecoder.Decode([.. "张三,李四,Müller,Jos"u8, 0xE9]).Text, Is.EqualTo("张三,李四,Müller,Jos\uFFFD"));

    [Test]
    public void A_marked_text_is_read_back()
    {
        var texts = Gen.OneOf("a", "\n", "ü", "张", "😀").Array.Select(string.Concat);
        var encodings = Gen.OneOf("utf-8", "utf-16", "utf-16be", "utf-32", "utf-32be").Select(Encodings.Named);
        Seeded.Check(Gen.Select(texts, encodings), given =>
        {
            var (text, encoding) = given;
            byte[] content = [.. encoding.Preamble, .. encoding.GetBytes(text)];

            var read = TextDecoder.Decode(content, Encoding.Latin1);

            Assert.That((read.Text, read.IsCertain, read.HasMark), Is.EqualTo((text, true, true)));
        });
    }

    [Test]
    public void Any_bytes_have_a_reading() => Seeded.Check(
        Gen.Byte.Array[0, 40],
        content => Assert.That(TextDecoder.Readings(content)[0].Text, Is.EqualTo(TextDecoder.Decode(content).Text)));
}
