using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Rewrites a student's own tests (<c>my-tests</c>) during the build, so that the student's classes can't shadow the types that a
/// scenario needs.</summary>
/// <remarks>
/// <para>For example, a student has a class <c>Cluster</c>, and so does <c>Labs.Testing</c>. The student's namespace encloses that of the
/// tests, so the name <c>Cluster</c> would mean the student's class, even in a scenario. Plain NUnit tests need the student's classes, and
/// C# can't limit an assembly reference to some files. So this generator writes <c>Labs.Testing.Cluster</c> in the scenario.
/// <see cref="MyTestsNames"/> chooses the names to rewrite.</para>
/// <para>A generator can't change a source file. So <c>Suites.targets</c> passes the sources as additional files, and this generator adds
/// edited copies. However, generators don't see each other's output. A file with <c>[GeneratedRegex]</c> or <c>[JsonSerializable]</c> is
/// therefore <i>given</i> to the compiler as it is, and is only checked here.</para>
/// </remarks>
[Generator(LanguageNames.CSharp)]
internal sealed class MyTestsGenerator : IIncrementalGenerator
{
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        // The additional .cs files are all sources of my-tests. The compilation contains only those that are given to the compiler.
        var texts = context.AdditionalTextsProvider.Where(text => text.Path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)).Collect();
        context.RegisterSourceOutput(texts.Combine(context.CompilationProvider).Combine(context.ParseOptionsProvider), (output, inputs) =>
        {
            var ((sources, given), options) = inputs;
            if (!sources.IsEmpty && MyTestsCode.IsMyTestsProject(given))
                Generate(output, new MyTestsFiles(given, sources, options, output.CancellationToken));
        });
    }

    private static void Generate(SourceProductionContext output, MyTestsFiles files)
    {
        var cancel = output.CancellationToken;
        // MyTestsCode tells scenarios from plain tests. It needs Whole, the compilation of all files as the student wrote them.
        var code = new MyTestsCode(files.Whole, cancel);
        var names = new MyTestsNames(code, cancel);

        // Copy each file that the compiler wasn't given. TextOf returns a file's text with the shadowed names written in full.
        var copies = files.Copies(names.TextOf);
        for (int i = 0; i < copies.Count; i++)
            output.AddSource($"File{i}.cs", copies[i]);

        // Conflicts explains the compile errors that a name with two meanings may have caused. UnseenNames finds the names that the regex
        // or JSON generator can't resolve, because they are declared in a copy.
        var errors = names.Conflicts()
            .Concat(ErrorsInGivenFiles(files, code, names))
            .Concat(new UnseenNames(files.Given, files.Whole, cancel).Errors());
        foreach (var error in errors)
            output.ReportDiagnostic(error);
    }

    // A given file can't be rewritten, so ask the student to write the names in full that would otherwise be rewritten (QualifiedIn). This
    // matters only in simulated code: the scenarios and whatever they use.
    private static IEnumerable<Diagnostic> ErrorsInGivenFiles(MyTestsFiles files, MyTestsCode code, MyTestsNames names) =>
        files.Given.SyntaxTrees.SelectMany(names.QualifiedIn)
            .Where(name => code.IsSimulated(name.Syntax))
            .Select(name => name.CreateDiagnostic(Rules.ShadowedBesideGenerator, name.Syntax.GetLocation()));
}
