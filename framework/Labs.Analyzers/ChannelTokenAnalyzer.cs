using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Labs.Analyzers;

/// <summary>Warns when a student passes a cancellation token to a read or a write of <c>System.Threading.Channels</c>.</summary>
/// <remarks>Channels normally work on the simulator's single thread. But if a token cancels a pending read or write, .NET resumes the
/// waiting code on the thread pool, outside the simulation, and the trial fails. This is only a warning, because the token may never be
/// cancelled during a wait. A student's own tests (the project <c>my-tests</c>) are exempt.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ChannelTokenAnalyzer : DiagnosticAnalyzer
{
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rules.ChannelToken);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(Rules.AllCode);
        context.EnableConcurrentExecution();
        OutsideMyTests.Register(context, start => start.RegisterOperationAction(Check, OperationKind.Invocation));
    }

    private static void Check(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        string name = call.TargetMethod.Name;
        // The message advises closing the channel instead, and says what the method then does. Null means that the method is not checked.
        string? behaviorWhenClosed = name switch
        {
            "ReadAsync" or "WriteAsync" => "throws a ChannelClosedException",
            "WaitToReadAsync" or "WaitToWriteAsync" => "returns false",
            _ => null,
        };
        if (behaviorWhenClosed is null || call.TargetMethod.ContainingNamespace.ToDisplayString() != "System.Threading.Channels")
            return;
        var token = call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == "cancellationToken");
        if (token is not { ArgumentKind: ArgumentKind.Explicit } || CannotFireLater(token.Value))
            return;
        // The grader splits the message at its first "; " into the problem and the advice.
        string message = $"If this token is cancelled while {name} waits, your code continues on another thread, and the trial fails; "
            + $"remove the token, and end the wait with writer.TryComplete(). {name} then {behaviorWhenClosed}. "
            + "For a timeout, await WaitToReadAsync() or WaitToWriteAsync() in an async method, and pass its task to Task.WhenAny with a node.Delay.";
        context.ReportDiagnostic(Diagnostic.Create(Rules.ChannelToken, token.Syntax.GetLocation(), message));
    }

    // Recognizes CancellationToken.None, default and new CancellationToken(...). None of these has a source that could cancel it later.
    private static bool CannotFireLater(IOperation token) => token switch
    {
        IConversionOperation { OperatorMethod: null } conversion => CannotFireLater(conversion.Operand),
        IPropertyReferenceOperation { Property: { Name: "None", ContainingType.Name: "CancellationToken" } } => true,
        _ => token is IDefaultValueOperation or IObjectCreationOperation,
    };
}
