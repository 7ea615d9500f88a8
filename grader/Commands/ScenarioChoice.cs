using System.IO.Enumeration;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Resolves the options <c>--part</c> and <c>--scenario</c> to scenarios of a lab's suite.</summary>
/// <remarks>Users copy names from reports, which print <c>Leader_crashes</c> as <c>Leader crashes</c> (the scenario's <c>Title</c>). So
/// both forms match, and case is ignored. A renamed scenario is also found by its former names, but only if no current name matches. A
/// scenario's <c>Names</c> are its current and former names.</remarks>
internal static class ScenarioChoice
{
    /// <summary>Selects the scenarios that are in one of the given parts and match one of the patterns, in the suite's order.</summary>
    /// <param name="parts">The letters of parts of the lab, such as <c>A,C</c>; null for all parts.</param>
    /// <param name="patterns">Names, in which * matches any text; null or empty for all names.</param>
    /// <exception cref="InputException">A part is unknown, a pattern matches nothing, or the parts have no scenario.</exception>
    public static IReadOnlyList<Scenario> Choose(Suite suite, string? parts, params string[]? patterns)
    {
        string[] letters = parts?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        foreach (string letter in letters)
        {
            if (!suite.Lab.Parts.Any(part => EqualsIgnoringCase(part.Name, letter)))
                throw new InputException($"{suite.Lab.Name} has no part '{letter}'; {DidYouMean.Hint(letter, suite.Lab.Parts.Select(part => part.Name))}");
        }

        if (parts is not null && letters.Length == 0) throw new InputException("--part is empty; name a part, such as A");
        Scenario[] ofParts =
            [.. suite.Scenarios.Where(scenario => parts is null || letters.Any(letter => EqualsIgnoringCase(scenario.Part, letter)))];
        if (patterns is [_, ..]) return [.. ofParts.Intersect(patterns.SelectMany(pattern => Matching(ofParts, pattern)))];
        if (ofParts.Length > 0) return ofParts;
        throw new InputException($"part {string.Join(", ", letters)} of {suite.Lab.Name} has no scenario yet");
    }

    /// <summary>Selects like <see cref="Choose"/>, for a command whose option <c>--mine</c> runs the student's own tests.</summary>
    /// <remarks>If the student has a folder of such tests, a pattern may have been meant for those, so the error suggests that
    /// option.</remarks>
    public static IReadOnlyList<Scenario> ChooseOfLab(LabCatalog catalog, Suite suite, string? parts, string[]? patterns)
    {
        try
        {
            return Choose(suite, parts, patterns);
        }
        catch (InputException error) when (patterns is [_, ..] && Directory.Exists(MyTestsBuild.FolderOf(catalog, suite.Lab.Name)))
        {
            throw new InputException($"{error.Message}\nFor a scenario in {MyTests.Folder}, add --mine.");
        }
    }

    /// <summary>Finds a scenario by its current or a former name, without wildcards.</summary>
    /// <exception cref="InputException">There is no such scenario.</exception>
    public static Scenario Find(Suite suite, string name) => TryFind(suite, name)
        ?? throw new InputException($"{suite.Lab.Name} has no scenario '{name}'; {DidYouMean.Hint(name, suite.Scenarios.Select(scenario => scenario.Name))}");

    /// <summary>Finds a scenario like <see cref="Find"/>; returns null if there is none.</summary>
    public static Scenario? TryFind(Suite suite, string name) =>
        suite.Scenarios.FirstOrDefault(scenario => EqualsIgnoringCase(scenario.Name, name) || EqualsIgnoringCase(scenario.Title, name))
        ?? suite.Scenarios.FirstOrDefault(scenario => scenario.Names.Any(former => EqualsIgnoringCase(former, name.Replace(' ', '_'))));

    private static Scenario[] Matching(Scenario[] scenarios, string pattern)
    {
        Scenario[] chosen = [.. scenarios.Where(scenario => Matches(scenario.Name, pattern))];
        // Former names are only a fallback. Otherwise a pattern could also select scenarios whose names in reports don't match it.
        if (chosen.Length == 0) chosen = [.. scenarios.Where(scenario => scenario.Names.Any(name => Matches(name, pattern)))];
        if (chosen.Length > 0) return chosen;
        throw new InputException($"no scenario matches '{pattern}'; {DidYouMean.Hint(pattern.Replace("*", "", StringComparison.Ordinal), scenarios.Select(scenario => scenario.Name))}");
    }

    private static bool Matches(string name, string pattern) =>
        FileSystemName.MatchesSimpleExpression(pattern, name) || FileSystemName.MatchesSimpleExpression(pattern, name.Replace('_', ' '));

    private static bool EqualsIgnoringCase(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
}
