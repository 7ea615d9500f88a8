using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Copies a lab's built suite into a handout, so that students need no build before their first grade.</summary>
internal static class SuiteCopy
{
    /// <summary>Lists the assemblies with their symbols, and the hash of their sources.</summary>
    /// <exception cref="InputException">The suite can't be built.</exception>
    /// <exception cref="Testing.LabException">The lab's <c>lab.json</c> doesn't fit its suite.</exception>
    public static IEnumerable<SourceFile> Of(LabCatalog catalog, string lab) => catalog.Open(lab).Files.Binaries()
        .Select(path => new SourceFile(Path.GetFileName(path), File.ReadAllBytes(path)))
        .Append(SourceFile.OfText(CourseLayout.SuiteStamp, SuiteInputs.HashOf(catalog.LabsFolder, lab)))
        .Select(file => file.In($"{CourseLayout.Suites}/{lab}"));
}
