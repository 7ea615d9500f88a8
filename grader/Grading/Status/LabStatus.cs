using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A student's progress in one lab, according to the last grades and to what <c>watch</c> has found since.</summary>
internal sealed class LabStatus
{
    private readonly Lab _lab;
    private readonly (LabPart Part, LabResult? Grade, WatchFinding? Watched)[] _parts;
    private readonly WatchFindings _findings;
    private readonly Lazy<string> _hash;

    /// <summary>Reads the last grades.</summary>
    public LabStatus(LabCatalog catalog, Lab lab)
    {
        _lab = lab;
        _findings = new WatchFindings(catalog, lab.Name);
        _parts = [.. lab.Parts.Select(part => Latest(part, new LastGrades(catalog).Find(lab.Name, part.Name), _findings.Find(part.Name)))];
        _hash = new(() => SubmissionCheck.HashOf(new SubmissionChoice(catalog, null, []), lab));
        IsBegun = Skeleton.IsBegun(Path.Combine(catalog.DefaultSubmission, lab.Name)) == true
            || _parts.Any(part => part.Grade is not null || part.Watched is not null);
    }

    /// <summary>The lab's name.</summary>
    public string Name => _lab.Name;

    /// <summary>Whether the student has changed a file, or has graded a part.</summary>
    public bool IsBegun { get; }

    private IEnumerable<LabResult> Grades => _parts.Select(part => part.Grade).OfType<LabResult>();

    private int Points => _lab.Scenarios.Sum(scenario => scenario.Points);

    private int Score => _parts.Sum(part => (part.Watched?.Points ?? 0) + (part.Grade?.Score ?? 0));

    /// <summary>Returns the points of the lab, a line for each part, and the next command.</summary>
    public IEnumerable<string> Lines()
    {
        yield return $"{Name}: {Total()}";
        int width = _parts.Select(part => part.Part.Title.Length).DefaultIfEmpty().Max();
        foreach (var (part, grade, watched) in _parts)
        {
            string hidden = part.HiddenPoints > 0 ? $" ({Terminal.Quantity.Count(part.HiddenPoints, "hidden point")})" : "";
            yield return $"  {part.Name}  {part.Title.PadRight(width)}  {Describe(grade, watched)}{hidden}".TrimEnd();
        }

        yield return $"  next: {Next()}";
    }

    // A part that was not graded has not lost its points.
    private string Total()
    {
        if (!Grades.Any() && Score == 0) return "not graded yet";
        var graded = _parts.Select(part => (part.Part.Name, Points: part.Grade?.MaxScore ?? part.Watched?.Points ?? 0))
            .Where(part => part.Points > 0).ToList();
        int points = graded.Sum(part => part.Points);
        if (points >= Points || Grades.Count() == _parts.Length)
            return LabResult.DescribePoints(Score, Points, _lab.Parts.Sum(part => part.HiddenPoints));
        if (graded.Count == 0) return "only optional parts are graded";
        string names = $"{(graded.Count == 1 ? "part" : "parts")} {string.Join(", ", graded.Select(part => part.Name))}";
        return $"{Score} of {points} points in {names}; the other {Points - points} are not graded yet";
    }

    // A grade removes what watch has found, so a finding is the later one. Unless all trials have passed, it says less than a grade of the
    // same sources.
    private static (LabPart, LabResult?, WatchFinding?) Latest(LabPart part, LabResult? grade, WatchFinding? watched) => watched switch
    {
        { Outcome: WatchOutcome.AllTrials } => (part, null, watched),
        not null when watched.SourceHash == grade?.SubmissionHash
            && (watched.Outcome == WatchOutcome.OneTrial || grade.Tests.Any(test => test.IsOpen)) => (part, grade, null),
        _ => (part, grade, watched),
    };

    private string Describe(LabResult? grade, WatchFinding? watched)
    {
        if (watched is null) return grade is null ? "not graded" : Describe(grade);
        string found = watched.Outcome switch
        {
            WatchOutcome.AllTrials when watched.Points == 0 => "optional, all scenarios passed in watch",
            WatchOutcome.AllTrials => $"{watched.Points} of {watched.Points}, all scenarios passed in watch",
            WatchOutcome.OneTrial => "one trial of each scenario passed in watch",
            WatchOutcome.Unwritten => "not written yet in watch",
            _ => $"'{PlainText.Line(watched.Scenario.Replace('_', ' '))}' failed in watch",
        };
        string last = grade is { MaxScore: > 0 } ? $"{grade.Score} of {grade.MaxScore} in the last grade; then " : "";
        return $"{last}{found}{(Doubt(watched) is { } doubt ? $", {doubt}" : "")}";
    }

    private string Describe(LabResult grade)
    {
        int failed = grade.Tests.Count(test => test.IsOpen);
        bool isUnwritten = grade.Tests.All(test => test.Failures is [{ IsUnwritten: true }, ..]);
        string?[] remarks =
        [
            grade.MaxScore == 0 ? "optional" : $"{grade.Score} of {grade.MaxScore}",
            isUnwritten ? "not written yet" : failed > 0 ? $"{failed} of {grade.Tests.Count} scenarios failed" : grade.MaxScore == 0 ? "passed" : null,
            Doubt(grade),
        ];
        return string.Join(", ", remarks.OfType<string>());
    }

    // Says why a grade today may give other points; null if it won't.
    private string? Doubt(LabResult grade)
    {
        if (grade.SubmissionHash != _hash.Value) return "sources changed since";
        var listed = grade.Tests.Select(test => (Test: test, Now: _lab.Scenarios.FirstOrDefault(one => one.Name == test.Name))).ToList();
        if (grade.Framework != Release.Current || listed.Exists(one => one.Now?.Points != one.Test.Points)) return "lab updated since";
        return listed.Exists(one => one.Test.Score > 0 && one.Test.Trials < one.Now!.Trials) ? "with fewer trials than a grade" : null;
    }

    private string? Doubt(WatchFinding watched) =>
        watched.SourceHash != _hash.Value ? "sources changed since" : watched.Release != _findings.Release ? "lab updated since" : null;

    private string Next()
    {
        if (_parts.Any(part => part.Watched?.Outcome is WatchOutcome.Failed or WatchOutcome.Unwritten))
            return $"{ShellWord.Launcher} watch {Name}";
        var lost = Array.Find(_parts, part => part.Grade is { } grade && grade.Score < grade.MaxScore);
        if (lost.Grade is not null && lost.Grade.SubmissionHash == _hash.Value) return $"{ShellWord.Launcher} watch {Name} --part {lost.Part.Name}";
        bool isDone = Score == Points && Grades.All(grade => grade.MaxScore == 0 || Doubt(grade) is null)
            && _parts.All(part => part.Watched is not { Points: > 0 } watched || Doubt(watched) is null);
        if (!isDone) return $"{ShellWord.Launcher} grade {Name}";
        return _lab.Scenarios.Any(scenario => scenario.Name.StartsWith("Search_", StringComparison.Ordinal))
            ? $"{ShellWord.Launcher} search {Name}"
            : $"{ShellWord.Launcher} grade {Name} --seed random";
    }
}
