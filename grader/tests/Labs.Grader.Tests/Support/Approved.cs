namespace Labs.Grader.Tests;

/// <summary>Compares a text with its approved version, which <c>LABS_APPROVE=1</c> replaces, except with <c>CI=true</c>.</summary>
internal static class Approved
{
    /// <summary>Whether new texts replace the approved ones.</summary>
    public static bool IsApproving =>
        Environment.GetEnvironmentVariable("LABS_APPROVE") == "1" && Environment.GetEnvironmentVariable("CI") != "true";

    /// <summary>Returns the path of an approved text.</summary>
    public static string PathOf(string name) => Path.Combine(LabsProcess.Root, "Labs.Grader.Tests", name + ".approved.txt");

    /// <summary>Compares a text with the file <c>NAME.approved.txt</c>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="name">The file's name without its ending, with its folder among these tests.</param>
    public static void Check(string text, string name)
    {
        string path = PathOf(name);
        if (IsApproving)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }

        Assert.That(text, Is.EqualTo(File.ReadAllText(path)), "LABS_APPROVE=1 approves the new text.");
    }
}
