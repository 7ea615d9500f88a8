using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Labs.Analyzers;

/// <summary>Warns of a token in a channel's read or write. A cancelled wait for a channel continues on the thread pool.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ChannelTokenAnalyzer : DiagnosticAnalyzer
{
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rules.ChannelToken);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(Rules.AllCode);
        context.EnableConcurrentExecution();
        ServerCode.Register(context, start => start.RegisterOperationAction(Check, OperationKind.Invocation));
    }

    private static void Check(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        string name = call.TargetMethod.Name;
        string? ending = name switch
        {
            "ReadAsync" or "WriteAsync" => "throws a ChannelClosedException",
            "WaitToReadAsync" or "WaitToWriteAsync" => "returns false",
            _ => null,
        };
        if (ending is null || call.TargetMethod.ContainingNamespace.ToDisplayString() != "System.Threading.Channels")
            return;
        var token = call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == "cancellationToken");
        if (token is not { ArgumentKind: ArgumentKind.Explicit } || IsNone(token.Value))
            return;
        string message = $"If this token is cancelled while {name} waits, your code continues on another thread, and the trial fails; "
            + $"remove the token, and end the wait with writer.TryComplete(). {name} then {ending}. "
            + "For a timeout, await WaitToReadAsync() or WaitToWriteAsync() in an async method, and pass its task to Task.WhenAny with a node.Delay.";
        context.ReportDiagnostic(Diagnostic.Create(Rules.ChannelToken, token.Syntax.GetLocation(), message));
    }

    private static bool IsNone(IOperation token) => token switch
    {
        IConversionOperation { OperatorMethod: null } conversion => IsNone(conversion.Operand),
        IPropertyReferenceOperation { Property: { Name: "None", ContainingType.Name: "CancellationToken" } } => true,
        _ => token is IDefaultValueOperation or IObjectCreationOperation,
    };
}
