using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>The code in <c>my-tests</c>, divided into that of scenarios and that of plain tests.</summary>
/// <remarks>The scenarios and all that they use are <i>simulated</i>. In a folder without plain tests, all code is. A build and the grader
/// both ask this class. The grader compiles only the simulated code, so nothing that a plain test needs can break that
/// compilation.</remarks>
internal sealed class MyTestsCode
{
    private const string Suffix = ".MyTests";

    private readonly Lazy<UsedCode> _ofScenarios;
    private readonly Lazy<UsedCode> _ofPlainTests;

    public MyTestsCode(Compilation compilation, CancellationToken cancel)
    {
        Compilation = compilation;
        Submission = compilation.SourceModule.ReferencedAssemblySymbols
            .FirstOrDefault(one => one.Name + Suffix == compilation.AssemblyName);
        var reference = Submission is null ? null : compilation.GetMetadataReference(Submission);
        WithoutSubmission = reference is null ? compilation : compilation.RemoveReferences(reference);

        var nodes = compilation.SyntaxTrees.SelectMany(tree => tree.GetRoot(cancel).DescendantNodes()).ToList();
        var attributes = nodes.OfType<AttributeSyntax>()
            .ToLookup(attribute => KindOf(attribute, cancel), attribute => attribute.Parent!.Parent!);
        var tests = attributes[AttributeKind.OfNUnit].Except(attributes[AttributeKind.Scenario]).OfType<MethodDeclarationSyntax>().ToList();
        var alwaysRun = nodes.OfType<MethodDeclarationSyntax>().Where(ImplicitUse.IsPossibleEverywhere)
            .Concat(attributes[AttributeKind.ModuleInitializer]);
        HasPlainTests = tests.Count > 0;
        _ofScenarios = new(() => new UsedCode(WithoutSubmission, attributes[AttributeKind.Scenario].Concat(alwaysRun), cancel));
        _ofPlainTests = new(() => new UsedCode(compilation, tests, cancel));
    }

    private enum AttributeKind
    {
        Other,
        Scenario,
        OfNUnit,
        ModuleInitializer,
    }

    public Compilation Compilation { get; }

    /// <summary>The student's classes; null if the compilation doesn't refer to them.</summary>
    public IAssemblySymbol? Submission { get; }

    public Compilation WithoutSubmission { get; }

    /// <summary>Whether a method is not a scenario, and has an attribute of NUnit, such as <c>[TestCase]</c> or <c>[SetUp]</c>.</summary>
    public bool HasPlainTests { get; }

    /// <summary>Whether a compilation is that of a folder <c>my-tests</c>.</summary>
    public static bool IsIn(Compilation compilation) => compilation.AssemblyName?.EndsWith(Suffix, StringComparison.Ordinal) == true;

    /// <summary>Whether a node is part of the simulated code. Only that code is bound by the bans, and compiled by the grader.</summary>
    public bool IsSimulated(SyntaxNode node) => !HasPlainTests || _ofScenarios.Value.Contains(node);

    /// <summary>Whether a plain test uses the code of a node, and no scenario does.</summary>
    public bool IsOnlyForPlainTests(SyntaxNode node) => !IsSimulated(node) && _ofPlainTests.Value.Contains(node);

    private AttributeKind KindOf(AttributeSyntax attribute, CancellationToken cancel)
    {
        var type = WithoutSubmission.GetSemanticModel(attribute.SyntaxTree).GetTypeInfo(attribute, cancel).Type;
        if (type is null or IErrorTypeSymbol)
            return KindOfUnknown(attribute);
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

    // A misspelled scenario must get its error, and not be left out. And the grader doesn't know a project file's usings, such as NUnit's.
    private static AttributeKind KindOfUnknown(AttributeSyntax attribute)
    {
        if (attribute.ArgumentList?.Arguments.Any(argument => argument.NameEquals?.Name.Identifier.ValueText == "Part") == true)
            return AttributeKind.Scenario;
        bool isTest = attribute.Name.GetLastToken().ValueText is "Test" or "TestCase" or "TestCaseSource" or "Theory";
        return isTest ? AttributeKind.OfNUnit : AttributeKind.Other;
    }
}
