using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A student's progress in one lab: the points, a line for each <see cref="PartStatus"/>, and the command to run next.</summary>
internal sealed class LabStatus
{
    private readonly Lab _lab;
    private readonly Staleness _staleness;
    private readonly PartStatus[] _parts;

    /// <summary>Reads the stored results.</summary>
    public LabStatus(LabCatalog catalog, Lab lab)
    {
        _lab = lab;
        _staleness = new Staleness(catalog, lab);
        _parts = [.. lab.Parts.Select(part => PartStatus.Read(catalog, lab, part, _staleness))];
        // Students grade the skeleton first, and may then use only watch or dotnet test for weeks. Those 0 points must not stay on top.
        bool hasLaterResults = _parts.Any(status => status.Watched is not null || status.Tested is not null);
        if (hasLaterResults) _parts = [.. _parts.Select(status => status.WithoutGradeOfSkeleton())];
        IsBegun = Skeleton.IsBegun(Path.Combine(catalog.DefaultSubmission, lab.Name)) == true || hasLaterResults || Grades.Any();
    }

    public string Name => _lab.Name;

    /// <summary>Whether the student has changed a file, or has run a part.</summary>
    public bool IsBegun { get; }

    private IEnumerable<LabResult> Grades => _parts.Select(status => status.Grade).OfType<LabResult>();

    private int MaxScore => _lab.Scenarios.Sum(scenario => scenario.Points);

    private int Score => _parts.Sum(status => status.Score);

    /// <summary>Returns the points of the lab, a line for each part, and the next command.</summary>
    public IEnumerable<string> Lines()
    {
        yield return $"{Name}: {Total()}{(Grades.Any(_staleness.IsBeforeUpdate) ? ", graded before the last update" : "")}{PassedInTests()}";
        int width = _parts.Select(status => status.Part.Title.Length).DefaultIfEmpty().Max();
        var description = new PartDescription(_staleness);
        foreach (var status in _parts)
        {
            var part = status.Part;
            string models = DescribeModels(status.Tested?.Models ?? status.Models);
            string hidden = part.HiddenPoints > 0 ? $" ({Terminal.Quantity.Count(part.HiddenPoints, "hidden point")})" : "";
            yield return $"  {part.Name}  {part.Title.PadRight(width)}  {description.Of(status)}{models}{hidden}".TrimEnd();
        }

        yield return $"  next: {NextInDotnetTest() ?? WatchOfFailure() ?? NextWithoutFailure()}";
    }

    // A part that was not graded has not lost its points.
    private string Total()
    {
        if (!Grades.Any() && Score == 0) return "not graded yet";
        var graded = _parts.Where(status => status.GradedPoints > 0).ToList();
        int points = graded.Sum(status => status.GradedPoints);
        bool isAllGraded = points >= MaxScore || Grades.Count() == _parts.Length;
        if (isAllGraded) return LabResult.DescribePoints(Score, MaxScore, _lab.Parts.Sum(part => part.HiddenPoints));
        if (graded.Count == 0) return "only optional parts are graded";
        return $"{Score} of {points} points in {NamesOf(graded)}; the other {MaxScore - points} are not graded yet";
    }

    private string PassedInTests()
    {
        var passed = _parts.Where(status => status.Tested is { IsDone: true }).ToList();
        return passed.Count == 0 ? "" : $"; {NamesOf(passed)} passed in dotnet test";
    }

    private static string NamesOf(List<PartStatus> parts) =>
        $"{(parts.Count == 1 ? "part" : "parts")} {string.Join(", ", parts.Select(status => status.Part.Name))}";

    private string DescribeModels(string[] models)
    {
        if (IsAsInCourse(models)) return "";
        return models.Length == 0 ? ", without a model" : $", on the model of {string.Join(" and ", models)}";
    }

    // A student who uses dotnet test stays with it until each part has passed, and then grades. Returns null for other students.
    private string? NextInDotnetTest()
    {
        if (_parts.Select(status => status.Tested).OfType<TestedPart>().LastOrDefault() is not { } last) return null;
        var open = Array.Find(_parts, status => last.RequiredParts.Contains(status.Part.Name) && !status.HasPassed());
        return open is null ? CommandsOn(last.Models).Grade() : new TestCommandLine(_lab, last.Models).ForPart(open.Part.Name);
    }

    // Watch comes next if it has found a failure, or if the first part that has lost points was graded with today's sources.
    private string? WatchOfFailure()
    {
        var failed = Array.Find(_parts, status => status.Watched?.Outcome is WatchOutcome.Failed or WatchOutcome.Unwritten);
        if (failed?.Watched is { } watched) return CommandsOn(_staleness.ExistingModels(watched.Models)).Watch();
        var lost = Array.Find(_parts, status => status.Grade is { } graded && graded.Score < graded.MaxScore);
        if (lost?.Grade is not { } grade || !_staleness.HasSameSources(grade)) return null;
        return $"{CommandsOn(_staleness.ExistingModels(grade.Models)).Watch()} --part {lost.Part.Name}";
    }

    // A student stays with the chosen models until they give all points. Then comes the grade that counts, and then a hunt for rare bugs.
    private string NextWithoutFailure()
    {
        bool hasAllPoints = Score == MaxScore && !_parts.Any(status => status.HasStalePoints());
        string[]? chosenModels = _parts.Select(status => status.Models).FirstOrDefault(models => !IsAsInCourse(models));
        if (chosenModels is not null && !hasAllPoints) return CommandsOn(chosenModels).Grade();
        if (chosenModels is not null || !hasAllPoints) return CommandsOn(_lab.WithModel).Grade();
        return _lab.Scenarios.Any(scenario => scenario.Name.StartsWith("Search_", StringComparison.Ordinal))
            ? $"{ShellWord.Launcher} search {Name}"
            : $"{ShellWord.Launcher} grade {Name} --seed random";
    }

    private SuggestedCommands CommandsOn(IReadOnlyList<string> models)
    {
        var commands = new SuggestedCommands(Name, null, []);
        return IsAsInCourse(models) ? commands : commands.WithModels(_lab, models);
    }

    private bool IsAsInCourse(IReadOnlyList<string> models) => models.ToHashSet().SetEquals(_lab.WithModel);
}
