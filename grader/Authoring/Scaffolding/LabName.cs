using System.Text.RegularExpressions;

namespace Labs.Grader.Authoring;

/// <summary>The validated name of a lab that <c>labs new</c> creates, in the spellings that the templates need.</summary>
internal sealed partial record LabName
{
    private const int LengthMax = 40;

    private LabName(string folder) => Folder = folder;

    /// <summary>The name of the folder, such as <c>kv-server</c>.</summary>
    public string Folder { get; }

    /// <summary>The name in code, such as <c>KvServer</c>.</summary>
    public string InCode => string.Concat(Folder.Split('-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>The title of the lab's README, such as <c>Kv server</c>.</summary>
    public string Title => char.ToUpperInvariant(Folder[0]) + Folder[1..].Replace('-', ' ');

    /// <summary>Validates the name that the user has typed, which becomes <see cref="Folder"/>.</summary>
    /// <exception cref="InputException">The name can't be used for a folder, a namespace and a command line.</exception>
    public static LabName Parse(string text) =>
        text.Length <= LengthMax && KebabCase().IsMatch(text)
            ? new LabName(text)
            : throw new InputException($"'{text}' can't be a lab's name; use lower-case words and digits joined by '-', at most {LengthMax} characters, such as my-lab");

    /// <summary>Replaces the placeholders for the name in a template's text or path.</summary>
    public string FillIn(string template) =>
        template.Replace("$name$", Folder, StringComparison.Ordinal)
            .Replace("$Name$", InCode, StringComparison.Ordinal)
            .Replace("$title$", Title, StringComparison.Ordinal);

    // Lower-case words joined by single hyphens. Each word begins with a letter, so none is empty, which InCode and Title rely on.
    [GeneratedRegex("^[a-z][a-z0-9]*(-[a-z][a-z0-9]*)*\\z", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex KebabCase();
}
