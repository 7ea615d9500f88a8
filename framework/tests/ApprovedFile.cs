namespace Labs;

/// <summary>Compares a text with a file of the repository. <c>LABS_APPROVE=1</c> replaces the file, except with <c>CI=true</c>.</summary>
internal static class ApprovedFile
{
    /// <summary>Whether new texts replace the approved ones.</summary>
    public static bool IsApproving =>
        Environment.GetEnvironmentVariable("LABS_APPROVE") == "1" && Environment.GetEnvironmentVariable("CI") != "true";

    /// <summary>Fails the test unless the file has this text.</summary>
    public static void Check(string text, string path)
    {
        path = Path.GetFullPath(path);
        if (IsApproving)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }

        string? approved = File.Exists(path) ? File.ReadAllText(path) : null;
        NUnit.Framework.Assert.That(
            text,
            NUnit.Framework.Is.EqualTo(approved?.Replace("\r\n", "\n", StringComparison.Ordinal)),
            $"The text differs from {path}. If that is intended, run this test with LABS_APPROVE=1, and review the file's diff.");
    }
}
