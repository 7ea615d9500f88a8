using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Adds advice to a compile error, for students who may be new to C#.</summary>
/// <remarks>Advice is chosen by the error's ID and the code at its location. The most specific advice wins: hints about the course's API
/// come before general hints about C#, and the fallback is a link to the C# reference. Some confusing messages are also reworded.</remarks>
/// <param name="isScenario">Whether the sources are a student's own tests instead of a solution.</param>
internal sealed class CompileHints(Compilation compilation, bool isScenario)
{
    /// <summary>Whether an error is about top-level statements (code outside any class), as in a typical <c>Program.cs</c>.</summary>
    public static bool IsOutsideClasses(Diagnostic error) => error.Id is "CS8802" or "CS8803" or "CS8805";

    /// <summary>Returns the innermost syntax node at an error's location; null if the error is not in a source file.</summary>
    public static SyntaxNode? NodeOf(Diagnostic error) =>
        error.Location.SourceTree?.GetRoot().FindNode(error.Location.SourceSpan, getInnermostNodeForTie: true);

    /// <summary>Converts an error to a problem, whose <see cref="SourceProblem.Help"/> is the best advice that is known.</summary>
    public SourceProblem Explain(Diagnostic error)
    {
        string link = error.Descriptor.HelpLinkUri;
        var problem = CompileErrors.ProblemOf(error) with { Help = link.Length == 0 ? "" : $"the C# reference explains it: {link}" };
        if (NodeOf(error) is not { } node) return problem;
        if (IsOutsideClasses(error)) return ExplainOutsideClasses(problem, node);
        var model = compilation.GetSemanticModel(node.SyntaxTree);
        if (DoubleDefinition.Is(error)) return DoubleDefinition.Explain(problem, error, node, model);
        // This rewords the message and guesses what the student meant. A hint below replaces the guess, but keeps the new message.
        if (UnknownName.Is(error)) problem = UnknownName.Explain(problem, node, model);
        string? help = TimeHint.For(error, node, model)
            ?? RequestHint.For(error.Id, node, model)
            ?? CourseHint(error.Id, (node as IdentifierNameSyntax)?.Identifier.Text)
            ?? CreationHint(error.Id, node, model)
            ?? LanguageHint(error.Id);
        return help is null ? problem : problem with { Help = help };
    }

    // Explains a 'new T()' or a collection expression '[...]' for which no constructor fits. The compiler blames the arguments, which
    // misleads in two cases:
    // - The type, such as ImmutableList, has no public constructor at all.
    // - The student wrote '[...]', which can't pass arguments to a constructor.
    private static string? CreationHint(string id, SyntaxNode node, SemanticModel model)
    {
        // In 'new T(...)', the error may point at just the type's name.
        var creation = node.Parent is ObjectCreationExpressionSyntax named && named.Type == node ? named : node;
        // These errors all mean that no constructor fits the arguments.
        if (id is not ("CS1729" or "CS7036" or "CS9214")) return null;
        if (creation is not (CollectionExpressionSyntax or BaseObjectCreationExpressionSyntax)) return null;
        var types = model.GetTypeInfo(creation);
        if ((types.Type ?? types.ConvertedType) is not INamedTypeSymbol type) return null;
        string name = type.ToMinimalDisplayString(model, node.SpanStart);
        bool hasConstructor = type.InstanceConstructors.Any(one => model.IsAccessible(node.SpanStart, one));
        if (!hasConstructor && type.GetMembers("Empty").Any(member => member.IsStatic))
            return $"this type has no public constructor; use {name}.Empty instead";
        return creation is CollectionExpressionSyntax ? $"'[...]' can't create this type; write new {name}(...) with its arguments" : null;
    }

    // If the file begins with a statement, the student meant to write a main program. Otherwise, the code has probably slipped out of a
    // class.
    private static SourceProblem ExplainOutsideClasses(SourceProblem problem, SyntaxNode node) =>
        node.SyntaxTree.GetRoot().ChildNodes().FirstOrDefault(one => one is not UsingDirectiveSyntax) is GlobalStatementSyntax
            ? problem with
            {
                Message = "a lab has no main program, so statements must be inside a class",
                Note = "The tests create your classes and call them.",
                Help = "delete these statements, or their file; to run your code, use 'lab watch' or 'dotnet test'",
            }
            : problem with
            {
                Message = "this code is outside any class",
                Help = "move it into a class, or look for a '}' above it that ends the class too early",
            };

    // Hints about the course's API, chosen by the error's ID and the identifier at its location. The hints quote that API as plain text, so
    // update them if it changes. A solution calls node.Handle to register the handler for a type of request.
    // - CS0103: the name is unknown.
    // - CS0411: the type arguments can't be inferred.
    // - CS0311, CS0452: a type argument violates a constraint.
    private string? CourseHint(string id, string? name) => (id, name) switch
    {
        ("CS0103", "Assert") when isScenario => "a scenario checks with Expect.Safety(condition, \"what is wrong\"), not with Assert",
        ("CS0103", "node" or "_node") when isScenario => "a scenario has no node; to wait, use await cluster.PassAsync(time)",
        ("CS0411", "Handle") =>
            "name the request's type in a lambda, and call a method that declares the reply's type: node.Handle((PutRequest request) => OnPut(request))",
        ("CS0311" or "CS0452", "Handle") =>
            "if the request is an IRequest<Reply>, let the handler call a method that returns Reply or Task<Reply>, not a ValueTask or a type derived from Reply",
        _ => null,
    };

    // Hints for the C# errors that beginners meet most often.
    private static string? LanguageHint(string id) => id switch
    {
        "CS8300" => "keep the lines that you want, and delete those that begin with <<<<<<<, ======= or >>>>>>>",
        // A ';', a ')' or another token is missing.
        "CS1002" or "CS1003" or "CS1026" => "add the expected character here; if it doesn't belong here, look for a mistake just before this place",
        // A brace is missing, or a declaration is in a place where it is not allowed.
        "CS1513" or "CS1514" or "CS1022" or "CS1519" or "CS0116" or "CS0106" => "check that each '{' above this place has exactly one '}'",
        // An identifier, an expression or a type was expected.
        "CS1001" or "CS1525" or "CS1031" => "look for a mistake here, or just before this place",
        // A class doesn't implement a member of its interface.
        "CS0535" or "CS0738" or "CS0737" or "CS0736" => "write this member if it is missing; it must be public, and have the same types as in the interface",
        "CS4032" or "CS4033" or "CS4034" => "add 'async' to the method or lambda; if it returns a Task already, keep its return type",
        "CS0161" => "end each path through the method with 'return' or 'throw'",
        "CS0165" => "give the variable a value where it is declared",
        // The types in an assignment, an argument or an operation don't match.
        "CS0029" or "CS0266" or "CS1503" or "CS0019" => "change one of the two types, or convert the value; to get the result of a Task, await it",
        "CS7036" or "CS1501" or "CS1729" => "pass one argument for each parameter of the method or constructor",
        // An init-only property, such as that of a positional record, is assigned.
        "CS8852" => "make a changed copy with 'with { ... }', or declare the property with '{ get; set; }'",
        "CS0191" or "CS0200" => "assign it only in the constructor; or remove 'readonly' from the field, or give the property a setter",
        // A type or member is inaccessible.
        "CS0122" => "make it public or internal, or use another member",
        // A declaration exposes a type that is less accessible than the declaration itself.
        "CS0050" or "CS0051" or "CS0052" or "CS0053" or "CS0060" => "make both types public, or both internal",
        // An instance member is used without an object.
        "CS0120" => "call it on an object, or remove 'static' from the method that uses it",
        "CS0128" or "CS0136" => "give one of the variables another name",
        "CS0227" or "CS0214" => "a lab can't have unsafe code; remove it, and use arrays or spans instead of pointers",
        // An 'await' is inside a 'lock' statement.
        "CS1996" => "use an AsyncLock, or no lock at all: nothing else runs between two awaits",
        _ => null,
    };
}
