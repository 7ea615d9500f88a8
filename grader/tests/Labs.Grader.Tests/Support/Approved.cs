namespace Labs.Grader.Tests;

/// <summary>The approved texts of these tests.</summary>
internal static class Approved
{
    /// <summary>Returns the path of an approved text.</summary>
    public static string PathOf(string name) => Path.Combine(LabsProcess.Root, "Labs.Grader.Tests", name + ".approved.txt");

    /// <summary>Compares a text with the file <c>NAME.approved.txt</c>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="name">The file's name without its ending, with its folder among these tests.</param>
    public static void Check(string text, string name) => ApprovedFile.Check(text, PathOf(name));
}
