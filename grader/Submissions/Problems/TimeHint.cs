using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Advises a student who has written a bare number for a <see cref="TimeSpan"/>, as in <c>node.Delay(100)</c>.</summary>
/// <remarks>The number can be an argument, an operand, a result or an item, and each of these has its own error. Roslyn reveals the two
/// types that don't fit only in the error's message, so this class looks for them there.</remarks>
internal static partial class TimeHint
{
    private const string Number = @"'(?:u?int|u?long|u?short|s?byte|float|double|decimal)\??'";
    private const string Time = @"'(?:System\.)?TimeSpan\??'";

    /// <summary>Returns the advice; null if the error is about something else.</summary>
    public static string? For(Diagnostic error, SyntaxNode node, SemanticModel model)
    {
        var number = NumberAt(error, node, model) ?? NumberBeside(error, node, model);
        if (number is null) return null;
        return number is LiteralExpressionSyntax or IdentifierNameSyntax && TypeOf(number, model) == SpecialType.System_Int32
            ? $"a time needs a unit: write {number}.Milliseconds(), or {number}.Seconds()"
            : "a time needs a unit, as in 100.Milliseconds(); for this number, write TimeSpan.FromMilliseconds(...)";
    }

    // The error is at the number itself, or at an expression of which the number is an operand.
    private static SyntaxNode? NumberAt(Diagnostic error, SyntaxNode node, SemanticModel model)
    {
        // A product or a quotient takes a bare number, so a unit wouldn't repair it.
        bool isScaling = node.Kind() is SyntaxKind.MultiplyExpression or SyntaxKind.DivideExpression && error.Id == "CS0019";
        if (isScaling || !NumberForTime().IsMatch(error.GetMessage(CultureInfo.InvariantCulture))) return null;
        return node.ChildNodes().Prepend(node).FirstOrDefault(one => IsNumber(one, model)) ?? node;
    }

    // In node.Every(100, () => Beat()), no overload fits, and the compiler blames the callback for not returning a Task.
    private static ExpressionSyntax? NumberBeside(Diagnostic error, SyntaxNode node, SemanticModel model)
    {
        if (error.Id is not ("CS0029" or "CS0407" or "CS1643" or "CS1662" or "CS0126")) return null;
        var arguments = node.FirstAncestorOrSelf<ArgumentListSyntax>()?.Arguments ?? [];
        return arguments.FirstOrDefault(argument => IsNumber(argument.Expression, model)
            && FailedCall.TypesExpectedOf(argument, model).Select(type => type.Name).Distinct().ToList() is [nameof(TimeSpan)])?.Expression;
    }

    private static bool IsNumber(SyntaxNode node, SemanticModel model) =>
        TypeOf(node, model) is >= SpecialType.System_SByte and <= SpecialType.System_Double;

    private static SpecialType? TypeOf(SyntaxNode node, SemanticModel model) => model.GetTypeInfo(node).Type?.SpecialType;

    [GeneratedRegex($"{Number} (?:to|and) {Time}|{Time} and {Number}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NumberForTime();
}
