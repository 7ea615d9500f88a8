namespace Labs.Testing;

/// <summary>Writes the commands that run some tests of a lab, to paste into a shell in the repository's root.</summary>
/// <param name="Lab">The lab.</param>
/// <param name="Models">The lower labs that models replace.</param>
internal sealed record TestCommandLine(Lab Lab, IReadOnlyList<string> Models)
{
    // The terminal logger indents a message, and puts a real line break at the window's edge. This width fits 80 columns.
    private const int WidthMax = 72;

    /// <summary>The submission's folder; null for the default.</summary>
    public string? Submission { get; init; }

    /// <summary>Whether the tests are the student's own.</summary>
    public bool IsMine { get; init; }

    /// <summary>Returns the command for all tests.</summary>
    public string ForAll()
    {
        string command = $"dotnet test labs/{Lab.Name}/{(IsMine ? MyTests.Folder : "tests")}";
        if (Submission is not null)
            command += $" -p:Submission={ShellWord.Quote(Submission)}";
        if (!Models.ToHashSet().SetEquals(Lab.WithModel))
            command += $" -p:WithModel={string.Join('+', Models.DefaultIfEmpty(Lab.NoModel))}";
        return command;
    }

    /// <summary>Returns the command for one part.</summary>
    public string ForPart(string part) => $"{ForAll()} --filter TestCategory={part}";

    /// <summary>Returns the command for one scenario. If its name is too long, the filter has only some of its words.</summary>
    /// <param name="name">The scenario's name.</param>
    /// <param name="all">The names of all scenarios. The filter matches no other.</param>
    public string ForScenario(string name, IEnumerable<string> all)
    {
        string[] others = [.. all.Where(other => other != name)];
        string start = $"{ForAll()} --filter ";
        var unique = Excerpts(name)
            .Where(words => !others.Any(other => other.Contains(words, StringComparison.OrdinalIgnoreCase)))
            .ToList();
        string filter = unique.Find(words => start.Length + words.Length <= WidthMax)
            ?? unique.MinBy(words => words.Length)
            ?? $"Name={name}";
        return start + ShellWord.Quote(filter);
    }

    // Those from the beginning come first, and among them the longest. A single word might match the name of a class.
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
