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
        var code = new MyTestsCode(files.Whole, cancel);
        var names = new MyTestsNames(code, cancel);

        var copies = files.Copies(names.TextOf);
        for (int i = 0; i < copies.Count; i++)
            output.AddSource($"File{i}.cs", copies[i]);

        var errors = names.Conflicts()
            .Concat(ErrorsInGivenFiles(files, code, names))
            .Concat(new UnseenNames(files.Given, files.Whole, cancel).Errors());
        foreach (var error in errors)
            output.ReportDiagnostic(error);
    }

    // A file that is compiled as it is can't be rewritten, so ask the student to write each shadowed name in simulated code in full.
    private static IEnumerable<Diagnostic> ErrorsInGivenFiles(MyTestsFiles files, MyTestsCode code, MyTestsNames names) =>
        files.Given.SyntaxTrees.SelectMany(names.QualifiedIn)
            .Where(name => code.IsSimulated(name.Syntax))
            .Select(name => name.CreateDiagnostic(Rules.ShadowedBesideGenerator, name.Syntax.GetLocation()));
}
