using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Recognizes the members that can run, or be read, although no code names them.</summary>
/// <remarks>
/// <para><see cref="UsedCode"/> finds the code that a student's tests need by following names and implementations of interfaces. That alone
/// would miss, for example, the <c>GetEnumerator</c> behind a <c>foreach</c>, an override of <c>ToString</c>, or a property that only a
/// serializer reads.</para>
/// <para>In doubt, answer true. A member that scenarios need, but that seems unused, is taken for code outside the simulator. The grader
/// then removes it before compiling, and the student's build doesn't check it for banned APIs.</para>
/// </remarks>
internal static class ImplicitUse
{
    // The compiler calls members with these names by convention, for example in a foreach, an await, a pattern or a query.
    private static readonly HashSet<string> NamesCalledByCompiler = new(StringComparer.Ordinal)
    {
        "GetEnumerator", "GetAsyncEnumerator", "MoveNext", "MoveNextAsync", "Current", "GetAwaiter", "IsCompleted", "GetResult",
        "Deconstruct", "Add", "Dispose", "DisposeAsync", "Length", "Count", "Slice", "Equals", "PrintMembers", "AppendLiteral",
        "AppendFormatted", "Select", "SelectMany", "Where", "Join", "GroupJoin", "GroupBy", "Cast", "OrderBy", "OrderByDescending",
        "ThenBy", "ThenByDescending",
    };

    /// <summary>Whether a member must count as used as soon as its containing type is used.</summary>
    public static bool MayBeUsedWithType(MemberDeclarationSyntax member)
    {
        var modifiers = member.Modifiers;
        // An override runs when code names the base member. It compiles only if that virtual or abstract member is kept too.
        if (modifiers.Any(token => token.Kind() is SyntaxKind.OverrideKeyword or SyntaxKind.VirtualKeyword or SyntaxKind.AbstractKeyword))
            return true;
        bool mayBeSerialized = modifiers.Any(SyntaxKind.PublicKeyword) && !modifiers.Any(SyntaxKind.StaticKeyword);
        return member switch
        {
            // A nested type becomes used only when code refers to it.
            BaseTypeDeclarationSyntax or DelegateDeclarationSyntax => false,
            MethodDeclarationSyntax method => IsCalledByCompiler(method.Identifier),
            PropertyDeclarationSyntax property =>
                mayBeSerialized || IsCalledByCompiler(property.Identifier) || RunsCode(property.Initializer),
            FieldDeclarationSyntax field =>
                mayBeSerialized || field.Declaration.Variables.Any(variable => RunsCode(variable.Initializer)),
            // Constructors, operators, indexers and the like.
            _ => true,
        };
    }

    /// <summary>Whether a method is an extension that the compiler may call by convention, such as <c>Deconstruct</c>.</summary>
    /// <remarks>Such a method can run even if no code names either the method or its class.</remarks>
    public static bool IsImplicitExtension(MethodDeclarationSyntax method)
    {
        bool hasReceiver = method.ParameterList.Parameters.Any(parameter => parameter.Modifiers.Any(SyntaxKind.ThisKeyword));
        // This project references a version of Roslyn that predates C# 14, so recognize an extension block by its keyword's text.
        bool isInExtensionBlock = method.Parent is TypeDeclarationSyntax { Keyword.Text: "extension" };
        return IsCalledByCompiler(method.Identifier) && (hasReceiver || isInExtensionBlock);
    }

    private static bool IsCalledByCompiler(SyntaxToken name) => NamesCalledByCompiler.Contains(name.ValueText);

    // An initializer runs when its object or class is initialized, even if nothing reads the member. A literal doesn't count as code. Nor
    // does null!, the usual initial value of a field that a [SetUp] method fills.
    private static bool RunsCode(EqualsValueClauseSyntax? initializer) =>
        initializer?.Value is not (null or LiteralExpressionSyntax or PostfixUnaryExpressionSyntax { Operand: LiteralExpressionSyntax });
}
