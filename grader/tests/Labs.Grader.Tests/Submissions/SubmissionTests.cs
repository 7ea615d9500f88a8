using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed class SubmissionTests
{
    [Test]
    public void A_missing_or_empty_submission_is_reported_with_its_full_path()
    {
        using var submission = EchoSubmission.Empty();

        var missing = LabsProcess.RunIn(submission.Folder, "grade", "echo", "--submission", "ours");
        var empty = submission.Grade();

        string fullPath = Path.Combine(submission.Folder, "ours");
        Assert.That(missing, Is.EqualTo(new LabsProcess.Outcome(
            2, "", $"labs: there is no file or folder {fullPath}; give --submission a repository, a folder of it or an archive\n")));
        Assert.That((empty.Status, empty.Output), Is.EqualTo((2, "")));
        Assert.That(empty.Error, Does.StartWith($"labs: {submission.PathOf("").TrimEnd('/')} has no C# files for the lab echo; "));
    }

    [Test]
    [Category("Approved")]
    public void Compile_errors_name_file_line_and_column()
    {
        using var submission = EchoSubmission.Of("using Labs.Echo;\n\npublic sealed class Theirs : IEcho\n{\n    int x = \"no\";\n}\n");
        submission.Write("echo/src/Deep/More.cs", "#line 1 \"Elsewhere.cs\"\nclass More { unsafe int* p; }\n");

        var outcome = submission.Grade();

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Approved.Check(outcome.Error, "Submissions/DoesNotCompile");
    }

    [Test]
    public void Only_the_first_10_compile_errors_are_shown()
    {
        using var submission = EchoSubmission.Of(string.Concat(Enumerable.Range(0, 25).Select(i => $"class C{i} : Nothing{i};\n")));

        string[] lines = submission.Grade().Error.Split('\n');

        Assert.That(lines.Count(line => line.Contains("error CS0246", StringComparison.Ordinal)), Is.EqualTo(10));
        Assert.That(lines[^2], Is.EqualTo("... and 15 more errors"));
    }

    [Test]
    public void Missing_files_are_taken_from_the_original_lab()
    {
        string skeleton = Path.Combine(LabsProcess.Root, "labs", "echo", "src", "EchoServer.cs");
        using var submission = EchoSubmission.Of(File.ReadAllText(skeleton));

        var read = Check(submission);

        Assert.That(read.Files, Is.EqualTo(1));
        Assert.That(read.Notes, Is.EqualTo([
            "The submission lacks some files, which were taken from the original lab: echo/src/Heard.cs, echo/src/Noted.cs."]));
    }

    [TestCase("utf-8")]
    [TestCase("utf-16")]
    [TestCase("utf-16BE")]
    [TestCase("iso-8859-1")]
    public void Sources_are_decoded_as_in_a_students_own_build(string encoding)
    {
        using var submission = EchoSubmission.Saying("/* Zähler */ return text;");
        string path = submission.PathOf("echo/src/Theirs.cs");
        File.WriteAllText(path, File.ReadAllText(path), Encoding.GetEncoding(encoding));

        Assert.That(Check(submission).Violations, Is.Empty);
    }

    [Test]
    public void The_preprocessor_symbols_are_those_of_a_students_own_build()
    {
        using var submission = EchoSubmission.Saying("""

            #if !(DEBUG && TRACE && NET && NET10_0 && NET8_0_OR_GREATER && NETCOREAPP && NETCOREAPP3_1_OR_GREATER) || RELEASE
            #error other symbols
            #endif
            return text;
            """);

        Assert.That(Check(submission).Violations, Is.Empty);
    }

    private static CheckedSubmission Check(EchoSubmission submission)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        return CompilePipeline.Run(new CompileJobBuilder(
            new SubmissionChoice(catalog, submission.PathOf(""), []), "echo", catalog.LoadSuite("echo").Files.Contracts).Build().Job);
    }
}
