using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Decides which code in a student's own test project, <c>my-tests</c>, belongs to scenarios, and which to plain NUnit
/// tests.</summary>
/// <remarks>
/// <para>Scenarios run in the simulator, so they must not use banned APIs such as threads or the real clock. Plain tests may use anything.
/// Both can share a file or even a class, so the code is divided by reachability: the scenarios and every declaration that they use are
/// <i>simulated</i>. If there are no plain tests, all code is simulated.</para>
/// <para>The student's build and the grader both use this class, so that they divide the code alike. The grader compiles only the simulated
/// code, so nothing that only a plain test needs can break that compilation.</para>
/// </remarks>
internal sealed class MyTestsCode
{
    // The assembly of my-tests is named after the submission's assembly, plus this suffix.
    private const string AssemblySuffix = ".MyTests";

    private readonly Lazy<UsedCode> _usedByScenarios;
    private readonly Lazy<UsedCode> _usedByPlainTests;

    public MyTestsCode(Compilation compilation, CancellationToken cancel)
    {
        Compilation = compilation;
        Submission = compilation.SourceModule.ReferencedAssemblySymbols
            .FirstOrDefault(assembly => assembly.Name + AssemblySuffix == compilation.AssemblyName);
        var reference = Submission is null ? null : compilation.GetMetadataReference(Submission);
        WithoutSubmission = reference is null ? compilation : compilation.RemoveReferences(reference);

        var nodes = compilation.SyntaxTrees.SelectMany(tree => tree.GetRoot(cancel).DescendantNodes()).ToList();
        // Maps each kind of attribute to the declarations that carry it. The first Parent is the attribute's [...] list.
        var attributes = nodes.OfType<AttributeSyntax>()
            .ToLookup(attribute => KindOf(attribute, cancel), attribute => attribute.Parent!.Parent!);
        // Scenarios may have NUnit attributes too, so exclude them.
        var plainTests = attributes[AttributeKind.OfNUnit].Except(attributes[AttributeKind.Scenario])
            .OfType<MethodDeclarationSyntax>().ToList();
        // Extensions that the compiler calls by convention, such as Deconstruct, and module initializers can run without anything naming
        // them or their class. So they count as used by the scenarios.
        var alwaysUsed = nodes.OfType<MethodDeclarationSyntax>().Where(ImplicitUse.IsImplicitExtension)
            .Concat(attributes[AttributeKind.ModuleInitializer]);
        HasPlainTests = plainTests.Count > 0;
        // If the student and the lab have a type of the same name, a scenario means the lab's type. So resolve the scenarios' names without
        // the submission.
        _usedByScenarios = new(() => new UsedCode(WithoutSubmission, attributes[AttributeKind.Scenario].Concat(alwaysUsed), cancel));
        _usedByPlainTests = new(() => new UsedCode(compilation, plainTests, cancel));
    }

    private enum AttributeKind
    {
        Other,
        Scenario,
        OfNUnit,
        ModuleInitializer,
    }

    public Compilation Compilation { get; }

    /// <summary>The assembly of the student's solution; null if the compilation doesn't refer to it.</summary>
    public IAssemblySymbol? Submission { get; }

    /// <summary>The same sources without the reference to the submission, so that no type of the student shadows another type.</summary>
    public Compilation WithoutSubmission { get; }

    /// <summary>Whether any method other than a scenario has an NUnit attribute, such as <c>[TestCase]</c> or <c>[SetUp]</c>.</summary>
    public bool HasPlainTests { get; }

    /// <summary>Whether a compilation is that of a <c>my-tests</c> project.</summary>
    public static bool IsMyTestsProject(Compilation compilation) =>
        compilation.AssemblyName?.EndsWith(AssemblySuffix, StringComparison.Ordinal) == true;

    /// <summary>Whether a syntax node is part of the simulated code.</summary>
    public bool IsSimulated(SyntaxNode node) => !HasPlainTests || _usedByScenarios.Value.Contains(node);

    /// <summary>Whether a plain test uses the code at a syntax node, and no scenario does. This is false for code that nothing
    /// uses.</summary>
    public bool IsOnlyForPlainTests(SyntaxNode node) => !IsSimulated(node) && _usedByPlainTests.Value.Contains(node);

    private AttributeKind KindOf(AttributeSyntax attribute, CancellationToken cancel)
    {
        var type = WithoutSubmission.GetSemanticModel(attribute.SyntaxTree).GetTypeInfo(attribute, cancel).Type;
        if (type is null or IErrorTypeSymbol)
            return GuessKind(attribute);
        for (; type is not null; type = type.BaseType)
        {
            switch (type.ToDisplayString())
            {
                case "Labs.Testing.ScenarioAttribute":
                    return AttributeKind.Scenario;
                case "NUnit.Framework.NUnitAttribute":
                    return AttributeKind.OfNUnit;
                case "System.Runtime.CompilerServices.ModuleInitializerAttribute":
                    return AttributeKind.ModuleInitializer;
            }
        }

        return AttributeKind.Other;
    }

    // Classifies an attribute whose type doesn't resolve.
    private static AttributeKind GuessKind(AttributeSyntax attribute)
    {
        // Every [Scenario] must have an argument "Part = ...", so this is probably a misspelled one. Count it as a scenario, so that the
        // grader reports the compile error instead of silently removing the method.
        if (attribute.ArgumentList?.Arguments.Any(argument => argument.NameEquals?.Name.Identifier.ValueText == "Part") == true)
            return AttributeKind.Scenario;
        // NUnit's attributes may be unresolved because their using directive is in the project file, which the grader doesn't read.
        bool isTest = attribute.Name.GetLastToken().ValueText is "Test" or "TestCase" or "TestCaseSource" or "Theory";
        return isTest ? AttributeKind.OfNUnit : AttributeKind.Other;
    }
}
