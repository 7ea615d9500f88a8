using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Generates a small, working lab from templates for <c>labs new</c>, as a starting point for a lab's author.</summary>
/// <remarks>
/// <para>The lab has two halves. <c>labs/NAME</c> is what students get: the README, interfaces, starter code and tests. The reference
/// solution and its mutants (versions with a planted bug) go into the instructor's folder of solutions.</para>
/// <para>The templates are under <see cref="BundledFiles.TemplatesFolder"/>. Each half combines the files for the chosen kind of lab (such
/// as <c>service/lab</c>) with project files that all kinds share (<c>lab</c>). Placeholders such as <c>$name$</c> are replaced in both
/// paths and contents.</para>
/// </remarks>
internal sealed partial class Scaffold(LabCatalog catalog)
{
    private const string Extension = ".template";

    /// <summary>Writes the lab's files, and registers the lab in <c>labs/README.md</c> and the repository's <c>.sln</c> file.</summary>
    /// <param name="kind">The template's folder: <c>service</c> (clients call operations) or <c>protocol</c> (servers report
    /// events).</param>
    /// <returns>The new files, relative to the repository's root.</returns>
    /// <exception cref="InputException">The repository has no folder of solutions, the lab already exists, or a file can't be
    /// written.</exception>
    public IReadOnlyList<string> Write(LabName name, string kind)
    {
        if (!Directory.Exists(catalog.SolutionsFolder))
        {
            throw new InputException(
                $"this is a students' repository, without solutions; run 'labs new' in a new folder, or create the folder {NewCourse.Solutions} to make this an instructor's repository");
        }

        string lab = Path.Combine("labs", name.Folder);
        string solution = Path.Combine(SolutionsFolderName, name.Folder);
        foreach (string folder in new[] { lab, solution })
        {
            if (Path.Exists(FullPath(folder))) throw new InputException($"{folder} already exists; choose another name, or delete it first");
        }

        // Prepare the new README first, so that a README that can't be edited is refused before any file is written.
        string readme = Path.Combine(catalog.LabsFolder, "README.md");
        byte[]? newReadme = WithLabListed(EditedText.Read(readme), name);
        return InputException.WrapFileErrors<IReadOnlyList<string>>("the lab can't be written", () =>
        {
            List<string> studentFiles = [.. WriteTemplates($"{kind}/lab", lab, name), .. WriteTemplates("lab", lab, name)];
            List<string> instructorFiles =
                [.. WriteTemplates($"{kind}/solution", solution, name), .. WriteTemplates("solution", solution, name)];
            if (newReadme is not null) OutputFile.Write(readme, newReadme);
            // Only a course that uses the NuGet packages has a version file; a clone of Labs has none. Such a course gets its general
            // pages, such as labs/README.md, and its settings with its first lab. For later labs, these files exist and are skipped.
            if (CourseLayout.VersionIn(catalog.Root) is not null) instructorFiles.AddRange(WriteTemplates("course", target: "", name));
            AddToSlnFile(lab, studentFiles);
            AddToSlnFile(solution, instructorFiles);
            return [.. studentFiles, .. instructorFiles];
        });
    }

    private string SolutionsFolderName => Path.GetFileName(catalog.SolutionsFolder);

    // Instantiates a folder of templates, skips files that already exist, and yields the paths of the new ones. As an iterator, it writes
    // nothing until it is enumerated.
    private IEnumerable<string> WriteTemplates(string template, string target, LabName name)
    {
        var files = BundledFiles.Files.ReadFolder($"{BundledFiles.TemplatesFolder}/{template}");
        foreach (var file in files.Where(file => file.Path.EndsWith(Extension, StringComparison.Ordinal)))
        {
            string path = Path.Combine(target, name.FillIn(file.Path[..^Extension.Length]).Replace('/', Path.DirectorySeparatorChar));
            if (File.Exists(FullPath(path))) continue;
            Directory.CreateDirectory(Path.GetDirectoryName(FullPath(path))!);
            File.WriteAllText(
                FullPath(path), name.FillIn(file.Text()).Replace("$solutions$", SolutionsFolderName, StringComparison.Ordinal));
            yield return path;
        }
    }

    private void AddToSlnFile(string folder, IEnumerable<string> written)
    {
        // The project for a student's own tests belongs only in the .sln file of the students' repository.
        var projects = written.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
            .Where(path => !path.Split(Path.DirectorySeparatorChar).Contains(MyTests.Folder)).ToList();
        // Dotnet.Run returns null on success.
        if (Dotnet.Run(catalog.Root, ["sln", CourseLayout.Solution, "add", "--solution-folder", folder, .. projects]) is { } error)
            throw new InputException($"{error}; add {string.Join(", ", projects)} to {CourseLayout.Solution} with dotnet sln");
    }

    // Returns the README with the lab appended to its numbered list of labs, in the file's encoding; null if it has no such list.
    private static byte[]? WithLabListed(EditedText page, LabName name)
    {
        if (Entries().Matches(page.Text) is not [.., var last]) return null;
        int number = int.Parse(last.Groups["number"].ValueSpan, System.Globalization.CultureInfo.InvariantCulture) + 1;
        string entry = $"{number}. [`{name.Folder}`]({name.Folder}/README.md): {name.Title}.{EditedText.LineBreakOf(page.Text)}";
        return page.Encode(page.Text.Insert(last.Index + last.Length, entry));
    }

    private string FullPath(string path) => Path.Combine(catalog.Root, path);

    // Matches a list item that begins with a link, such as "4. [`raft`](raft/README.md): ...", with its continuation lines and its final
    // line break. The item ends before a blank line, the end of the text, or the next item.
    [GeneratedRegex(
        "^(?<number>[0-9]{1,3})\\. \\[.*\\n([^\\n]+\\n)*?(?=\\r?\\n|\\z|[0-9]{1,3}\\. )",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        60_000)]
    private static partial Regex Entries();
}
