using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>The approved texts of these tests.</summary>
internal static class Approved
{
    public static void Check(string text, string name)
    {
        string folder = TestContext.CurrentContext.Test.Namespace!.Split('.')[^1];
        string path = Path.Combine(Submissions.Root, "framework", "tests", "Labs.Testing.Tests", folder, name + ".approved.txt");
        ApprovedFile.Check(text, path);
    }
}
