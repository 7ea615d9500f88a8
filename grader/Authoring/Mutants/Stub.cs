using System.IO.Enumeration;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Works out which scenarios a <i>stub</i> must fail and pass, from the header of the stub's file.</summary>
/// <remarks>
/// <para>A lab is divided into parts A, B, C and so on. A stub is a solution that omits one part, or one feature of a part, and is
/// otherwise correct. It shows that students can't get the points without doing the work. A solution that is simply broken would lose these
/// points too, so a stub must also show that the rest of it works.</para>
/// <para>The header always names the part, and may add further lines:</para>
/// <list type="bullet">
/// <item><c>part: C</c>: the stub must fail the scenarios of part C (normally only those that students get), and pass the first trial of
/// each scenario of parts A and B.</item>
/// <item><c>passes: x</c>: the stub need not fail scenario x of part C.</item>
/// <item><c>fails: y</c>: the stub omits only a feature, and need fail only scenario y of part C.</item>
/// <item><c>breaks: r</c>: one of the failures must be a violation of rule r, a requirement in the lab's README.</item>
/// </list>
/// </remarks>
/// <param name="File">The stub's file, for error messages.</param>
/// <param name="Fails">The scenarios that test the omitted feature, as names or wildcard patterns; empty if the whole part is
/// omitted.</param>
/// <param name="Passes">The scenarios that a stub of the whole part may pass, as names or wildcard patterns.</param>
internal sealed record Stub(string File, string Part, IReadOnlyList<string> Fails, IReadOnlyList<string> Passes)
{
    /// <summary>The ids of rules, at least one of which the stub must break; empty if any failure will do.</summary>
    public IReadOnlyList<string> Breaks { get; init; } = [];

    /// <summary>Reads the header of a stub's file.</summary>
    /// <exception cref="InputException">The header contradicts itself.</exception>
    public static Stub Of(EditFile file)
    {
        // ListOf splits a value at its commas, and is empty if the header lacks the line.
        var stub = new Stub(file.Path, file.Header["part"], file.ListOf("fails"), file.ListOf("passes")) { Breaks = file.ListOf("breaks") };
        if (stub.Fails.Count > 0 && stub.Passes.Count > 0)
            throw new InputException($"{file.Path}: 'passes:' is for a stub of a whole part, and 'fails:' for one subject; remove one of them");
        return stub;
    }

    /// <summary>Resolves the header against a suite, into the scenarios that the stub must fail and those that it must pass.</summary>
    /// <exception cref="InputException">The header names something unknown, or leaves the stub too many points.</exception>
    public StubDemands DemandsIn(Suite suite)
    {
        string[] parts = [.. suite.Lab.Parts.Select(part => part.Name)];
        if (!parts.Contains(Part, StringComparer.Ordinal))
            throw new InputException($"{File}: {suite.Lab.Name} has no part '{Part}'; {DidYouMean.Hint(Part, parts)}");

        string[] rules = [.. suite.Rules.Select(rule => rule.Id)];
        if (Breaks.Except(rules).FirstOrDefault() is { } unknown)
            throw new InputException($"{File}: {suite.Lab.Name} has no rule '{unknown}'; {DidYouMean.Hint(unknown, rules, "the README lists them")}");

        Scenario[] ofPart = [.. suite.Scenarios.Where(scenario => scenario.Part == Part)];
        var mustLose = Fails.Count > 0 ? Matching(Fails, ofPart) : AllButExempted(ofPart);
        var earlierParts = parts.TakeWhile(part => part != Part).ToHashSet(StringComparer.Ordinal);
        var earlier = suite.Scenarios.Where(scenario => earlierParts.Contains(scenario.Part));
        // Choose the evidence that the rest of the stub works:
        // - With 'breaks:', it is a violation of a named rule.
        // - For a stub of a whole part, it is passing the earlier parts, if there are any.
        // - Otherwise, it is passing one of the remaining scenarios of the stub's own part.
        bool isProvedByEarlierParts = Fails.Count == 0 && earlierParts.Count > 0;
        var others = Breaks.Count == 0 && !isProvedByEarlierParts ? ofPart.Except(mustLose).Where(scenario => !scenario.IsHidden) : [];
        return new StubDemands(MustLose: NamesOf(mustLose), MustPass: NamesOf(earlier), OthersOfPart: NamesOf(others), Breaks);
    }

    // Returns the scenarios that a stub of the whole part must fail. Those that 'passes:' exempts may be worth at most a quarter of the
    // part's points.
    private List<Scenario> AllButExempted(Scenario[] ofPart)
    {
        var exempted = Matching(Passes, ofPart);
        int exemptedPoints = exempted.Sum(scenario => scenario.Points);
        int total = ofPart.Sum(scenario => scenario.Points);
        if (4 * exemptedPoints > total)
        {
            throw new InputException(
                $"{File}: the scenarios after 'passes:' give {exemptedPoints} of the {total} points of part {Part}, but a stub may get at most a quarter; "
                + "let them check that their situation happened, or give them fewer points");
        }

        return [.. WithoutHiddenUnlessAll(ofPart).Except(exempted)];
    }

    private List<Scenario> Matching(IReadOnlyList<string> patterns, Scenario[] ofPart)
    {
        List<Scenario> matching = [];
        foreach (string pattern in patterns)
        {
            Scenario[] matches = [.. ofPart.Where(scenario => FileSystemName.MatchesSimpleExpression(pattern, scenario.Name))];
            if (matches.Length == 0)
            {
                string hint = DidYouMean.Hint(pattern, ofPart.Select(scenario => scenario.Name));
                throw new InputException($"{File}: no scenario of part {Part} matches '{pattern}'; {hint}");
            }

            matching.AddRange(WithoutHiddenUnlessAll(matches).Except(matching).ToList());
        }

        return matching;
    }

    // A scenario that is hidden from students may test any detail of a part, so a stub normally need not fail it. Hidden scenarios are kept
    // only if the list has no others.
    private static IEnumerable<Scenario> WithoutHiddenUnlessAll(Scenario[] scenarios) =>
        scenarios.All(scenario => scenario.IsHidden) ? scenarios : scenarios.Where(scenario => !scenario.IsHidden);

    private static HashSet<string> NamesOf(IEnumerable<Scenario> scenarios) =>
        scenarios.Select(scenario => scenario.Name).ToHashSet(StringComparer.Ordinal);
}

/// <summary>The names of the scenarios that a stub must fail and pass. A scenario that is in none of the sets doesn't run.</summary>
/// <param name="MustLose">The scenarios that must give the stub no points.</param>
/// <param name="MustPass">The scenarios of the earlier parts, whose first trials the stub must pass.</param>
/// <param name="OthersOfPart">Other scenarios of the stub's own part. Passing the first trial of any of them shows that the stub works. The
/// set is empty if <paramref name="Breaks"/> or the earlier parts provide that evidence.</param>
/// <param name="Breaks">The ids of rules, at least one of which the stub must break; empty if any failure will do.</param>
internal sealed record StubDemands(
    IReadOnlySet<string> MustLose, IReadOnlySet<string> MustPass, IReadOnlySet<string> OthersOfPart, IReadOnlyList<string> Breaks);
