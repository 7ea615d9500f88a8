using Mono.Cecil;

namespace Labs.Testing;

/// <summary>Finds the assemblies that a submission references, for the weaver.</summary>
internal sealed class SubjectReferences : IAssemblyResolver
{
    private readonly Dictionary<string, AssemblyDefinition?> _found = [];
    private readonly Dictionary<string, string> _files = [];

    /// <summary>Reads the submission's assemblies.</summary>
    /// <param name="files">The paths of the other assemblies, except those of the runtime. If several have the same name, the first
    /// counts.</param>
    public SubjectReferences(IReadOnlyList<SubmissionAssembly> images, IEnumerable<string> files)
    {
        foreach (string file in files.Where(file => file.Length > 0))
            _files.TryAdd(Path.GetFileNameWithoutExtension(file), file);
        foreach (var image in images)
        {
            var assembly = AssemblyDefinition.ReadAssembly(new MemoryStream(image.Assembly), Parameters);
            _found[assembly.Name.Name] = assembly;
        }
    }

    private ReaderParameters Parameters => new() { AssemblyResolver = this };

    public AssemblyDefinition? Resolve(AssemblyNameReference name) => Resolve(name, Parameters);

    public AssemblyDefinition? Resolve(AssemblyNameReference name, ReaderParameters parameters)
    {
        if (_found.TryGetValue(name.Name, out var known))
            return known;

        string path = _files.GetValueOrDefault(name.Name)
            ?? Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "", name.Name + ".dll");
        return _found[name.Name] = File.Exists(path) ? AssemblyDefinition.ReadAssembly(path, Parameters) : null;
    }

    public void Dispose()
    {
        foreach (var assembly in _found.Values)
            assembly?.Dispose();
    }
}
