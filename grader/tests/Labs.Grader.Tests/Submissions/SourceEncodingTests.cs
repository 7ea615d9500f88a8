using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed class SourceEncodingTests
{
    [TestCase("gbk", "class A { const char 分隔符 = '、'; }")]
    [TestCase("big5", "class A { string M() => \"寫入未成功\"; }")]
    [TestCase("big5", "class A { char M() => '兀'; }")]
    [TestCase("shift-jis", "class A { string M() => \"表\"; }")]
    [TestCase("1252", "class A { int größe; char M() => 'é'; }")]
    [TestCase("utf-16", "class A { int größe; }")]
    public void A_source_in_another_encoding_compiles(string encoding, string text) =>
        Assert.That(() => RoslynCompiler.Compile("A", [File("A.cs", encoding, text)], []), Throws.Nothing);

    [Test]
    public void A_name_is_the_same_in_all_files()
    {
        SourceFile[] files = [File("A.cs", "big5", "class 兀; // 寫入未成功的時候要回到上一個"), File("B.cs", "big5", "class B : 兀;")];

        Assert.That(new SourceEncoding(files).TextOf(files[1]).ToString(), Is.EqualTo("class B : 兀;"));
    }

    [Test]
    public void A_compile_error_names_the_encoding() => Assert.That(
        () => RoslynCompiler.Compile("A", [File("A.cs", "gbk", "class A : 张三;"), File("B.cs", "utf-8", "class 李四;")], []),
        Throws.TypeOf<InputException>().With.Message.EndsWith(
            "\nA.cs is not valid UTF-8, and was read as GBK (a guess). If that is wrong, save the file as UTF-8."));

    [Test]
    public void All_lines_end_in_the_same_way()
    {
        var file = File("A.cs", "utf-8", "class A;\r\nclass B;\rclass C;\n");

        Assert.That(new SourceEncoding([file]).TextOf(file).ToString(), Is.EqualTo("class A;\nclass B;\nclass C;\n"));
    }

    private static SourceFile File(string path, string encoding, string text) => new(path, Encodings.Named(encoding).GetBytes(text));
}
