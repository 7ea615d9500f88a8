namespace Labs.Testing;

/// <summary>Writes the <c>dotnet test</c> commands that messages suggest to a student, to be pasted into a shell in the repository's
/// root.</summary>
/// <remarks>Scenario names are whole sentences, such as <c>Leader_is_elected</c>, so a command with the full name often wouldn't fit in one
/// row of a terminal. Most of this class searches for a shorter <c>--filter</c> that still selects only that scenario.</remarks>
/// <param name="Models">The earlier labs whose solutions are to be replaced by the suite's fakes (<i>models</i>).</param>
internal sealed record TestCommandLine(Lab Lab, IReadOnlyList<string> Models)
{
    // The columns that a small terminal leaves for a message, minus the two by which the summary of a test run indents each command.
    private const int WidthMax = LoggerRows.Width - 2;

    /// <summary>The submission's folder; null for the default.</summary>
    public string? Submission { get; init; }

    /// <summary>Whether the commands run the student's own tests, instead of the lab's.</summary>
    public bool IsMine { get; init; }

    public string ForAll()
    {
        string command = $"dotnet test labs/{Lab.Name}/{(IsMine ? MyTests.Folder : "tests")}";
        if (Submission is not null)
            command += $" -p:Submission={ShellWord.Quote(Submission)}";
        // Lab.WithModel lists the course's default models, which need no option. The word Lab.NoModel turns all models off.
        if (!Models.ToHashSet().SetEquals(Lab.WithModel))
            command += $" -p:WithModel={string.Join('+', Models.DefaultIfEmpty(Lab.NoModel))}";
        return command;
    }

    public string ForPart(string part) => $"{ForAll()} --filter TestCategory={part}";

    /// <summary>Returns the command for one scenario, with the simplest filter that lets it fit in a row.</summary>
    /// <remarks>If no filter fits, it uses the shortest unique excerpt of the name, or else the exact name.</remarks>
    /// <param name="all">The names of all scenarios, so that the filter can avoid matching any other.</param>
    public string ForScenario(string name, IEnumerable<string> all)
    {
        // A filter is matched against Namespace.Class.Scenario. Keep the last dot, so that a filter such as ".Leader_" can require a name
        // to begin with a word.
        string[] others = [.. all.Where(other => other != name).Select(other => $".{other}")];
        var commands = Filters(name, others).Select(WithFilter);
        return commands.FirstOrDefault(command => command.Length <= WidthMax)
            ?? WithFilter(UniqueExcerpts(name, others).MinBy(words => words.Length) ?? $"Name={name}");

        string WithFilter(string filter) => $"{ForAll()} --filter {ShellWord.Quote(filter)}";
    }

    // In a filter, bare text selects the names that contain it, 'Name!~word' selects those that don't contain the word, and '&' joins two
    // conditions. The simplest filters come first: an excerpt that no other name contains, then the exact name, then two conditions.
    private static IEnumerable<string> Filters(string name, string[] others) =>
        UniqueExcerpts(name, others).Append($"Name={name}").Concat(TwoConditions(name, others));

    private static IEnumerable<string> UniqueExcerpts(string name, string[] others) =>
        Excerpts(name).Where(words => !others.Any(other => Contains(other, words)));

    // The first condition also matches some other names, the "rivals", which the second condition rules out. For example, the filter
    // 'Leader_is & Name!~again' selects Leader_is_elected, but not Leader_is_elected_again.
    // Keep the spaces around '&': without them, Windows would drop the filter's quotation marks.
    private static IEnumerable<string> TwoConditions(string name, string[] others) =>
        from words in Excerpts(name).Append($".{name.Split('_')[0]}_")
        let rivals = Array.FindAll(others, other => Contains(other, words))
        from second in UniqueExcerpts(name, rivals).Concat(Exclusions(name, rivals))
        select $"{words} & {second}";

    // If a name is contained in longer names, no excerpt can single it out. So exclude a word that all rivals have, but the name lacks.
    // It is enough to try the words of one rival. Skip its first word, because ForScenario has prefixed that word with a dot.
    private static IEnumerable<string> Exclusions(string name, string[] rivals) =>
        from word in rivals.Take(1).SelectMany(rival => rival.Split('_').Skip(1))
        where !Contains(name, word) && rivals.All(rival => rival.Contains(word, StringComparison.Ordinal))
        select $"Name!~{word}";

    private static bool Contains(string name, string words) => name.Contains(words, StringComparison.OrdinalIgnoreCase);

    // Lists the runs of at least two consecutive words: for A_b_c, these are A_b_c, A_b and b_c, in this order. A single word isn't used,
    // because it might also match the name of a class.
    private static IEnumerable<string> Excerpts(string name)
    {
        string[] words = name.Split('_');
        for (int first = 0; first < words.Length; first++)
        {
            for (int end = words.Length; end >= first + 2; end--)
                yield return string.Join('_', words[first..end]);
        }
    }
}
