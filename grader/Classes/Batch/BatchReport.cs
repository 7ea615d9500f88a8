using System.Diagnostics;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Prints the progress of a class, as a bar on a terminal or as one line per student, and a summary.</summary>
internal sealed class BatchReport(IAnsiConsole console, BatchRequest request, string folder, bool isQuiet)
{
    // The time to compile a submission and start a worker for it.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private IReadOnlySet<string> _pending = new HashSet<string>();
    private TimeLeft? _left;
    private ProgressTask? _progress;
    private int _done;

    /// <summary>Prints how the class is read, and which submission counts for whom.</summary>
    /// <param name="hasFolder">Whether the table was written to the folder for the results.</param>
    /// <param name="checklist">What will change the points.</param>
    public void PrintDryRun(ImportReport import, bool hasFolder, Checklist checklist)
    {
        foreach (string line in import.Facts.Append("").Concat(import.Table.Lines()).Concat(import.Warnings())) Print(line);
        foreach (string line in checklist.Lines()) Print(line);
        foreach (string line in import.QuestionLines(hasFolder ? folder : null)) Write(line);
        foreach (string line in OpenQuestion.Shortcut(import.Questions)) Write(line);
        string table = hasFolder ? $" {Path.Combine(folder, MatchingTable.FileName)} has the whole table." : "";
        Write($"{request.Suite.Suite.Lab.Name}: {Count(request.Submissions.Count, "submission")} to grade; no trial was run.{table}");
    }

    /// <summary>Prints the work ahead, with an estimate of the time.</summary>
    /// <param name="pending">The names of the submissions that need trials.</param>
    public void Begin(IReadOnlySet<string> pending)
    {
        _pending = pending;
        _left = new TimeLeft(request.Share.Count, kept: request.Share.Count - pending.Count);
        Print(
            $"Grading {Count(request.Share.Count, "submission")} for {request.Suite.Suite.Lab.Name}: "
            + $"{Count(request.Scenarios.Count, "scenario")}, "
            + $"{(request.Secret is null ? "base seed" : "secret seed set")} {Seeds.Format(request.BaseSeed)}, "
            + $"{Count(request.Jobs, "submission")} at a time.");
        if (pending.Count == 0) return;

        long trials = pending.Count * request.Scenarios.Sum(scenario => (long)request.TrialsOf(scenario));
        var trialTime = request.Suite.Suite.Lab.TrialCost ?? TimeLimits.TrialMean / 10;
        var time = ((trials * trialTime) + (pending.Count * StartTime)) / Math.Min(request.Jobs, Environment.ProcessorCount);
        string which = pending.Count == request.Share.Count ? "all submissions" : "all submissions that still need trials";
        if (time >= TimeSpan.FromMinutes(2))
            Print($"If {which} were correct, their {trials:N0} trials would take about {TimeLeft.InWords(time)}; submissions that hang take longer.");
    }

    /// <summary>Shows the progress of the preview, and where to find it.</summary>
    /// <param name="trials">The number of trials of each scenario.</param>
    /// <param name="run">The work, which gets a callback for each finished student.</param>
    public void WatchPreview(int trials, Action<Action<ClassSubmission>> run)
    {
        Print($"First each submission gets {Count(trials, "trial")} of each scenario, for preliminary results.");
        console.Watch(isQuiet, "Preliminary results", request.Share.Count, bar => run(_ => bar?.Increment(1)));
        Print($"{Path.Combine(folder, "index.html")} has preliminary results after {TimeLeft.InWords(_watch.Elapsed)}; the full grade continues from there.");
    }

    /// <summary>Shows the progress of the grading.</summary>
    public void Watch(Action run) => console.Watch(isQuiet, "Starting", request.Share.Count, bar =>
    {
        _progress = bar;
        run();
    });

    /// <summary>Prints that a submission is finished, with the points that count.</summary>
    public void Finished(GradedSubmission graded, bool existed)
    {
        var (submission, result) = graded;
        lock (_lock)
        {
            if (_progress is null)
            {
                Print($"{++_done}/{request.Share.Count} {submission.Name}: {Outcome(graded)}");
                // Submissions that can't run don't help to estimate the time of the others.
                bool isQuick = existed || result is { Refusal: not null };
                string? left = _pending.Contains(submission.Name) ? _left?.Finished(isQuick) : null;
                if (left is not null) Print(left);
                return;
            }

            _progress.Increment(1);
            _progress.Description = Markup.Escape(submission.Name);
        }
    }

    /// <summary>Prints the summary line.</summary>
    public void PrintSummary(IReadOnlyList<GradedSubmission> rows)
    {
        int full = rows.Count(row =>
            row.Result is { } result && row.Question is null && (row.FinalScore ?? row.Lateness.ScoreOf(result.Score)) >= result.MaxScore);
        int refused = rows.Count(row => row.Result?.Refusal is not null);
        int failed = rows.Count(row => row.Absence == GradeState.Failed);
        int waiting = rows.Count(row => row.Absence == GradeState.NotGraded);
        string grader = failed == 0 ? "" : $"; the grader failed on {failed:N0}";
        if (waiting > 0) Write($"{Count(waiting, "submission")} {(waiting == 1 ? "has" : "have")} no result yet; --resume without --only grades them.");
        Write(
            $"{request.Suite.Suite.Lab.Name}: {Count(rows.Count, "submission")}, {full:N0} with all points, {refused:N0} not run{grader}; "
            + $"in {_watch.Elapsed.TotalSeconds:0.0} s.");
        var questions = request.Rules.Questions(rows);
        if (questions.Count > 0)
            Write($"{Count(questions.Count, "unresolved case")}: see the top of {Path.Combine(folder, "index.html")}, decide, then repeat the command with --resume.");
        foreach (string line in OpenQuestion.Shortcut(questions)) Write(line);
        if (request.HasOpenSeeds)
        {
            Print(
                $"The seeds are the lab's default ones ({Seeds.Format(request.BaseSeed)}), which students can run at "
                + "home; to use secret seeds, add --seed-secret FILE.");
        }

        Print(request.Shard is null
            ? $"{Path.Combine(folder, "index.html")} shows the class, {Path.Combine(folder, "gradebook.csv")} has the points."
            : $"This is share {request.Shard}: when all shares have finished, repeat the command with --resume and without --shard to write the overview.");
    }

    /// <summary>Prints a line, unless only the summary is wanted.</summary>
    public void Print(string line)
    {
        if (!isQuiet) Write(line);
    }

    /// <summary>Prints a line, even if only the summary is wanted.</summary>
    public void Write(string line) => console.Print(line);

    private string Outcome(GradedSubmission graded)
    {
        string words = Standing.Of(graded);
        if (graded.Result is not { } result) return words;
        return new ReportTerms(request.Rules, graded, result).Heading + (words.Length == 0 ? "" : $"; {words}");
    }
}
