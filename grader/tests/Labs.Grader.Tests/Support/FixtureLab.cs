using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Puts the labs beside these tests into temporary courses.</summary>
internal static class FixtureLab
{
    /// <summary>Copies folders of a lab into a course, with the built suite. Windows would refuse links to them.</summary>
    public static void Copy(string lab, string course, params string[] folders)
    {
        string original = Path.Combine(LabsProcess.Root, "labs", lab);
        var sources = folders.SelectMany(folder => SourcesIn(Path.Combine(original, folder)));
        string output = Path.Combine(original, "tests", "bin", "grading", Installation.Configuration);
        var built = Directory.EnumerateFiles(output)
            .Where(file => Path.GetExtension(Path.GetFileNameWithoutExtension(file)) is ".Tests" or ".Api");
        foreach (string file in sources.Concat(built))
        {
            string copy = Path.Combine(course, "labs", lab, Path.GetRelativePath(original, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private static IEnumerable<string> SourcesIn(string folder)
    {
        var children = Directory.EnumerateDirectories(folder).Where(child => Path.GetFileName(child) is not ("bin" or "obj"));
        return Directory.EnumerateFiles(folder).Concat(children.SelectMany(SourcesIn));
    }
}
