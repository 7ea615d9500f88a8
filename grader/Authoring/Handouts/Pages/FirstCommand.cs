using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The command with which students begin. It names a lab that their handout has, so that they can paste it.</summary>
internal sealed partial class FirstCommand(IReadOnlyList<SourceFile> files, IReadOnlyList<Lab> labs)
{
    private const string LabsPage = "labs/README.md";

    /// <summary>Returns the command, without the launcher.</summary>
    public string Arguments()
    {
        var lab = FirstLab();
        string part = lab.Parts is [var first, ..] ? first.Name : "A";
        return $"grade {lab.Name} --part {part} --trials 1";
    }

    /// <summary>Returns a file with the command filled in, if it is a front page whose first command names none of the labs.</summary>
    public SourceFile WriteInto(SourceFile file)
    {
        if (file.Path is not ("README.md" or LabsPage)) return file;
        string text = file.Text();
        var found = Command().Match(text);
        if (!found.Success || labs.Any(lab => lab.Name == found.Groups["lab"].Value)) return file;
        return file.WithText(Command().Replace(text, Arguments(), count: 1));
    }

    // The page lists the labs in the recommended order.
    private Lab FirstLab()
    {
        var links = files.Where(file => file.Path == LabsPage).SelectMany(PageLinks.TargetsOf);
        var listed = links.SelectMany(link => labs.Where(lab => link == $"labs/{lab.Name}/README.md"));
        return listed.FirstOrDefault(labs[0]);
    }

    [GeneratedRegex(@"(?<=\./lab )grade (?<lab>[\w-]+) --part [A-Z] --trials 1\b", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Command();
}
