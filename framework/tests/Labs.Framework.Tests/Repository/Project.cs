using System.Xml.Linq;

namespace Labs.Repository.Tests;

/// <summary>The references of a project file.</summary>
/// <param name="Path">The path of the project file, relative to the root.</param>
/// <param name="References">The projects whose assemblies it references, relative to the root. Patterns are not expanded.</param>
/// <param name="Packages">The packages that become part of its output, without analyzers.</param>
internal sealed record Project(string Path, IReadOnlyList<string> References, IReadOnlyList<string> Packages)
{
    public static Project Parse(RepositoryFile file)
    {
        var items = XDocument.Parse(file.Text).Descendants("ItemGroup").Elements()
            .Where(item => item.Attribute("Include") is not null)
            .ToList();
        return new Project(
            file.Path,
            [
                .. items.Where(item => item.Name == "ProjectReference" && (string?)item.Attribute("ReferenceOutputAssembly") != "false")
                    .Select(item => Resolve(file.Path, item.Attribute("Include")!.Value)),
            ],
            [
                .. items.Where(item => item.Name == "PackageReference" && (string?)item.Attribute("PrivateAssets") != "all")
                    .Select(item => item.Attribute("Include")!.Value),
            ]);
    }

    private static string Resolve(string project, string reference)
    {
        const string Root = "$(RepositoryRoot)";
        bool isFromRoot = reference.StartsWith(Root, StringComparison.Ordinal);
        var parts = new List<string>(isFromRoot ? [] : project.Split('/')[..^1]);
        foreach (string part in (isFromRoot ? reference[Root.Length..] : reference).Replace('\\', '/').Split('/'))
        {
            if (part == "..")
                parts.RemoveAt(parts.Count - 1);
            else if (part != ".")
                parts.Add(part);
        }

        return string.Join('/', parts);
    }
}
