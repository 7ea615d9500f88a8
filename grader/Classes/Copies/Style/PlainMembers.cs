using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Labs.Grader.Classes.Part;
using static Microsoft.CodeAnalysis.CSharp.SyntaxKind;

namespace Labs.Grader.Classes;

/// <summary>Has the rules of the <see cref="PlainStyle"/> for declarations, of which only functions and initializers remain.</summary>
/// <remarks>Directives, namespaces, attributes, modifiers and the heads of types are left out. So is a record without a body: the
/// assignment dictates most messages, and any class could be written as a record.</remarks>
internal static class PlainMembers
{
    /// <summary>Restyles a file. A sample on a page may have statements outside any method.</summary>
    public static Part Restyle(CompilationUnitSyntax file) => Join(
        Statements([.. file.Members.OfType<GlobalStatementSyntax>().Select(global => global.Statement)]),
        Join([.. file.Members]));

    public static Part Restyle(MemberDeclarationSyntax member, Padding padding) => member switch
    {
        BaseNamespaceDeclarationSyntax space => Join([.. space.Members]),
        TypeDeclarationSyntax type => Join([.. type.Members]),
        BaseFieldDeclarationSyntax fields =>
            Join([.. fields.Declaration.Variables.Select(one => Member(PlainStatements.Declare(one.Identifier, one.Initializer)))]),
        ConstructorDeclarationSyntax constructor => Constructor(constructor, padding),
        BaseMethodDeclarationSyntax method => Function(
            method is MethodDeclarationSyntax named ? named.Identifier : OperatorKeyword,
            method.ParameterList,
            method.Body ?? (SyntaxNode?)method.ExpressionBody),
        PropertyDeclarationSyntax property => Join(
            Accessors(property, property.Identifier, property.ExpressionBody),
            Member(PlainStatements.Declare(property.Identifier, property.Initializer))),
        BasePropertyDeclarationSyntax other => Accessors(other, IdentifierToken, (other as IndexerDeclarationSyntax)?.ExpressionBody),
        _ => default,
    };

    /// <summary>Returns a method, accessor or local function as a member of its own; nothing if it has no body.</summary>
    public static Part Function(Part name, BaseParameterListSyntax? parameters, SyntaxNode? body) =>
        body is null ? default : Member(Join(name, Lambda(parameters?.Parameters ?? [], body)));

    /// <summary>Writes <c>x => y</c> and <c>(int x) => { return y; }</c> as <c>( x ) => y ; }</c>.</summary>
    public static Part Lambda(IEnumerable<ParameterSyntax> parameters, SyntaxNode body) => Lambda(parameters, body switch
    {
        BlockSyntax block => Statements(block.Statements),
        ArrowExpressionClauseSyntax arrow => PlainStatements.ExpressionBody(arrow.Expression),
        _ => PlainStatements.ExpressionBody((ExpressionSyntax)body),
    });

    public static ParameterSyntax[] ParametersOf(AnonymousFunctionExpressionSyntax lambda) => lambda is SimpleLambdaExpressionSyntax simple
        ? [simple.Parameter]
        : [.. lambda.ChildNodes().OfType<ParameterListSyntax>().SelectMany(list => list.Parameters)];

    private static Part Lambda(IEnumerable<ParameterSyntax> parameters, Part statements) =>
        Join(InParentheses(parameters.Select(one => (Part)one.Identifier)), EqualsGreaterThanToken, statements, CloseBraceToken);

    private static Part Accessors(BasePropertyDeclarationSyntax property, Part name, ArrowExpressionClauseSyntax? getter) => Join(
    [
        Function(name, parameters: null, getter),
        .. (property.AccessorList?.Accessors ?? [])
            .Select(one => Function(name, parameters: null, one.Body ?? (SyntaxNode?)one.ExpressionBody)),
    ]);

    // A primary constructor moves the parameters to the head of the type, and the assignments to the initializers of the fields. So the
    // parameters are left out, and the assignments at the beginning are members of their own.
    private static Part Constructor(ConstructorDeclarationSyntax constructor, Padding padding)
    {
        if (constructor.ExpressionBody?.Expression is AssignmentExpressionSyntax only) return Initializer(only);
        if (constructor.Body is not { } body) return Function(name: default, parameters: null, constructor.ExpressionBody);

        var statements = padding.Visible(body.Statements);
        Part[] initializers = [.. statements
            .Select(one => (padding.Only(one) as ExpressionStatementSyntax)?.Expression as AssignmentExpressionSyntax)
            .TakeWhile(assignment => assignment is not null).Select(assignment => Initializer(assignment!))];
        if (initializers.Length == statements.Length) return Join(initializers);

        return Join([.. initializers, Member(Lambda([], Statements(statements[initializers.Length..])))]);

        static Part Initializer(AssignmentExpressionSyntax assignment) => Member(PlainStatements.ExpressionBody(assignment));
    }
}
