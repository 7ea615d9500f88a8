using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using static Microsoft.CodeAnalysis.CSharp.SyntaxKind;

namespace Labs.Grader.Classes;

/// <summary>Lists the tokens that a grade compiles in one fixed style, so that an editor's command can't hide a copy.</summary>
/// <remarks>
/// <para>The rules are in <see cref="PlainMembers"/>, <see cref="PlainStatements"/>, <see cref="PlainConditions"/> and
/// <see cref="PlainExpressions"/>. Each rule turns one node of Roslyn's syntax tree into a <see cref="Part"/>, and this class applies them
/// until only tokens are left. The rules see no types, because compiling a whole class would take too long. The result is not valid C#.
/// For example, <c>private bool IsOld(Entry e) { return this._term > e.Term; }</c> becomes
/// <c>IsOld ( e ) => _term > Term ; }</c>.</para>
/// <para>Each rule also makes honest work more alike, so measure a new one with <c>IndependentWorkTests</c>.</para>
/// </remarks>
internal static class PlainStyle
{
    /// <summary>Returns the tokens of each member of a file, such as a method, or a field with its first value, without padding.</summary>
    /// <remarks>If the file has syntax errors, only the tokens that the parser skips are missing.</remarks>
    public static List<SourceToken[]> MembersOf(ParsedFile file, Padding padding)
    {
        var statementRules = new PlainStatements(padding);
        List<SourceToken[]> members = [];
        List<SourceToken> tokens = [];
        Queue<Part> waiting = new([file.Root]);
        Stack<Part> pending = [];
        while (waiting.TryDequeue(out var member))
        {
            pending.Push(member);
            while (pending.TryPop(out var part))
            {
                if (part.Kind != None) Append(tokens, part, file.Text);
                else if (part.Content is SyntaxNode node) pending.Push(Restyle(node, padding));
                else if (part.Content is Func<Part> rule) pending.Push(rule());
                else if (part.Content is SeparateMember separate) waiting.Enqueue(separate.Code);
                else if (part.Content is Part[] parts) for (int i = parts.Length - 1; i >= 0; i--) pending.Push(parts[i]);
                else if (part.Content is IReadOnlyList<StatementSyntax> statements) pending.Push(statementRules.Restyle(statements));
            }

            if (tokens.Count > 0) members.Add([.. tokens]);
            tokens.Clear();
        }

        return members;
    }

    private static Part Restyle(SyntaxNode node, Padding padding) => node switch
    {
        ExpressionSyntax expression => PlainExpressions.Restyle(expression, padding),
        StatementSyntax statement => Part.Join(OpenBraceToken, Part.Statements([statement]), CloseBraceToken),
        MemberDeclarationSyntax member => padding.Hides(member) ? default : PlainMembers.Restyle(member, padding),
        CompilationUnitSyntax file => PlainMembers.Restyle(file),
        ArgumentSyntax argument => Part.Join(argument.RefKindKeyword, argument.Expression),
        AnonymousObjectMemberDeclaratorSyntax member => member.Expression,
        AttributeListSyntax => default,
        _ => node.Children(),
    };

    private static void Append(List<SourceToken> tokens, Part token, SourceText text)
    {
        var previous = tokens.Count > 0 ? tokens[^1].Kind : None;
        switch (previous, token.Kind)
        {
            // Several names in a row are one name: a type and its variable, or the parts of 'this._state.Term' or 'System.Math.Max'.
            case (IdentifierToken, IdentifierToken):
                tokens[^1] = tokens[^1] with { Text = token.Content as string };
                return;
            // '=> x' means 'return x;' or 'x;', and only the types would tell which. A method needn't await its only call.
            case (EqualsGreaterThanToken, ReturnKeyword or AwaitKeyword):
                return;
            case (CommaToken, CloseBraceToken or CloseBracketToken):
                tokens.RemoveAt(tokens.Count - 1);
                break;
        }

        int? line = token.Position < 0 ? null : text.Lines.IndexOf(token.Position);
        tokens.Add(new(token.Kind, token.Content as string, line));
    }
}
