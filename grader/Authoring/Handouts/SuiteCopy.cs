using System.Reflection.Metadata;
using System.Security.Cryptography;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Copies a lab's built suite into a handout, so that students need no build before their first grade.</summary>
internal static class SuiteCopy
{
    /// <summary>Lists the assemblies with their symbols, and the hash of their sources.</summary>
    /// <exception cref="InputException">The suite is not built from its present sources.</exception>
    /// <exception cref="Testing.LabException">The lab's <c>lab.json</c> doesn't fit its suite.</exception>
    public static IEnumerable<SourceFile> Of(LabCatalog catalog, string lab)
    {
        var suite = catalog.Open(lab);
        if (SuiteBuild.IsInClone(catalog)) RefuseOutdated(lab, suite);
        return suite.Files.Binaries()
            .Select(path => new SourceFile(Path.GetFileName(path), File.ReadAllBytes(path)))
            .Append(SourceFile.OfText(CourseLayout.SuiteStamp, SuiteInputs.HashOf(catalog.LabsFolder, lab)))
            .Select(file => file.In($"{CourseLayout.Suites}/{lab}"));
    }

    // A build goes by the times of files, which a copy may keep. The symbols have the hash of each file that was compiled.
    private static void RefuseOutdated(string lab, BuiltSuite suite)
    {
        var compiled = suite.Files.Binaries().Where(path => path.EndsWith(".pdb", StringComparison.Ordinal)).SelectMany(Hashes).ToHashSet();
        var changed = suite.Sources.FirstOrDefault(source => source.Path.EndsWith(".cs", StringComparison.Ordinal)
            && !compiled.Contains(Convert.ToHexString(SHA256.HashData(source.Content))));
        if (changed is not null)
            throw new InputException($"the suite of {lab} was built without the present labs/{lab}/{changed.Path}; delete labs/{lab}/tests/bin and labs/{lab}/tests/obj, and try again");
    }

    private static List<string> Hashes(string symbols)
    {
        using var provider = MetadataReaderProvider.FromPortablePdbStream(File.OpenRead(symbols));
        var reader = provider.GetMetadataReader();
        return [.. reader.Documents.Select(document => Convert.ToHexString(reader.GetBlobBytes(reader.GetDocument(document).Hash)))];
    }
}
