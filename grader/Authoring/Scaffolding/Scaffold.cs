using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Creates a new lab with a declaration that works, including contract, skeleton, solution and handout.</summary>
internal sealed partial class Scaffold(LabCatalog catalog)
{
    private const string Extension = ".template";

    /// <summary>Writes the files, and adds the lab to all lists of labs.</summary>
    /// <param name="kind">The folder of the template, <c>service</c> or <c>protocol</c>. Both use the same project files.</param>
    /// <returns>The new files, relative to the repository's root.</returns>
    /// <exception cref="InputException">The lab already exists, or a file can't be written.</exception>
    public IReadOnlyList<string> Write(LabName name, string kind)
    {
        if (!Directory.Exists(catalog.SolutionsFolder))
        {
            throw new InputException(
                $"this is a students' repository, without solutions; run 'labs new' in a new folder, or create the folder {NewCourse.Solutions} to make this an instructor's repository");
        }

        string lab = Path.Combine("labs", name.Folder);
        string solution = Path.Combine(Solutions, name.Folder);
        foreach (string folder in new[] { lab, solution })
        {
            if (Path.Exists(FullPath(folder))) throw new InputException($"{folder} already exists; choose another name, or delete it first");
        }

        // A page that can't be changed is refused before any file is written.
        string readme = Path.Combine(catalog.LabsFolder, "README.md");
        byte[]? newReadme = WithEntry(EditedText.Read(readme), name);
        return InputException.OnFileError<IReadOnlyList<string>>("the lab can't be written", () =>
        {
            List<string> students = [.. Fill($"{kind}/lab", lab, name), .. Fill("lab", lab, name)];
            List<string> own = [.. Fill($"{kind}/solution", solution, name), .. Fill("solution", solution, name)];
            if (newReadme is not null) OutputFile.Write(readme, newReadme);
            if (CourseLayout.VersionIn(catalog.Root) is not null) own.AddRange(Fill("course", "", name));
            AddToSolution(lab, students);
            AddToSolution(solution, own);
            return [.. students, .. own];
        });
    }

    private string Solutions => Path.GetFileName(catalog.SolutionsFolder);

    // Writes only the files that don't exist yet.
    private IEnumerable<string> Fill(string template, string target, LabName name)
    {
        var files = Kit.Files.ContentOf($"{Kit.Scaffolding}/{template}");
        foreach (var file in files.Where(file => file.Path.EndsWith(Extension, StringComparison.Ordinal)))
        {
            string path = Path.Combine(target, name.FillIn(file.Path[..^Extension.Length]).Replace('/', Path.DirectorySeparatorChar));
            if (File.Exists(FullPath(path))) continue;
            Directory.CreateDirectory(Path.GetDirectoryName(FullPath(path))!);
            File.WriteAllText(FullPath(path), name.FillIn(file.Text()).Replace("$solutions$", Solutions, StringComparison.Ordinal));
            yield return path;
        }
    }

    private void AddToSolution(string folder, IEnumerable<string> written)
    {
        // Only the students' solution has their own tests.
        var projects = written.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
            .Where(path => !path.Split(Path.DirectorySeparatorChar).Contains(MyTests.Folder)).ToList();
        if (Dotnet.Run(catalog.Root, ["sln", CourseLayout.Solution, "add", "--solution-folder", folder, .. projects]) is { } error)
            throw new InputException($"{error}; add {string.Join(", ", projects)} to {CourseLayout.Solution} with dotnet sln");
    }

    // The new lab comes after the last entry, which may span several lines. The result is null if the page has no list of labs.
    private static byte[]? WithEntry(EditedText page, LabName name)
    {
        if (Entries().Matches(page.Text) is not [.., var last]) return null;
        int number = int.Parse(last.Groups["number"].ValueSpan, System.Globalization.CultureInfo.InvariantCulture) + 1;
        string entry = $"{number}. [`{name.Folder}`]({name.Folder}/README.md): {name.Title}.{EditedText.LineBreakOf(page.Text)}";
        return page.Encode(page.Text.Insert(last.Index + last.Length, entry));
    }

    private string FullPath(string path) => Path.Combine(catalog.Root, path);

    [GeneratedRegex(
        "^(?<number>[0-9]{1,3})\\. \\[.*\\n([^\\n]+\\n)*?(?=\\r?\\n|\\z|[0-9]{1,3}\\. )",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        60_000)]
    private static partial Regex Entries();
}
