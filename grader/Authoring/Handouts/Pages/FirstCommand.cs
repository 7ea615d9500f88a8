using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Makes sure that the first command which students are told to run names a lab that they actually have.</summary>
/// <remarks>The READMEs begin with an example of the form <c>./lab grade LAB --part A --trials 1</c>. If a course leaves that lab out,
/// pasting the example would fail, so it is rewritten for the course's first lab.</remarks>
/// <param name="files">The students' files, among which <c>labs/README.md</c> gives the order of the labs.</param>
/// <param name="labs">The labs that students get; at least one.</param>
internal sealed partial class FirstCommand(IReadOnlyList<SourceFile> files, IReadOnlyList<Lab> labs)
{
    private const string LabsPage = "labs/README.md";

    /// <summary>Returns the command without the leading <c>./lab</c>.</summary>
    public string Arguments()
    {
        var lab = FirstLab();
        string part = lab.Parts is [var first, ..] ? first.Name : "A";
        return $"grade {lab.Name} --part {part} --trials 1";
    }

    /// <summary>Replaces the first example command in <c>README.md</c> or <c>labs/README.md</c>, if it names a lab that students lack. Any
    /// other file is returned unchanged.</summary>
    public SourceFile WriteInto(SourceFile file)
    {
        if (file.Path is not ("README.md" or LabsPage)) return file;
        string text = file.Text();
        var found = Command().Match(text);
        if (!found.Success || labs.Any(lab => lab.Name == found.Groups["lab"].Value)) return file;
        return file.WithText(Command().Replace(text, Arguments(), count: 1));
    }

    // labs/README.md links to the labs in the recommended order, so take the first link to a lab that students get.
    private Lab FirstLab()
    {
        var links = files.Where(file => file.Path == LabsPage).SelectMany(PageLinks.TargetsOf);
        var listed = links.SelectMany(link => labs.Where(lab => link == $"labs/{lab.Name}/README.md"));
        return listed.FirstOrDefault(labs[0]);
    }

    [GeneratedRegex(@"(?<=\./lab )grade (?<lab>[\w-]+) --part [A-Z] --trials 1\b", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Command();
}
