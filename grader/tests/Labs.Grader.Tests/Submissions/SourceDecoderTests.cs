using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed class SourceDecoderTests
{
    private const string Advice = "A.cs is not valid UTF-8, so some characters were lost. Save the file as UTF-8.";

    // In Big5 and Shift-JIS, the second byte of 功 and 表 is that of a backslash. In Windows-1251, 'В…' is the UTF-8 of a line break.
    [TestCase("gbk", "选举超时")]
    [TestCase("big5", "寫入未成功")]
    [TestCase("shift-jis", "表")]
    [TestCase("1252", "Größe é")]
    [TestCase("1251", "В… конце")]
    [TestCase("windows-874", "สมชาย")]
    public void A_comment_in_a_code_page_changes_nothing(string encoding, string words)
    {
        string text = $"#region {words}\n/// <summary>{words}</summary>\nclass A // {words}\n{{ /* {words}*/ }}\n#endregion";

        var compiled = RoslynCompiler.Compile("A", [File("A.cs", encoding, text)], []);

        Assert.That((compiled.EncodingNote, compiled.Warnings.Count), Is.EqualTo(((string?)null, 0)));
    }

    [Test]
    public void A_source_is_read_by_its_byte_order_mark([Values("utf-8", "utf-16", "utf-16be", "utf-32")] string encoding) =>
        Assert.That(SourceDecoder.TextOf(File("A.cs", encoding, "\uFEFFclass Größe;")).ToString(), Is.EqualTo("class Größe;"));

    [TestCase("gbk", "class 张三;")]
    [TestCase("1252", "class A { int größe; }")]
    [TestCase("shift-jis", "class A { string M() => \"表\"; }")]
    [TestCase("1252", "class A : Missing; // Größe")]
    [TestCase("utf-16", "class A;")]
    public void A_compile_error_says_to_save_the_file_as_UTF8(string encoding, string text) => Assert.That(
        () => RoslynCompiler.Compile("A", [File("A.cs", encoding, text), File("B.cs", "utf-8", "class 李四;")], []),
        Throws.TypeOf<InputException>().With.Message.EndsWith($"\n{Advice}"));

    [Test]
    public void A_string_that_has_lost_characters_gets_a_note() => Assert.That(
        RoslynCompiler.Compile("A", [File("A.cs", "1252", "class A { string M() => \"Größe\"; }")], []).EncodingNote, Is.EqualTo(Advice));

    [Test]
    public void All_lines_end_in_the_same_way() => Assert.That(
        SourceDecoder.TextOf(File("A.cs", "utf-8", "class A;\r\nclass B;\rclass C;\n")).ToString(),
        Is.EqualTo("class A;\nclass B;\nclass C;\n"));

    private static SourceFile File(string path, string encoding, string text) => new(path, Encodings.Named(encoding).GetBytes(text));
}
