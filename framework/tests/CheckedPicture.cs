using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Labs.Testing;

namespace Labs;

/// <summary>Makes and reads the pictures of runs, and fails the test if one of them lists an event before its cause.</summary>
internal static class CheckedPicture
{
    private const string DataStart = " id=\"run\">";

    /// <summary>Writes a picture into a file.</summary>
    public static void Write(RunPage page, string path)
    {
        using (var file = File.Create(path))
            page.Write(file);
        DataIn(File.ReadAllText(path));
    }

    /// <summary>Returns a picture's HTML.</summary>
    public static string HtmlOf(RunPage page)
    {
        using var file = new MemoryStream();
        page.Write(file);
        string html = Encoding.UTF8.GetString(file.ToArray());
        DataIn(html);
        return html;
    }

    /// <summary>Returns the data that a picture's scripts show.</summary>
    public static JsonObject DataIn(string html)
    {
        byte[] packed = Convert.FromBase64String(html.Split(DataStart)[1].Split('<')[0]);
        using var json = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        var data = JsonNode.Parse(json)!.AsObject();
        // The column says how many events back each event's cause is. A run without events has no columns.
        int early = (data["cause"]?.AsArray() ?? []).Select(back => (int)back!).ToList().FindIndex(back => back < 0);
        if (early >= 0)
            NUnit.Framework.Assert.Fail($"Event {(int)data["first"]! + early} of the picture '{data["title"]}' precedes its cause.");
        return data;
    }

    /// <summary>Checks the pictures that commands have left in a folder and its subfolders.</summary>
    public static void CheckAllIn(string folder)
    {
        if (!Directory.Exists(folder))
            return;
        // Some tests leave links, or files that can't be read.
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles("*.html", options).Where(file => file.Length > 0))
        {
            string html = File.ReadAllText(file.FullName);
            if (html.Contains(DataStart, StringComparison.Ordinal))
                DataIn(html);
        }
    }
}
