using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Writes one lab's section of <c>labs status</c>: the student's points, a line for each part, and the command to run
/// next.</summary>
/// <remarks>
/// <para>Nothing is compiled or run. For each <i>part</i> (a stage of the lab: A, B, ...), a <see cref="PartStatus"/> has up to three
/// stored results, from the oldest to the latest: <c>Grade</c> from <c>labs grade</c>, <c>Watched</c> from <c>labs watch</c>, and
/// <c>Tested</c> from <c>dotnet test</c>. Only a grade and a pass of all trials in <c>watch</c> give points.</para>
/// <para>A <i>model</i> is a fake that replaces the student's solution of an earlier lab. <c>Lab.WithModel</c> lists the models that the
/// course uses by default. A student may choose others, and the status and the suggested command then say so.</para>
/// </remarks>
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
        // Students often grade the skeleton (the starter code) first, and then use only watch or dotnet test for weeks. Once there are such
        // results, drop that grade, so that its 0 points don't remain the lab's headline.
        bool hasLaterResults = _parts.Any(status => status.Watched is not null || status.Tested is not null);
        if (hasLaterResults) _parts = [.. _parts.Select(status => status.WithoutGradeOfSkeleton())];
        // Skeleton.IsBegun compares the student's files with the starter code. It returns null if the lab is not from a handout.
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
            // Hidden points belong to the instructor's scenarios that the student's copy of the lab lacks. MaxScore doesn't include them.
            string hidden = part.HiddenPoints > 0 ? $" ({Terminal.Quantity.Count(part.HiddenPoints, "hidden point")})" : "";
            yield return $"  {part.Name}  {part.Title.PadRight(width)}  {description.Of(status)}{models}{hidden}".TrimEnd();
        }

        yield return $"  next: {NextInDotnetTest() ?? NextAfterFailure() ?? NextWithoutFailure()}";
        if (WayAroundMissingLabs() is { } way) yield return way;
    }

    // If a part is blocked by an unfinished earlier lab that has a model, suggests going on with that model. Otherwise returns null.
    private string? WayAroundMissingLabs()
    {
        var blocked = Array.Find(_parts, status => _lab.Models.Intersect(status.MissingLabs).Any());
        if (blocked is null) return null;
        string[] missing = [.. _lab.Models.Where(blocked.MissingLabs.Contains)];
        string command = blocked.Tested is { } tested
            ? new TestCommandLine(_lab, [.. tested.Models, .. missing]).ForPart(blocked.Part.Name)
            : $"{CommandsWithModels([.. blocked.Models, .. missing]).Watch()} --part {blocked.Part.Name}";
        return $"  or, on the model of {string.Join(" and ", missing)}: {command}";
    }

    // Ungraded parts must not look like lost points. So a partly graded lab gets its score out of the graded parts' points only.
    private string Total()
    {
        if (!Grades.Any() && Score == 0) return "not graded yet";
        // GradedPoints is the most that a part's Score could have been. It is 0 if the part is not graded, or is optional.
        var graded = _parts.Where(status => status.GradedPoints > 0).ToList();
        int points = graded.Sum(status => status.GradedPoints);
        bool isAllGraded = points >= MaxScore || Grades.Count() == _parts.Length;
        if (isAllGraded) return LabResult.DescribePoints(Score, MaxScore, _lab.Parts.Sum(part => part.HiddenPoints));
        if (graded.Count == 0) return "only optional parts are graded";
        return $"{Score} of {points} points in {NamesOf(graded)}; the other {MaxScore - points} are not graded yet";
    }

    private string PassedInTests()
    {
        // IsDone means that the current sources have passed all scenarios, with as many trials as in a grade.
        var passed = _parts.Where(status => status.Tested is { IsDone: true }).ToList();
        return passed.Count == 0 ? "" : $"; {NamesOf(passed)} passed in dotnet test";
    }

    private static string NamesOf(List<PartStatus> parts) =>
        $"{(parts.Count == 1 ? "part" : "parts")} {string.Join(", ", parts.Select(status => status.Part.Name))}";

    private string DescribeModels(string[] models)
    {
        if (AreCourseDefault(models)) return "";
        return models.Length == 0 ? ", without a model" : $", on the model of {string.Join(" and ", models)}";
    }

    // A student who uses dotnet test is sent to the first required part that hasn't passed, and to a grade once all have passed. Returns
    // null if no part shows a result of dotnet test.
    private string? NextInDotnetTest()
    {
        if (_parts.Select(status => status.Tested).OfType<TestedPart>().LastOrDefault() is not { } tested) return null;
        // Each result lists all of the lab's required parts, which are those that give points.
        var unfinished = Array.Find(_parts, status => tested.RequiredParts.Contains(status.Part.Name) && !status.HasPassed());
        return unfinished is null
            ? CommandsWithModels(tested.Models).Grade()
            : new TestCommandLine(_lab, tested.Models).ForPart(unfinished.Part.Name);
    }

    // Suggests watch in two cases, and otherwise returns null:
    // - watch has found a failure or unwritten code;
    // - the first part that lost points was graded with the current sources, so its failure still stands.
    private string? NextAfterFailure()
    {
        var failed = Array.Find(_parts, status => status.Watched?.Outcome is WatchOutcome.Failed or WatchOutcome.Unwritten);
        // ExistingModels drops the stored models that an update of the lab has removed.
        if (failed?.Watched is { } watched) return CommandsWithModels(_staleness.ExistingModels(watched.Models)).Watch();
        var firstWithLostPoints = Array.Find(_parts, status => status.Grade is { } graded && graded.Score < graded.MaxScore);
        if (firstWithLostPoints?.Grade is not { } grade || !_staleness.HasSameSources(grade)) return null;
        return $"{CommandsWithModels(_staleness.ExistingModels(grade.Models)).Watch()} --part {firstWithLostPoints.Part.Name}";
    }

    // Leads the student through three stages:
    // 1. A grade with the models that the student has chosen, if any, until it gives all points.
    // 2. The grade that counts, with the course's default models, until it gives all points.
    // 3. New seeds, to look for rare bugs. "search" does this if the lab has randomized scenarios, whose names begin with "Search_".
    private string NextWithoutFailure()
    {
        // Points are stale if the sources or the lab have changed since, or if they were earned with too few trials.
        bool hasAllPoints = Score == MaxScore && !_parts.Any(status => status.HasStalePoints());
        string[]? chosenModels = _parts.Select(status => status.Models).FirstOrDefault(models => !AreCourseDefault(models));
        if (chosenModels is not null && !hasAllPoints) return CommandsWithModels(chosenModels).Grade();
        if (chosenModels is not null || !hasAllPoints) return CommandsWithModels(_lab.WithModel).Grade();
        return _lab.Scenarios.Any(scenario => scenario.Name.StartsWith("Search_", StringComparison.Ordinal))
            ? $"{ShellWord.Launcher} search {Name}"
            : $"{ShellWord.Launcher} grade {Name} --seed random";
    }

    private SuggestedCommands CommandsWithModels(IReadOnlyList<string> models)
    {
        var commands = new SuggestedCommands(Name, Submission: null, WithReference: []);
        return AreCourseDefault(models) ? commands : commands.WithModels(_lab, models);
    }

    private bool AreCourseDefault(IReadOnlyList<string> models) => models.ToHashSet().SetEquals(_lab.WithModel);
}
