using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the printed quizzes for a whole class, in parallel: for each student, a <i>sheet</i> of questions about their own
/// submission, and an answer key.</summary>
/// <remarks>The questions are seeded by the instructor's secret and the student's login. So they are reproducible, students can't compute
/// them, and the members of a group get different sheets. An interrupted run can be resumed, because sheets that are up to date are
/// kept.</remarks>
internal sealed class ClassQuiz
{
    private const int ProblemLengthMax = 400;

    public required IReadOnlyList<Examinee> Students { get; init; }

    public required BuiltSuite Suite { get; init; }

    /// <summary>The settings for compiling that all submissions share, such as the earlier labs for which the reference solution is
    /// used.</summary>
    public required SubmissionChoice Course { get; init; }

    /// <summary>The randomized scenarios (searches) whose runs the questions are about.</summary>
    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    public required SeedSecret Secret { get; init; }

    /// <summary>The parts of the sandbox that are required to run a submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }

    /// <summary>The errors of the grader itself, by the student's printed name. These students get no sheet.</summary>
    /// <remarks>A submission that is at fault, for example by not compiling, is not listed here. It gets a sheet that states the
    /// problem.</remarks>
    public ConcurrentDictionary<string, string> Failed { get; } = new();

    /// <summary>Writes the sheets that are missing or out of date, and then the page for printing all sheets.</summary>
    /// <param name="jobs">The number of sheets to make at the same time.</param>
    /// <param name="finished">Called for each student, from any thread, with the new sheet. It gets null if the existing sheet was kept, or
    /// if the grader failed.</param>
    /// <param name="cancel">Cancels the work; finished sheets are kept.</param>
    public void Write(QuizFolder folder, int jobs, Action<Sheet?> finished, CancellationToken cancel)
    {
        // Each thread gets its own compiler, which runs in a separate process.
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
            // These two types have messages for the instructor. Any other exception is unexpected, so keep its stack trace.
            Failed[student.Label] = error is GraderException or InputException ? error.Message : error.ToString();
            return null;
        }
    }

    // Returns null if the folder already has an up-to-date sheet.
    private Sheet? Make(CompilerClient compiler, QuizFolder folder, Examinee student, CancellationToken cancel)
    {
        var submission = student.Submission;
        // A student may have handed in several versions, and the quiz is about the default one. Given is the path of the code to compile.
        // Refusal is the reason why the version's files can't be read, or null if they can.
        var choice = Course with { Given = submission.DefaultVersion.Path };
        string sourcesHash = submission.DefaultVersion.Refusal is null ? SourcesToCompile.HashOf(choice, Suite.Suite.Lab) : "";
        // The id is printed on the sheet, and an existing sheet with the same id counts as up to date. So only a change in "identity" or
        // in the secret causes a sheet to be made again.
        // SeedOf derives a number from the secret and a text. Grading may use the same secret, with a scenario's name as the text. No such
        // name contains a line break, so with the "sheet\n" and "quiz\n" prefixes, neither the id nor the questions reveal a grading seed.
        string identity = $"sheet\n{student.Login}\n{sourcesHash}\n{string.Join(' ', Scenarios.Select(one => one.Name))}";
        string id = $"{Secret.SeedOf(identity, 0):x16}"[..8];
        var sheet = new Sheet(student, id);
        if (folder.Has(sheet)) return null;
        folder.Delete(student.FileName);
        try
        {
            // InputException means that the submission is at fault. StudentCode throws it if the code doesn't compile or breaks a rule, and
            // Quiz.Make throws it if no question can be made.
            if (submission.DefaultVersion.Refusal is { } refusal) throw new InputException(refusal);
            var code = new StudentCode(compiler, Suite, choice, RequiredSandbox, cancel);
            using var runner = new QuizTrialRunner(code, cancel);
            sheet = sheet with { Code = code, Questions = Quiz.Make(runner, Scenarios, Secret.SeedOf($"quiz\n{student.Login}", trial: 0)) };
        }
        catch (InputException error)
        {
            // The reason is printed on the student's sheet, so replace the instructor's local path, and keep the text short.
            string reason =
                error.Message.Replace(Path.GetFullPath(submission.DefaultVersion.Path), submission.Name, StringComparison.Ordinal);
            sheet = sheet with { Problem = PlainText.Line(string.Join(' ', reason.Split('\n').Take(2)).TrimEnd('.'), ProblemLengthMax) };
        }

        // Ctrl-C also ends a child process that is still starting, which would look like a fault of the submission.
        cancel.ThrowIfCancellationRequested();
        folder.Write(sheet);
        return sheet;
    }
}
