using System.Text;
using CsCheck;
using Labs.Grader.Authoring;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

/// <summary>Tests the reader of mutants, attacks and variants with generated files.</summary>
public sealed class EditFileTests
{
    private const int Cases = 2000;
    private const string Name = "any.mutant";

    private static readonly Gen<string> Value = Gen.String[Gen.Char["ab é李:<=>/\\\"#"], 1, 12].Select(text => $"x{text}".Trim());

    // Lines of code, some of which look like the header, or nearly like a mark.
    private static readonly Gen<string> Code = Gen.OneOf(
            Gen.String[Gen.Char["ab \t;{}/*(.$é"], 0, 12], Gen.OneOf("file: a.cs", "title: t", "<<<<<<", " =======", ">>>>>>>>", ""))
        .Array[1, 4].Select(lines => string.Join('\n', lines));

    private static readonly Gen<SourceEdit> Edit =
        Gen.Select(Value, Gen.Bool, Code, Code, (file, isNew, search, code) => new SourceEdit(file, isNew ? null : $"{search}x", code, 0));

    private static readonly Gen<Encoding> Encodings =
        Gen.OneOf<Encoding>(new UTF8Encoding(false), new UTF8Encoding(true), Encoding.Unicode, Encoding.BigEndianUnicode);

    private static readonly Gen<string> AnyLine = Gen.OneOf(
        Code,
        Gen.String[0, 6],
        Gen.OneOf("<<<<<<<", "=======", ">>>>>>>", "file: a.cs", "file:", "file: /", "new: b.cs", "new: a.cs", "rule: r", "// old"),
        Code.Select(Code, (search, code) => $"file: a.cs\n<<<<<<<\n{search}\n=======\n{code}\n>>>>>>>"));

    [Test]
    public void The_mutants_of_a_solution_that_is_not_in_UTF_8_have_the_text_that_is_graded()
    {
        const string Source = "// Caf\u00e9\nclass A { bool Is(int a) { return a < 1; } }\n";
        SourceFile[] solution = [new("lab/src/a.cs", Encoding.Latin1.GetBytes(Source))];
        var edits = EditFile.Parse(Name, "file: a.cs\n<<<<<<<\na < 1\n=======\na < 2\n>>>>>>>");

        Assert.That(edits.ApplyTo(solution, "lab")[0].Text(), Does.StartWith("// Caf\uFFFD\n"));
        Assert.That(GeneratedMutants.Generate(solution)[0].Files[0].Text(), Does.StartWith("// Caf\uFFFD\n"));
    }

    [Test]
    public void What_was_written_is_read_back_with_any_line_ends_and_byte_order_mark() => ForAll(
        Gen.Select(Value, Edit.Array[1, 4], Gen.OneOf("\n", "\r\n"), Encodings),
        written =>
        {
            var (title, edits, lineEnd, encoding) = written;
            string text = $"title: {title}\n{string.Concat(edits.Select(Write))}".ReplaceLineEndings(lineEnd);

            var read = EditFile.Parse(Name, TextDecoder.Decode([.. encoding.GetPreamble(), .. encoding.GetBytes(text)]).Text, "title");

            Assert.That(read.Header["title"], Is.EqualTo(title));
            Assert.That(read.Edits.Select(edit => edit with { Line = 0 }).SequenceEqual(edits), text);
            Assert.That(read.Edits.Select(edit => text.Split(lineEnd)[edit.Line - 1]).All(line => line == "<<<<<<<"), text);
        });

    [Test]
    public void Any_content_gives_a_changed_solution_or_an_error_that_names_the_file()
    {
        SourceFile[] solution = [new("lab/a.cs", "// a\nab;\n{ b }\n"u8.ToArray())];
        var texts = AnyLine.Array[0, 5].Select(lines => Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        var (changed, refused) = (0, 0);

        ForAll(Gen.OneOf(texts, texts, Gen.Byte.Array[0, 40]), content =>
        {
            try
            {
                Assert.That(EditFile.Parse(Name, TextDecoder.Decode(content).Text).ApplyTo(solution, "lab"), Is.Not.Empty);
                changed++;
            }
            catch (InputException error)
            {
                Assert.That(error.Message, Does.StartWith(Name));
                refused++;
            }
        });

        Assert.That(Math.Min(changed, refused), Is.Positive, "otherwise this test proves little");
    }

    // With a seed for each case, every run checks the same files.
    private static void ForAll<T>(Gen<T> values, Action<T> check)
    {
        for (ulong seed = 0; seed < Cases; seed++) check(values.Generate(new PCG(1, seed), null, out _));
    }

    private static string Write(SourceEdit edit) => edit.Search is null
        ? $"\nnew: {edit.File}\n<<<<<<<\n{edit.Replacement}\n>>>>>>>\n"
        : $"\nfile: {edit.File}\n<<<<<<<\n{edit.Search}\n=======\n{edit.Replacement}\n>>>>>>>\n";
}
