using System.Xml.Linq;

namespace Labs.Grader.Tests;

/// <summary>Lists the major versions of the packages that Labs passes on, so that other code can be compiled against them.</summary>
internal static class PackageSurface
{
    public static IEnumerable<SurfaceItem> Of(string root)
    {
        var passedOn = Directory.EnumerateDirectories(Path.Combine(root, "framework"), "Labs*")
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.csproj"))
            .Append(Path.Combine(root, "labs", "Suites.props"))
            .SelectMany(project => XDocument.Load(project).Descendants("PackageReference"))
            .Where(reference => reference.Attribute("PrivateAssets") is null)
            .Select(NameOf)
            .ToHashSet();
        var versions = XDocument.Load(Path.Combine(root, "Directory.Packages.props")).Descendants("PackageVersion")
            .Where(package => passedOn.Contains(NameOf(package)))
            .Select(package => $"{NameOf(package)} {MajorVersionOf(package)}");
        return SurfaceItem.Of("packages", versions);
    }

    private static string NameOf(XElement package) => package.Attribute("Include")!.Value;

    // Before 1.0, each minor version may break programs.
    private static string MajorVersionOf(XElement package)
    {
        string[] numbers = package.Attribute("Version")!.Value.Split('.');
        return numbers[0] == "0" ? $"0.{numbers[1]}" : numbers[0];
    }
}
