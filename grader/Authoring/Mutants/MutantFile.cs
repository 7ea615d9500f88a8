using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>A <c>.mutant</c> file, with edits of the reference solution and a description of the bug.</summary>
internal sealed class MutantFile
{
    /// <summary>The extension of mutant files.</summary>
    public const string Extension = ".mutant";

    private static readonly string[] Kinds = [.. Enum.GetValues<FailureKind>().Select(FailureReport.Word)];

    private MutantFile(EditFile edits) => Edits = edits;

    /// <summary>The edits.</summary>
    public EditFile Edits { get; }

    /// <summary>The description of the bug, in a sentence.</summary>
    public string Title => Edits.Header["title"];

    /// <summary>The rule that it breaks, as a section of the paper.</summary>
    public string Rule => Edits.Header["rule"];

    /// <summary>The expected kinds of failure.</summary>
    public IReadOnlyList<string> Expect => List("expect");

    /// <summary>The ids of the lab's rules by which a search must find the bug.</summary>
    public IReadOnlyList<string> Breaks => List("breaks");

    /// <summary>The scenario with which <c>shows:</c> begins; null if there is no such line.</summary>
    public string? ShownIn => Edits.Header.GetValueOrDefault("shows")?.Split(':', ' ', ',')[0];

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">The file can't be read, or is malformed; the message names the line.</exception>
    public static MutantFile Read(UserPath path)
    {
        var file = new MutantFile(EditFile.Read(path, "title", "rule", "expect"));
        if (file.Expect.FirstOrDefault(kind => !Kinds.Contains(kind)) is { } unknown)
            throw new InputException($"{path}: 'expect' names an unknown kind '{unknown}'; kinds are {string.Join(", ", Kinds)}");
        return file;
    }

    private string[] List(string key) =>
        Edits.Header.GetValueOrDefault(key, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
