using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>The load context for the assemblies of one submission. All other assemblies are shared with the host, so that the contract's
/// types are the same on both sides.</summary>
/// <remarks>The context is not collectible, because System.Text.Json keeps load contexts alive anyway.</remarks>
internal sealed class SubjectLoadContext : AssemblyLoadContext
{
    private readonly AssemblyLoadContext _host = GetLoadContext(typeof(SubjectLoadContext).Assembly) ?? Default;
    private readonly IReadOnlyList<SubmissionAssembly> _images;
    private readonly string[] _names;
    private readonly Assembly?[] _loaded;

    public SubjectLoadContext(IReadOnlyList<SubmissionAssembly> images, bool weave)
        : base(TypeOrigin.SubmissionContext)
    {
        _loaded = new Assembly?[images.Count];
        _names = [.. images.Select(image => NameOf(image.Assembly))];
        if (_names.Distinct().Count() < _names.Length)
            throw new SubjectException($"Two assemblies of the submission have the same name ({string.Join(", ", _names)}).");

        var references = References();
        _images = images.All(image => image.IsWoven) ? images
            : weave ? Subject.Weave(images, references)
            : WithUnixLineEnds(images, references);
    }

    public Assembly[] LoadAll() => [.. Enumerable.Range(0, _names.Length).Select(LoadOwn)];

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        int own = Array.IndexOf(_names, assemblyName.Name);
        return own < 0 ? FindInHost(assemblyName) : LoadOwn(own);
    }

    private IEnumerable<string> References()
    {
        foreach (var assembly in _host.Assemblies.Concat(Default.Assemblies))
            yield return assembly.Location;
        // A test host may not have loaded the suite's contracts yet.
        foreach (string contract in Directory.EnumerateFiles(AppContext.BaseDirectory, "*.Api.dll", new EnumerationOptions()))
            yield return contract;
    }

    // Under a debugger and in real processes, a submission must write the same text as in a grade.
    private static IReadOnlyList<SubmissionAssembly> WithUnixLineEnds(
        IReadOnlyList<SubmissionAssembly> images, IEnumerable<string> references)
    {
        if (Environment.NewLine == "\n")
            return images;
        using var resolver = new SubjectReferences(images, references);
        return [.. images.Select(image => Weaver.WeaveLineEnds(image, resolver))];
    }

    private static string NameOf(byte[] assembly)
    {
        try
        {
            using var file = new PEReader(new MemoryStream(assembly));
            var metadata = file.GetMetadataReader();
            return metadata.IsAssembly
                ? metadata.GetString(metadata.GetAssemblyDefinition().Name)
                : throw new SubjectException("The submission is a module without an assembly.");
        }
        catch (Exception error) when (error is not SubjectException)
        {
            throw new SubjectException($"The submission is not a .NET assembly: {error.Message}");
        }
    }

    private Assembly LoadOwn(int index)
    {
        if (_loaded[index] is { } loaded)
            return loaded;

        var image = _images[index];
        using var assembly = new MemoryStream(image.Assembly);
        using var symbols = image.Symbols is null ? null : new MemoryStream(image.Symbols);
        try
        {
            return _loaded[index] = LoadFromStream(assembly, symbols);
        }
        catch (Exception error) when (error is BadImageFormatException or FileLoadException)
        {
            throw new SubjectException($"The submission's {_names[index]} can't be loaded: {error.Message}");
        }
    }

    private Assembly? FindInHost(AssemblyName name) =>
        // A test host may use a separate load context, and may have loaded a suite and its contract by path, so look there first.
        _host.Assemblies.FirstOrDefault(loaded => loaded.GetName().Name == name.Name)
        ?? (_host == Default ? null : _host.LoadFromAssemblyName(name));
}
