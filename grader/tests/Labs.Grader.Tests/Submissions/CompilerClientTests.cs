using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that a source that crashes or overloads the compiler doesn't affect other submissions.</summary>
[Category("Thorough")]
public sealed class CompilerClientTests
{
    private static readonly ProcessLimits DefaultLimits = ProcessLimits.Default;

    [Test]
    public void A_source_that_crashes_the_compiler_counts_as_not_compiling()
    {
        string nested = new string('(', 60_000) + "1" + new string(')', 60_000);
        using var submission = EchoSubmission.Of($"class Deep {{ int x = {nested}; }}");

        var outcome = submission.Grade();

        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(
            2, "", "labs: the submission does not compile: the compiler crashed (exit status 134), for example because the code is nested thousands of levels deep\n")));
    }

    [Test]
    [Category("Long")]
    public void A_source_that_keeps_the_compiler_busy_does_not_affect_the_next_one()
    {
        string sum = string.Join('+', Enumerable.Repeat("i", 100_000));
        using var busy = EchoSubmission.Of($"class Busy {{ int M(int i) => {sum}; }}");
        using var good = EchoSubmission.Saying("return text;");
        using var compiler = new CompilerClient(DefaultLimits with { Processor = TimeSpan.FromSeconds(15) });

        var refusal = Assert.Throws<InputException>(() => Load(compiler, busy));
        var loaded = Load(compiler, good);

        Assert.That(refusal.Message, Is.EqualTo("the submission does not compile: the compiler had not finished after 15 s of CPU time"));
        Assert.That(loaded.FileCount, Is.EqualTo(1));
    }

    [Test]
    public void A_source_that_needs_too_much_compiler_memory_counts_as_not_compiling()
    {
        string classes = string.Concat(Enumerable.Range(0, 7_000).Select(i => $"class C{i} {{ int M(int i) => i; }}\n"));
        using var submission = EchoSubmission.Of(classes);
        // With less, the compiler would spend seconds in the garbage collector before it gives up.
        for (int i = 0; i < 3; i++) submission.Write($"echo/src/More{i}.cs", $"namespace N{i};{classes}");
        using var compiler = new CompilerClient(DefaultLimits with { Memory = 64 * 1024 * 1024 });

        var refusal = Assert.Throws<InputException>(() => Load(compiler, submission));

        Assert.That(refusal.Message, Is.EqualTo("the submission does not compile: the compiler used more than 64 MB of memory"));
    }

    [Test]
    public void A_compiler_timeout_on_a_busy_machine_is_not_the_submissions_fault()
    {
        using var submission = EchoSubmission.Saying("return text;");
        using var compiler = new CompilerClient(DefaultLimits with { Wall = TimeSpan.FromMilliseconds(1) });

        Assert.That(() => Load(compiler, submission), Throws.TypeOf<GraderException>().With.Message.Contains("use fewer --jobs"));
    }

    private static LoadedSubmission Load(CompilerClient compiler, EchoSubmission submission)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var choice = new SubmissionChoice(catalog, submission.PathOf(""), []);
        return LoadedSubmission.Load(compiler, catalog.LoadSuite("echo"), choice, CancellationToken.None);
    }
}
