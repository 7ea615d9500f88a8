using System.IO.Enumeration;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The header of a solution that omits one part, or a feature of it, and is right otherwise.</summary>
/// <remarks>With only <c>part: C</c>, it must lose all scenarios of C, and pass the first trial of those of A and B. <c>passes: x</c>
/// exempts the scenario x of C. With <c>fails: y</c> instead, y is the only one that it must lose. <c>breaks: r</c> demands that it fails
/// by the rule r. An instructor's hidden scenario may test any detail of a part, so a stub must lose it only if the header selects
/// nothing else.</remarks>
/// <param name="File">The solution's file, for error messages.</param>
/// <param name="Fails">The scenarios that promise the feature, as names or patterns; empty if the whole part is omitted.</param>
/// <param name="Passes">The scenarios that a stub of the whole part may pass.</param>
internal sealed record Stub(string File, string Part, IReadOnlyList<string> Fails, IReadOnlyList<string> Passes)
{
    /// <summary>The ids of rules, one of which it must break; empty for any.</summary>
    public IReadOnlyList<string> Breaks { get; init; } = [];

    /// <summary>Reads the header of a stub's file.</summary>
    /// <exception cref="InputException">The header contradicts itself.</exception>
    public static Stub Of(EditFile file)
    {
        var stub = new Stub(file.Path, file.Header["part"], file.ListOf("fails"), file.ListOf("passes")) { Breaks = file.ListOf("breaks") };
        if (stub.Fails.Count > 0 && stub.Passes.Count > 0)
            throw new InputException($"{file.Path}: 'passes:' is for a stub of a whole part, and 'fails:' for one subject; remove one of them");
        return stub;
    }

    /// <summary>Finds the scenarios that the stub must lose, and those that it must pass.</summary>
    /// <exception cref="InputException">The header names something unknown, or leaves the stub too many points.</exception>
    public StubDemands DemandsIn(Suite suite)
    {
        string[] parts = [.. suite.Lab.Parts.Select(part => part.Name)];
        if (!parts.Contains(Part, StringComparer.Ordinal))
            throw new InputException($"{File}: {suite.Lab.Name} has no part '{Part}'; {Nearest.Hint(Part, parts)}");

        string[] rules = [.. suite.Rules.Select(rule => rule.Id)];
        if (Breaks.Except(rules).FirstOrDefault() is { } unknown)
            throw new InputException($"{File}: {suite.Lab.Name} has no rule '{unknown}'; {Nearest.Hint(unknown, rules, "the README lists them")}");

        Scenario[] ofPart = [.. suite.Scenarios.Where(scenario => scenario.Part == Part)];
        var lost = Fails.Count > 0 ? Named(Fails, ofPart) : AllButPassed(ofPart);
        var earlierParts = parts.TakeWhile(part => part != Part).ToHashSet(StringComparer.Ordinal);
        var earlier = suite.Scenarios.Where(scenario => earlierParts.Contains(scenario.Part));
        // Something must show that the stub works. A broken rule does, and so do the earlier parts for a stub of a whole part. In all other
        // cases, it should pass one of the remaining scenarios of its own part.
        bool isProvedByEarlierParts = Fails.Count == 0 && earlierParts.Count > 0;
        var others = Breaks.Count == 0 && !isProvedByEarlierParts ? ofPart.Except(lost).Where(scenario => !scenario.IsHidden) : [];
        return new StubDemands(MustLose: NamesOf(lost), MustPass: NamesOf(earlier), OthersOfPart: NamesOf(others), Breaks);
    }

    private List<Scenario> AllButPassed(Scenario[] ofPart)
    {
        var passed = Named(Passes, ofPart);
        int kept = passed.Sum(scenario => scenario.Points);
        int total = ofPart.Sum(scenario => scenario.Points);
        if (4 * kept > total)
        {
            throw new InputException(
                $"{File}: the scenarios after 'passes:' give {kept} of the {total} points of part {Part}, but a stub may get at most a quarter; "
                + "let them check that their situation happened, or give them fewer points");
        }

        return [.. WithoutHiddenUnlessAll(ofPart).Except(passed)];
    }

    private List<Scenario> Named(IReadOnlyList<string> patterns, Scenario[] ofPart)
    {
        List<Scenario> named = [];
        foreach (string pattern in patterns)
        {
            Scenario[] matches = [.. ofPart.Where(scenario => FileSystemName.MatchesSimpleExpression(pattern, scenario.Name))];
            if (matches.Length == 0)
            {
                string hint = Nearest.Hint(pattern, ofPart.Select(scenario => scenario.Name));
                throw new InputException($"{File}: no scenario of part {Part} matches '{pattern}'; {hint}");
            }

            named.AddRange(WithoutHiddenUnlessAll(matches).Except(named).ToList());
        }

        return named;
    }

    private static IEnumerable<Scenario> WithoutHiddenUnlessAll(Scenario[] scenarios) =>
        scenarios.All(scenario => scenario.IsHidden) ? scenarios : scenarios.Where(scenario => !scenario.IsHidden);

    private static HashSet<string> NamesOf(IEnumerable<Scenario> scenarios) =>
        scenarios.Select(scenario => scenario.Name).ToHashSet(StringComparer.Ordinal);
}

/// <summary>What a suite must do with a stub. Scenarios in none of the sets don't run.</summary>
/// <param name="MustLose">The names of the scenarios that must give it no points.</param>
/// <param name="MustPass">The names of the earlier parts' scenarios, whose first trials it must pass.</param>
/// <param name="OthersOfPart">The names of other scenarios of its part. Passing the first trial of one shows that it works. It is empty
/// if there are <paramref name="Breaks"/>.</param>
/// <param name="Breaks">The ids of rules, one of which it must break; empty for any.</param>
internal sealed record StubDemands(
    IReadOnlySet<string> MustLose, IReadOnlySet<string> MustPass, IReadOnlySet<string> OthersOfPart, IReadOnlyList<string> Breaks);
