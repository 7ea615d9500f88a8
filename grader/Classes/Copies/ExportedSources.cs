using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Lays out the sources of a class for another plagiarism detector, such as JPlag, with a folder for each submission.</summary>
/// <remarks>Such a tool would take two versions of one student's work for copies, so it gets only the version that counts.</remarks>
internal static class ExportedSources
{
    /// <summary>Lists the files, with their paths in the output folder.</summary>
    public static SourceFile[] Of(IEnumerable<ComparedSubmission> submissions, IEnumerable<SourceFile> skeleton)
    {
        var taken = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        return submissions.SelectMany(one => In(Reserve($"submissions/{one.Folder}", extension: ""), one.Versions[0].Files))
            .Concat(In("skeleton", skeleton)).ToArray();

        IEnumerable<SourceFile> In(string folder, IEnumerable<SourceFile> files) => files.Select(file =>
            file with { Path = Reserve($"{folder}/{Path.ChangeExtension(file.Path, null)}", Path.GetExtension(file.Path)) });

        // Different names, such as 'A?.cs' and 'A*.cs', can have the same safe form. All but the first get a number.
        string Reserve(string stem, string extension) => Enumerable.Range(1, int.MaxValue)
            .Select(number => SafeName.OfPath(number == 1 ? stem + extension : $"{stem}-{number}{extension}")).First(taken.Add);
    }
}
