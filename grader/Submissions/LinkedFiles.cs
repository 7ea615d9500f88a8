using System.Xml;
using System.Xml.Linq;
using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Finds C# files that a student's project file links from outside <c>src</c>, to explain why code that builds for the student
/// doesn't compile in the grader.</summary>
/// <remarks>The grader ignores the project file when it compiles. So a class that comes from
/// <c>&lt;Compile Include="../Shared.cs" /&gt;</c> is missing, and the compiler alone would only report an unknown name. This is about
/// MSBuild's links, not symbolic links.</remarks>
internal static class LinkedFiles
{
    /// <summary>Returns an error that points at the first linked file in a project file; null if there is no linked file, or if the project
    /// file can't be read.</summary>
    /// <param name="root">The folder that contains the lab's folder.</param>
    /// <param name="project">The project file's path, relative to <paramref name="root"/>.</param>
    public static SourceProblem? FirstIn(string root, string project)
    {
        var includes = Read(Path.Combine(root, project))?.Descendants("Compile").Attributes("Include");
        if (includes?.FirstOrDefault(include => LeadsOutside(include.Value)) is not { } linked) return null;
        IXmlLineInfo lineInfo = linked;
        var location = new SourceLocation(project, lineInfo.LineNumber, lineInfo.LinePosition);
        // The error looks like a compiler's, with the ID that the analyzers use for C# features that a lab doesn't allow.
        return new SourceProblem(location, Rules.ForbiddenConstruct.Id, $"the linked file {linked.Value} can't be used")
        {
            Note = "The grader compiles only the C# files in the lab's folder src.",
            Help = "copy the file into src, and remove this line",
        };
    }

    private static bool LeadsOutside(string path) => path.Contains("..", StringComparison.Ordinal) || Path.IsPathRooted(path);

    // The project file is untrusted, so symbolic links and DTDs are refused. A file that is too large is read as empty, and fails to parse.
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
            // The project file only improves an error message, so grading goes on without it.
            return null;
        }
    }
}
