using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Loads the assemblies of one submission in isolation, so that a process can hold several submissions with the same assembly
/// names.</summary>
/// <remarks>
/// <para>Only the submission's own assemblies are loaded here. All others come from the <i>host</i>, the context that loaded this class.
/// The lab's interfaces must be among those, or the tests and the submission would see two different types for each interface.</para>
/// <para>The context is not collectible, because System.Text.Json would keep it alive anyway.</para>
/// </remarks>
internal sealed class SubjectLoadContext : AssemblyLoadContext
{
    private readonly AssemblyLoadContext _host = GetLoadContext(typeof(SubjectLoadContext).Assembly) ?? Default;

    // These three are parallel lists. An entry of _loaded is null until that assembly is first needed.
    private readonly IReadOnlyList<SubmissionAssembly> _images;
    private readonly string[] _names;
    private readonly Assembly?[] _loaded;

    /// <summary>Prepares the assemblies for loading. If all of them are already instrumented (<i>woven</i>), they are used as they
    /// are.</summary>
    /// <param name="weave">Whether to instrument assemblies that are not woven yet. If false, only their line endings are made independent
    /// of the operating system.</param>
    /// <remarks>The name of the context, which is the same for all submissions, is how <see cref="TypeOrigin"/> recognizes their
    /// types.</remarks>
    public SubjectLoadContext(IReadOnlyList<SubmissionAssembly> images, bool weave)
        : base(TypeOrigin.SubmissionContext)
    {
        _loaded = new Assembly?[images.Count];
        _names = [.. images.Select(image => NameOf(image.Assembly))];
        if (_names.Distinct().Count() < _names.Length)
            throw new SubjectException($"Two assemblies of the submission have the same name ({string.Join(", ", _names)}).");

        var references = ReferencePaths();
        _images = images.All(image => image.IsWoven) ? images
            : weave ? Subject.Weave(images, references)
            : WithUnixLineEnds(images, references);
    }

    public Assembly[] LoadAll() => [.. Enumerable.Range(0, _names.Length).Select(LoadOwn)];

    // The runtime calls this when the submission's code first needs an assembly that it references.
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        int ownIndex = Array.IndexOf(_names, assemblyName.Name);
        return ownIndex < 0 ? FindInHost(assemblyName) : LoadOwn(ownIndex);
    }

    // Lists the files in which weaving looks for the assemblies that the submission references. Empty paths and duplicates are harmless.
    private IEnumerable<string> ReferencePaths()
    {
        foreach (var assembly in _host.Assemblies.Concat(Default.Assemblies))
            yield return assembly.Location;
        // The lab's interfaces are in an assembly named *.Api, which a test runner may not have loaded yet.
        foreach (string contract in Directory.EnumerateFiles(AppContext.BaseDirectory, "*.Api.dll", new EnumerationOptions()))
            yield return contract;
    }

    // Code runs without instrumentation under a debugger and in real processes. It must still produce the same text as when it is graded,
    // so on Windows its uses of Environment.NewLine and the like are rewritten to give "\n".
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
        // A test runner may use its own load context, and may have loaded the tests and the lab's interfaces by path, so look among the
        // loaded assemblies first. Returning null makes the runtime fall back to the default context.
        _host.Assemblies.FirstOrDefault(loaded => loaded.GetName().Name == name.Name)
        ?? (_host == Default ? null : _host.LoadFromAssemblyName(name));
}
