namespace Labs.Testing;

/// <summary>Writes the commands that run some tests of a lab, to paste into a shell in the repository's root.</summary>
internal sealed record TestCommandLine(Lab Lab, IReadOnlyList<string> Models)
{
    // The summary indents a command.
    private const int WidthMax = LoggerRows.Width - 2;

    /// <summary>The submission's folder; null for the default.</summary>
    public string? Submission { get; init; }

    public bool IsMine { get; init; }

    public string ForAll()
    {
        string command = $"dotnet test labs/{Lab.Name}/{(IsMine ? MyTests.Folder : "tests")}";
        if (Submission is not null)
            command += $" -p:Submission={ShellWord.Quote(Submission)}";
        if (!Models.ToHashSet().SetEquals(Lab.WithModel))
            command += $" -p:WithModel={string.Join('+', Models.DefaultIfEmpty(Lab.NoModel))}";
        return command;
    }

    public string ForPart(string part) => $"{ForAll()} --filter TestCategory={part}";

    /// <summary>Returns the command for one scenario. If its name is too long, the filter has only some of its words.</summary>
    /// <param name="all">The names of all scenarios. The filter matches no other.</param>
    public string ForScenario(string name, IEnumerable<string> all)
    {
        // A filter sees the full name, in which a dot marks the beginning of the scenario's.
        string[] others = [.. all.Where(other => other != name).Select(other => $".{other}")];
        var commands = Filters(name, others).Select(With);
        return commands.FirstOrDefault(command => command.Length <= WidthMax)
            ?? With(UniqueExcerpts(name, others).MinBy(words => words.Length) ?? $"Name={name}");

        string With(string filter) => $"{ForAll()} --filter {ShellWord.Quote(filter)}";
    }

    // In a filter, bare words select the names that contain them, 'Name!~word' those that don't, and '&' joins two conditions.
    // The plainest filters come first: an excerpt that no other name contains, then the exact name, then two conditions.
    private static IEnumerable<string> Filters(string name, string[] others) =>
        UniqueExcerpts(name, others).Append($"Name={name}").Concat(TwoConditions(name, others));

    private static IEnumerable<string> UniqueExcerpts(string name, string[] others) =>
        Excerpts(name).Where(words => !others.Any(other => Contains(other, words)));

    // The first condition also selects some rivals, which the second leaves out. For example, 'Leader_is & Name!~again' tells
    // Leader_is_elected from Leader_is_elected_again. Without the spaces around '&', Windows would not keep the quotation marks.
    private static IEnumerable<string> TwoConditions(string name, string[] others) =>
        from words in Excerpts(name).Append($".{name.Split('_')[0]}_")
        let rivals = Array.FindAll(others, other => Contains(other, words))
        from second in UniqueExcerpts(name, rivals).Concat(Exclusions(name, rivals))
        select $"{words} & {second}";

    // A name may be a part of longer ones, so these conditions exclude one of their words.
    private static IEnumerable<string> Exclusions(string name, string[] rivals) =>
        from word in rivals.Take(1).SelectMany(rival => rival.Split('_').Skip(1))
        where !Contains(name, word) && rivals.All(rival => rival.Contains(word, StringComparison.Ordinal))
        select $"Name!~{word}";

    private static bool Contains(string name, string words) => name.Contains(words, StringComparison.OrdinalIgnoreCase);

    // The excerpts of A_b_c are A_b_c, A_b and b_c, in this order. A single word might match the name of a class.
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
