using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Gives the compiler the files of <c>my-tests</c>, with the meanings that <see cref="MyTestsNames"/> has chosen.</summary>
/// <remarks>
/// <para>For example, a student has a class <c>Cluster</c>, as <c>Labs.Testing</c> does. Plain tests need the student's classes, whose
/// namespace encloses that of the tests. So the student's class would shadow the other one from a scenario, and C# has no references for
/// single files. This generator therefore writes <c>Labs.Testing.Cluster</c> there.</para>
/// <para>A generator can't change a source, so <c>Suites.targets</c> passes the sources as additional files, and this generator adds
/// changed copies. A file that another generator must see is compiled as it is, so it is only checked.</para>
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
            if (!sources.IsEmpty && MyTestsCode.IsIn(given))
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

    // In a file that is compiled as it is, only the student can write a name in full.
    private static IEnumerable<Diagnostic> ErrorsInGivenFiles(MyTestsFiles files, MyTestsCode code, MyTestsNames names) =>
        files.Given.SyntaxTrees.SelectMany(names.QualifiedIn)
            .Where(name => code.IsSimulated(name.Syntax))
            .Select(name => name.Report(Rules.ShadowedBesideGenerator, name.Syntax.GetLocation()));
}
