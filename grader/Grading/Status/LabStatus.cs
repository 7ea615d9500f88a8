using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A student's progress in one lab, according to the last grades and to what other runs have found since.</summary>
internal sealed class LabStatus
{
    private readonly Lab _lab;
    private readonly (LabPart Part, LabResult? Grade, WatchFinding? Watched)[] _parts;
    private readonly WatchFindings _findings;
    private readonly LabCatalog _catalog;
    private readonly Dictionary<string, string> _hashes = [];
    private readonly Dictionary<string, TestedPart> _tested = [];

    /// <summary>Reads the last grades.</summary>
    public LabStatus(LabCatalog catalog, Lab lab)
    {
        _lab = lab;
        _findings = new WatchFindings(catalog, lab.Name);
        _parts = [.. lab.Parts.Select(part => Latest(part, new LastGrades(catalog).Find(lab.Name, part.Name), _findings.Find(part.Name)))];
        _catalog = catalog;
        foreach (var (part, grade, watched) in _parts)
        {
            if (TestedPart.Find(catalog, lab, part.Name) is { } tested && IsNews(tested, grade, watched)) _tested[part.Name] = tested;
        }

        IsBegun = Skeleton.IsBegun(Path.Combine(catalog.DefaultSubmission, lab.Name)) == true || _tested.Count > 0
            || _parts.Any(part => part.Grade is not null || part.Watched is not null);
    }

    /// <summary>The lab's name.</summary>
    public string Name => _lab.Name;

    /// <summary>Whether the student has changed a file, or has run a part.</summary>
    public bool IsBegun { get; }

    private IEnumerable<LabResult> Grades => _parts.Select(part => part.Grade).OfType<LabResult>();

    private int Points => _lab.Scenarios.Sum(scenario => scenario.Points);

    private int Score => _parts.Sum(part => (part.Watched?.Points ?? 0) + (part.Grade?.Score ?? 0));

    /// <summary>Returns the points of the lab, a line for each part, and the next command.</summary>
    public IEnumerable<string> Lines()
    {
        yield return $"{Name}: {Total()}{(Grades.Any(IsOld) ? ", graded before the last update" : "")}{PassedInTests()}";
        int width = _parts.Select(part => part.Part.Title.Length).DefaultIfEmpty().Max();
        foreach (var (part, grade, watched) in _parts)
        {
            var tested = _tested.GetValueOrDefault(part.Name);
            string found = tested is null ? Describe(grade, watched) : PointsBefore(grade, watched) + tested.Describe();
            string models = Describe(tested?.Models ?? ModelsOf(grade, watched));
            string hidden = part.HiddenPoints > 0 ? $" ({Terminal.Quantity.Count(part.HiddenPoints, "hidden point")})" : "";
            yield return $"  {part.Name}  {part.Title.PadRight(width)}  {found}{models}{hidden}".TrimEnd();
        }

        yield return $"  next: {NextTest() ?? Next()}";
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
        string names = Named([.. graded.Select(part => part.Name)]);
        return $"{Score} of {points} points in {names}; the other {Points - points} are not graded yet";
    }

    private string PassedInTests()
    {
        string[] passed = [.. _tested.Where(part => part.Value.IsDone).Select(part => part.Key)];
        return passed.Length == 0 ? "" : $"; {Named(passed)} passed in dotnet test";
    }

    private static string Named(string[] parts) => $"{(parts.Length == 1 ? "part" : "parts")} {string.Join(", ", parts)}";

    // A stored run of dotnet test is later than the grade and the finding. But they may know more about today's sources.
    private bool IsNews(TestedPart tested, LabResult? grade, WatchFinding? watched)
    {
        if (tested is { Outcome.HasFailed: true, Change: null }) return true;
        if (watched is not null) return watched.Outcome == WatchOutcome.OneTrial || Doubt(watched) is not null;
        if (grade is null || !HasSameSources(grade) || IsOld(grade)) return true;
        bool hasPassedFewTrials = grade.Score == grade.MaxScore && Doubt(grade) is not null;
        return hasPassedFewTrials && tested.IsDone;
    }

    private static string PointsBefore(LabResult? grade, WatchFinding? watched)
    {
        if (watched is { Points: > 0 }) return $"{watched.Points} of {watched.Points} in watch; then ";
        return grade is { MaxScore: > 0 } ? $"{grade.Score} of {grade.MaxScore} in the last grade; then " : "";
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
        return $"{PointsBefore(grade, watched: null)}{found}{(Doubt(watched) is { } doubt ? $", {doubt}" : "")}";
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

    private string Describe(string[] models)
    {
        if (IsAsInCourse(models)) return "";
        return models.Length == 0 ? ", without a model" : $", on the model of {string.Join(" and ", models)}";
    }

    // An update may have removed a model.
    private string[] ModelsOf(LabResult? grade, WatchFinding? watched) =>
        [.. _lab.Models.Intersect(watched?.Models ?? grade?.Models ?? _lab.WithModel)];

    private bool IsAsInCourse(IReadOnlyList<string> models) => models.ToHashSet().SetEquals(_lab.WithModel);

    // The hash doesn't include the sources of a lab that a model replaces.
    private string HashOn(IReadOnlyList<string> models)
    {
        string key = string.Join(' ', models);
        if (!_hashes.ContainsKey(key))
            _hashes[key] = SubmissionCheck.HashOf(new SubmissionChoice(_catalog, null, []) { WithModel = models }, _lab);
        return _hashes[key];
    }

    private bool HasSameSources(LabResult grade) => grade.SubmissionHash == HashOn(ModelsOf(grade, null));

    private LabScenario? Listed(TestResult test) => _lab.Scenarios.FirstOrDefault(one => one.Name == test.Name);

    // An update can add a scenario or change one, and leave the points of all others as they are.
    private bool IsOld(LabResult grade) => grade.Framework != Release.Current || grade.CourseRelease != CourseRelease.Of(_catalog.Root)
        || grade.Tests.Any(test => Listed(test)?.Points != test.Points);

    // Says why a grade today may give other points; null if it won't.
    private string? Doubt(LabResult grade)
    {
        if (!HasSameSources(grade)) return "sources changed since";
        if (IsOld(grade)) return "lab updated since";
        return grade.Tests.Any(test => test.Score > 0 && test.Trials < Listed(test)!.Trials) ? "with fewer trials than a grade" : null;
    }

    private string? Doubt(WatchFinding watched)
    {
        if (watched.SourceHash != HashOn(ModelsOf(null, watched))) return "sources changed since";
        return watched.Release != _findings.Release ? "lab updated since" : null;
    }

    private ReplayLine CommandsOn(IReadOnlyList<string>? models)
    {
        var commands = new ReplayLine(Name, null, []);
        return models is null || IsAsInCourse(models) ? commands : commands.On(_lab, models);
    }

    // A student who uses dotnet test stays with it until each part has passed. Returns null for other students.
    private string? NextTest()
    {
        if (_tested.Values.LastOrDefault() is not { } last) return null;
        var open = _parts.Where(one => last.RequiredParts.Contains(one.Part.Name) && !HasPassed(one.Part, one.Grade, one.Watched));
        return open.Select(one => one.Part.Name).FirstOrDefault() is { } part
            ? new TestCommandLine(_lab, last.Models).ForPart(part)
            : CommandsOn(last.Models).Grade();
    }

    private bool HasPassed(LabPart part, LabResult? grade, WatchFinding? watched)
    {
        if (_tested.GetValueOrDefault(part.Name) is { } tested) return tested.Outcome.HasPassed;
        if (watched is not null) return watched.Outcome is WatchOutcome.OneTrial or WatchOutcome.AllTrials;
        return grade is not null && grade.Score == grade.MaxScore;
    }

    private string Next()
    {
        var failed = Array.Find(_parts, part => part.Watched?.Outcome is WatchOutcome.Failed or WatchOutcome.Unwritten);
        if (failed.Watched is not null) return CommandsOn(ModelsOf(null, failed.Watched)).Watch();
        var lost = Array.Find(_parts, part => part.Grade is { } grade && grade.Score < grade.MaxScore);
        if (lost.Grade is not null && HasSameSources(lost.Grade))
            return $"{CommandsOn(ModelsOf(lost.Grade, null)).Watch()} --part {lost.Part.Name}";
        bool isDone = Score == Points && Grades.All(grade => grade.MaxScore == 0 || Doubt(grade) is null)
            && _parts.All(part => part.Watched is not { Points: > 0 } watched || Doubt(watched) is null);
        // A student stays with a model until nothing fails on it. Then the grade that counts is next.
        string[]? chosen = _parts.Select(part => ModelsOf(part.Grade, part.Watched)).FirstOrDefault(models => !IsAsInCourse(models));
        if (!isDone) return CommandsOn(chosen).Grade();
        if (chosen is not null) return CommandsOn(null).Grade();
        return _lab.Scenarios.Any(scenario => scenario.Name.StartsWith("Search_", StringComparison.Ordinal))
            ? $"{ShellWord.Launcher} search {Name}"
            : $"{ShellWord.Launcher} grade {Name} --seed random";
    }
}
