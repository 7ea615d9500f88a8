using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the sheets of a class, several at a time.</summary>
/// <remarks>Each student for whom a submission counts gets a sheet, so the members of a group get different ones.</remarks>
internal sealed class ClassQuiz
{
    private const int ProblemMax = 400;

    public required IReadOnlyList<Examinee> Students { get; init; }

    public required BuiltSuite Suite { get; init; }

    /// <summary>The course, and the labs for which the reference solution is used.</summary>
    public required SubmissionChoice Course { get; init; }

    /// <summary>The searches from which the runs come.</summary>
    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    public required SeedSecret Secret { get; init; }

    /// <summary>The parts of the sandbox that are required to run a submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }

    /// <summary>The students for whom the grader itself failed, with the error; they have no sheet.</summary>
    public ConcurrentDictionary<string, string> Failed { get; } = new();

    /// <summary>Writes all sheets that the folder lacks.</summary>
    /// <param name="finished">Called for each student, from any thread, with the new sheet, or null if there is none.</param>
    /// <param name="cancel">Cancels the work; finished sheets are kept.</param>
    public void Write(QuizFolder folder, int jobs, Action<Sheet?> finished, CancellationToken cancel)
    {
        CompilerClient[] compilers = [.. Enumerable.Range(0, jobs).Select(_ => new CompilerClient(ProcessLimits.Default))];
        try
        {
            Threads.ForEach(Students, jobs, (student, thread, stop) => finished(TryMake(compilers[thread], folder, student, stop)), cancel);
        }
        finally
        {
            foreach (var compiler in compilers) compiler.Dispose();
        }

        folder.WritePrint(Students.Select(student => student.FileName));
    }

    private Sheet? TryMake(CompilerClient compiler, QuizFolder folder, Examinee student, CancellationToken cancel)
    {
        try
        {
            return Make(compiler, folder, student, cancel);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            Failed[student.Label] = error is GraderException or InputException ? error.Message : error.ToString();
            return null;
        }
    }

    private Sheet? Make(CompilerClient compiler, QuizFolder folder, Examinee student, CancellationToken cancel)
    {
        var submission = student.Submission;
        var choice = Course with { Given = submission.First.Path };
        string sources = submission.First.Refusal is null ? ReadSubmission.HashOf(choice, Suite.Suite.Lab) : "";
        // No scenario has a line break in its name, so these seeds reveal none of a grade.
        string made = $"sheet\n{student.Login}\n{sources}\n{string.Join(' ', Scenarios.Select(one => one.Name))}";
        string id = $"{Secret.SeedOf(made, 0):x16}"[..8];
        var sheet = new Sheet(student, id);
        if (folder.Has(sheet)) return null;
        folder.Delete(student.FileName);
        try
        {
            if (submission.First.Refusal is { } refusal) throw new InputException(refusal);
            var code = new StudentCode(compiler, Suite, choice, RequiredSandbox, cancel);
            using var runner = new Runner(code, cancel);
            sheet = sheet with { Code = code, Questions = Quiz.Make(runner, Scenarios, Secret.SeedOf($"quiz\n{student.Login}", 0)) };
        }
        catch (InputException error)
        {
            string reason = error.Message.Replace(Path.GetFullPath(submission.First.Path), submission.Name, StringComparison.Ordinal);
            sheet = sheet with { Problem = PlainText.Line(string.Join(' ', reason.Split('\n').Take(2)).TrimEnd('.'), ProblemMax) };
        }

        // Ctrl-C also ends a child process that is still starting, which would look like a fault of the submission.
        cancel.ThrowIfCancellationRequested();
        folder.Write(sheet);
        return sheet;
    }
}
