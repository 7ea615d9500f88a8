using System.Xml;
using System.Xml.Linq;
using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Finds the C# files that a student's project file takes from outside <c>src</c>. They explain unknown names.</summary>
internal static class LinkedFiles
{
    /// <summary>Returns an error for the first such file of a lab; null if there is none, or if the project file can't be read.</summary>
    /// <param name="root">The folder that has the lab's folder.</param>
    /// <param name="project">The project file's path in it.</param>
    public static SourceProblem? FirstIn(string root, string project)
    {
        var includes = Read(Path.Combine(root, project))?.Descendants("Compile").Attributes("Include");
        if (includes?.FirstOrDefault(include => LeadsOutside(include.Value)) is not { } linked) return null;
        IXmlLineInfo place = linked;
        var location = new SourceLocation(project, place.LineNumber, place.LinePosition);
        return new SourceProblem(location, Rules.ForbiddenConstruct.Id, $"the linked file {linked.Value} can't be used")
        {
            Note = "The grader compiles only the C# files in the lab's folder src.",
            Help = "copy the file into src, and remove this line",
        };
    }

    private static bool LeadsOutside(string path) => path.Contains("..", StringComparison.Ordinal) || Path.IsPathRooted(path);

    private static XDocument? Read(string path)
    {
        try
        {
            if (new FileInfo(path) is not { Exists: true, LinkTarget: null }) return null;
            using var content = new MemoryStream(SourceEntry.OnDisk(path).Read(SubmissionSources.FileBytesMax) ?? []);
            using var reader = XmlReader.Create(content, new XmlReaderSettings { DtdProcessing = DtdProcessing.Prohibit });
            return XDocument.Load(reader, LoadOptions.SetLineInfo);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or XmlException)
        {
            // A grade doesn't need the project file.
            return null;
        }
    }
}
