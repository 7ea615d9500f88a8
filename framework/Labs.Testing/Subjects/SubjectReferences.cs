using Mono.Cecil;

namespace Labs.Testing;

/// <summary>Lets Mono.Cecil find the assemblies that a submission references, while the submission is being instrumented.</summary>
/// <remarks>Assemblies are matched by simple name, ignoring versions. The in-memory images take precedence, then the given files, and then
/// the directory of the .NET runtime. An assembly that is in none of these resolves to null.</remarks>
internal sealed class SubjectReferences : IAssemblyResolver
{
    private readonly Dictionary<string, AssemblyDefinition?> _assembliesByName = [];
    private readonly Dictionary<string, string> _pathsByName = [];

    /// <summary>Reads the in-memory images at once. Files are read only when they are needed.</summary>
    /// <param name="files">The paths of the other assemblies, except those of the runtime. If several have the same name, the first
    /// wins.</param>
    public SubjectReferences(IReadOnlyList<SubmissionAssembly> images, IEnumerable<string> files)
    {
        // Callers may pass Assembly.Location, which is empty for an assembly that was not loaded from a file.
        foreach (string file in files.Where(file => file.Length > 0))
            _pathsByName.TryAdd(Path.GetFileNameWithoutExtension(file), file);
        foreach (var image in images)
        {
            var assembly = AssemblyDefinition.ReadAssembly(new MemoryStream(image.Assembly), Parameters);
            _assembliesByName[assembly.Name.Name] = assembly;
        }
    }

    private ReaderParameters Parameters => new() { AssemblyResolver = this };

    public AssemblyDefinition? Resolve(AssemblyNameReference name) => Resolve(name, Parameters);

    public AssemblyDefinition? Resolve(AssemblyNameReference name, ReaderParameters parameters)
    {
        if (_assembliesByName.TryGetValue(name.Name, out var known))
            return known;

        string path = _pathsByName.GetValueOrDefault(name.Name)
            ?? Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "", name.Name + ".dll");
        return _assembliesByName[name.Name] = File.Exists(path) ? AssemblyDefinition.ReadAssembly(path, Parameters) : null;
    }

    public void Dispose()
    {
        foreach (var assembly in _assembliesByName.Values)
            assembly?.Dispose();
    }
}
