using System.IO.Enumeration;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Selects the scenarios that the command line names.</summary>
internal static class ScenarioChoice
{
    /// <summary>Selects the scenarios of some parts whose names match one of some patterns.</summary>
    /// <param name="parts">The parts' letters, separated by commas; null for all parts.</param>
    /// <param name="patterns">Names, in which * matches any text; null or none for all names.</param>
    /// <exception cref="InputException">There is no such part or scenario.</exception>
    public static IReadOnlyList<Scenario> Choose(Suite suite, string? parts, params string[]? patterns)
    {
        string[] letters = parts?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        foreach (string letter in letters)
        {
            if (!suite.Lab.Parts.Any(part => IsSame(part.Name, letter)))
                throw new InputException($"{suite.Lab.Name} has no part '{letter}'; {Nearest.Hint(letter, suite.Lab.Parts.Select(part => part.Name))}");
        }

        if (parts is not null && letters.Length == 0) throw new InputException("--part is empty; name a part, such as A");
        Scenario[] ofParts = [.. suite.Scenarios.Where(scenario => parts is null || letters.Any(letter => IsSame(scenario.Part, letter)))];
        if (patterns is [_, ..]) return [.. ofParts.Intersect(patterns.SelectMany(pattern => Matching(ofParts, pattern)))];
        if (ofParts.Length > 0) return ofParts;
        throw new InputException($"part {string.Join(", ", letters)} of {suite.Lab.Name} has no scenario yet");
    }

    /// <summary>Selects scenarios like <see cref="Choose"/>, for a command that also has <c>--mine</c>.</summary>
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

    /// <summary>Finds a scenario by its name, or by one that it had before.</summary>
    /// <exception cref="InputException">There is no such scenario.</exception>
    public static Scenario Find(Suite suite, string name) => TryFind(suite, name)
        ?? throw new InputException($"{suite.Lab.Name} has no scenario '{name}'; {Nearest.Hint(name, suite.Scenarios.Select(scenario => scenario.Name))}");

    /// <summary>Finds a scenario like <see cref="Find"/>; returns null if there is none.</summary>
    public static Scenario? TryFind(Suite suite, string name) =>
        suite.Scenarios.FirstOrDefault(scenario => IsSame(scenario.Name, name) || IsSame(scenario.Title, name))
        ?? suite.Scenarios.FirstOrDefault(scenario => scenario.Names.Any(former => IsSame(former, name.Replace(' ', '_'))));

    private static Scenario[] Matching(Scenario[] scenarios, string pattern)
    {
        Scenario[] chosen = [.. scenarios.Where(scenario => Matches(scenario.Name, pattern))];
        // Former names count only now, so that they don't add to what a pattern selects by the names that reports show.
        if (chosen.Length == 0) chosen = [.. scenarios.Where(scenario => scenario.Names.Any(name => Matches(name, pattern)))];
        if (chosen.Length > 0) return chosen;
        throw new InputException($"no scenario matches '{pattern}'; {Nearest.Hint(pattern.Replace("*", "", StringComparison.Ordinal), scenarios.Select(scenario => scenario.Name))}");
    }

    private static bool Matches(string name, string pattern) =>
        FileSystemName.MatchesSimpleExpression(pattern, name) || FileSystemName.MatchesSimpleExpression(pattern, name.Replace('_', ' '));

    private static bool IsSame(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
}
