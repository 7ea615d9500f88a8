using System.Diagnostics;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Prints the console output of <c>labs batch</c>, which grades a whole class: the work ahead, the progress, and a
/// summary.</summary>
/// <remarks>
/// <para>Progress is shown as a bar on a terminal, and otherwise as one line per submission.</para>
/// <para><c>request.Submissions</c> is the whole class. <c>request.AssignedSubmissions</c> is this run's share of it, which is smaller with
/// <c>--only</c> or <c>--shard</c>. A <i>question</i> is a case that the instructor must decide, such as an unknown author, and a score
/// doesn't count while its question is open.</para>
/// </remarks>
/// <param name="folder">The results folder, as it is shown in messages.</param>
internal sealed class BatchReport(IAnsiConsole console, BatchRequest request, string folder, bool isQuiet)
{
    // The time to compile a submission and start a worker for it.
    private static readonly TimeSpan StartupCost = TimeSpan.FromSeconds(3);

    // Submissions finish on several threads at once.
    private readonly Lock _lock = new();

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    // The names of the submissions that need trials. Only these enter the estimate of the time left.
    private IReadOnlySet<string> _pending = new HashSet<string>();
    private TimeLeft? _timeLeft;

    // Null if no bar is shown.
    private ProgressTask? _progressBar;

    private int _finishedCount;

    /// <summary>Prints the outcome of a dry run: how the class was read, and which submission counts for which student.</summary>
    /// <param name="hasFolder">Whether the dry run has a results folder, to which it has written the table of these matches.</param>
    /// <param name="checklist">The students whose scores will be unusual, for example because of a late penalty.</param>
    public void PrintDryRun(ImportReport import, bool hasFolder, Checklist checklist)
    {
        var matches = new DryRunTable(import.Table).Lines();
        foreach (string line in import.Facts.Append("").Concat(matches).Concat(import.Warnings())) PrintUnlessQuiet(line);
        foreach (string line in checklist.Lines()) PrintUnlessQuiet(line);
        foreach (string line in import.QuestionLines(hasFolder ? folder : null)) PrintAlways(line);
        // This yields a line only if "--attempts best", which counts each student's best upload, would settle some questions.
        foreach (string line in OpenQuestion.SuggestAttemptsBest(import.Questions)) PrintAlways(line);
        string table = hasFolder ? $" {Path.Combine(folder, MatchingTable.FileName)} has the whole table." : "";
        PrintAlways($"{request.Suite.Suite.Lab.Name}: {Count(request.Submissions.Count, "submission")} to grade; no trial was run.{table}");
    }

    /// <summary>Prints the work ahead, with an estimate of the time if it will take long.</summary>
    /// <param name="pending">The names of the submissions that need trials.</param>
    public void PrintWorkAhead(IReadOnlySet<string> pending)
    {
        _pending = pending;
        _timeLeft = new TimeLeft(request.AssignedSubmissions.Count, kept: request.AssignedSubmissions.Count - pending.Count);
        PrintUnlessQuiet(
            $"Grading {Count(request.AssignedSubmissions.Count, "submission")} for {request.Suite.Suite.Lab.Name}: "
            + $"{Count(request.Scenarios.Count, "scenario")}, "
            + $"{(request.Secret is null ? "base seed" : "secret seed set")} {Seeds.Format(request.BaseSeed)}, "
            + $"{Count(request.Jobs, "submission")} at a time.");
        if (pending.Count == 0) return;

        long trials = pending.Count * request.Scenarios.Sum(scenario => (long)request.TrialsOf(scenario));

        // If the lab doesn't state what a trial costs, assume a tenth of the time allowed for an average trial.
        var trialTime = request.Suite.Suite.Lab.TrialCost ?? TimeLimits.TrialMean / 10;
        var time = ((trials * trialTime) + (pending.Count * StartupCost)) / Math.Min(request.Jobs, Environment.ProcessorCount);
        string which = pending.Count == request.AssignedSubmissions.Count ? "all submissions" : "all submissions that still need trials";
        if (time >= TimeSpan.FromMinutes(2))
            PrintUnlessQuiet($"If {which} were correct, their {trials:N0} trials would take about {TimeLeft.InWords(time)}; submissions that hang take longer.");
    }

    /// <summary>Runs the preview, a quick first pass with few trials, while showing its progress. Then says where its results
    /// are.</summary>
    /// <param name="trials">The number of trials of each scenario.</param>
    /// <param name="run">Does the work, and calls the given action for each finished submission.</param>
    public void WatchPreview(int trials, Action<Action<ClassSubmission>> run)
    {
        PrintUnlessQuiet($"First each submission gets {Count(trials, "trial")} of each scenario, for preliminary results.");
        console.RunWithProgress(isQuiet, "Preliminary results", request.AssignedSubmissions.Count, bar => run(_ => bar?.Increment(1)));
        PrintUnlessQuiet($"{Path.Combine(folder, "index.html")} has preliminary results after {TimeLeft.InWords(_watch.Elapsed)}; the full grade continues from there.");
    }

    /// <summary>Runs the full grading while showing its progress, which <see cref="ReportFinished"/> advances.</summary>
    public void Watch(Action run) => console.RunWithProgress(isQuiet, first: "Starting", request.AssignedSubmissions.Count, bar =>
    {
        _progressBar = bar;
        run();
    });

    /// <summary>Reports that a submission is finished, by advancing the bar or by printing its score. Any thread may call this.</summary>
    /// <param name="wasReused">Whether the result of an earlier run was reused.</param>
    public void ReportFinished(GradedSubmission graded, bool wasReused)
    {
        var (submission, result) = graded;
        lock (_lock)
        {
            if (_progressBar is null)
            {
                PrintUnlessQuiet($"{++_finishedCount}/{request.AssignedSubmissions.Count} {submission.Name}: {Outcome(graded)}");
                // Keep reused results and refusals out of the average time, because they run no trials. A refusal is the result of a
                // submission that can't be run, as after a compile error.
                bool ranNoTrials = wasReused || result is { Refusal: not null };
                string? estimate = _pending.Contains(submission.Name) ? _timeLeft?.RecordFinished(isQuick: ranNoTrials) : null;
                if (estimate is not null) PrintUnlessQuiet(estimate);
                return;
            }

            _progressBar.Increment(1);
            _progressBar.Description = Markup.Escape(submission.Name);
        }
    }

    /// <summary>Prints the totals of the run, what the instructor must still do, and where the results are.</summary>
    public void PrintSummary(IReadOnlyList<GradedSubmission> rows)
    {
        // FinalScore includes the late penalty and the instructor's adjustments. If it is null, apply just the penalty to the result.
        int withFullPoints = rows.Count(row =>
            row.Result is { } result && row.Question is null
                && (row.FinalScore ?? row.Lateness.ScoreAfterPenalty(result.Score)) >= result.MaxScore);
        int refused = rows.Count(row => row.Result?.Refusal is not null);
        int failed = rows.Count(row => row.NoResultReason == GradeState.Failed);
        int notGraded = rows.Count(row => row.NoResultReason == GradeState.NotGraded);
        string aboutFailures = failed == 0 ? "" : $"; the grader failed on {failed:N0}";
        if (notGraded > 0) PrintAlways($"{Count(notGraded, "submission")} {(notGraded == 1 ? "has" : "have")} no result yet; --resume without --only grades them.");
        PrintAlways(
            $"{request.Suite.Suite.Lab.Name}: {Count(rows.Count, "submission")}, {withFullPoints:N0} with all points, {refused:N0} not run{aboutFailures}; "
            + $"in {_watch.Elapsed.TotalSeconds:0.0} s.");
        var questions = request.Rules.Questions(rows);
        if (questions.Count > 0)
            PrintAlways($"{Count(questions.Count, "unresolved case")}: see the top of {Path.Combine(folder, "index.html")}, decide, then repeat the command with --resume.");
        foreach (string line in OpenQuestion.SuggestAttemptsBest(questions)) PrintAlways(line);
        if (request.HasPublicSeeds)
        {
            PrintUnlessQuiet(
                $"The seeds are the lab's default ones ({Seeds.Format(request.BaseSeed)}), which students can run at "
                + "home; to use secret seeds, add --seed-secret FILE.");
        }

        PrintUnlessQuiet(request.Shard is null
            ? $"{Path.Combine(folder, "index.html")} shows the class, {Path.Combine(folder, "gradebook.csv")} has the points."
            : $"This is share {request.Shard}: when all shares have finished, repeat the command with --resume and without --shard to write the overview.");
    }

    /// <summary>Prints a line, unless <c>--quiet</c> is given.</summary>
    public void PrintUnlessQuiet(string line)
    {
        if (!isQuiet) PrintAlways(line);
    }

    /// <summary>Prints a line, even with <c>--quiet</c>.</summary>
    public void PrintAlways(string line) => console.Print(line);

    // Describes a submission's score, such as "24 of 30 points", followed by anything unusual, such as "hangs in every scenario".
    private string Outcome(GradedSubmission graded)
    {
        string statusNotes = StatusNotes.Describe(graded);
        if (graded.Result is not { } result) return statusNotes;
        return new ScoreExplanation(request.Rules, graded, result).Heading + (statusNotes.Length == 0 ? "" : $"; {statusNotes}");
    }
}
