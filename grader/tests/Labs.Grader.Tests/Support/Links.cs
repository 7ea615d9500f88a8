namespace Labs.Grader.Tests;

/// <summary>Makes symbolic links for the tests that are about them.</summary>
internal static class Links
{
    /// <summary>Makes a link. Skips the test if the user may not, as on Windows without Developer Mode. The gate allows no skip.</summary>
    public static void Create(string path, string target)
    {
        try
        {
            if (Directory.Exists(target))
                Directory.CreateSymbolicLink(path, target);
            else
                File.CreateSymbolicLink(path, target);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Assert.Ignore($"This test needs the right to make symbolic links: {error.Message}");
        }

        // Wine reports success, but makes no link.
        if (new FileInfo(path).LinkTarget is null) Assert.Ignore("This test needs symbolic links.");
    }
}
