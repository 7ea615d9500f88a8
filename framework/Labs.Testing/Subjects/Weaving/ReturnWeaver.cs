using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Marks the ends of a submission's methods, so that a result knows the line that returned it.</summary>
/// <remarks>The compiler often joins all returns of a method in one place. So each statement stores its line in a new local variable, and
/// the mark reads that. The JIT removes nearly all of these stores.</remarks>
internal sealed class ReturnWeaver(ModuleDefinition module)
{
    /// <summary>Whether a type is <see cref="Task"/> or <see cref="Task{TResult}"/>.</summary>
    public static bool IsTask(TypeReference type) => type is { Namespace: "System.Threading.Tasks", Name: "Task" or "Task`1" };

    /// <summary>Whether a type is that of the bytes in a contract.</summary>
    public static bool IsBytes(TypeReference type) => type.FullName == "System.ReadOnlyMemory`1<System.Byte>";

    /// <summary>Marks the place at which each async method completes its task.</summary>
    /// <remarks>In C#: <c>SourceMarks.Completes(file, line, ""); builder.SetResult(result); SourceMarks.Completed();</c></remarks>
    public void MarkAsyncMethods()
    {
        foreach (var method in module.MethodsWithBody().Where(method => method.DebugInformation.StateMachineKickOffMethod is not null))
        {
            var body = method.Body;
            if (!body.Instructions.Any(CompletesTask))
                continue;
            var line = TrackLine(method);
            var end = body.Instructions.Last(CompletesTask);
            body.InsertAfter(end, [Call(nameof(SourceMarks.Completed))]);
            var noMethodName = Instruction.Create(OpCodes.Ldstr, "");
            body.InsertBefore(end, [.. LoadFileAndLine(method, line), noMethodName, Call(nameof(SourceMarks.Completes))]);
        }
    }

    /// <summary>Marks each return of a method of a lab's contract.</summary>
    /// <remarks>In C#, <c>return result;</c> becomes <c>if (isEvent) SourceMarks.Exits(result, hasResult, file, line, name); return
    /// result;</c>. For a task, there is no <c>if</c>. The result is on top of the stack, and each mark takes a copy of it.</remarks>
    /// <param name="method">The method, which returns a value or a task.</param>
    /// <param name="name">Its name in events.</param>
    /// <param name="isEvent">The variable that says whether this call of the method is an event.</param>
    public void MarkExits(MethodDefinition method, string name, VariableDefinition isEvent)
    {
        var line = TrackLine(method);
        var type = method.ReturnType;
        foreach (var end in method.Body.Instructions.Where(instruction => instruction.OpCode.Code == Code.Ret).ToList())
        {
            var after = Instruction.Create(OpCodes.Nop);
            // A task's result is an event even if the submission has called itself, because no other event shows why that call has ended.
            Instruction[] guard =
                IsTask(type) ? [] : [Instruction.Create(OpCodes.Ldloc, isEvent), Instruction.Create(OpCodes.Brfalse, after)];
            bool hasResult = !IsTask(type) || type.IsGenericInstance;
            method.Body.InsertBefore(end,
            [
                .. IsBytes(type) ? ReturnsBytes(method, name, line) : [],
                .. guard,
                Instruction.Create(OpCodes.Dup),
                Instruction.Create(OpCodes.Box, type),
                Instruction.Create(OpCodes.Ldc_I4, hasResult ? 1 : 0),
                .. LoadFileAndLine(method, line),
                Instruction.Create(OpCodes.Ldstr, name),
                Call(nameof(SourceMarks.Exits)),
                after,
            ]);
        }
    }

    private static bool CompletesTask(Instruction instruction) => instruction.Operand is MethodReference { Name: "SetResult" } callee
        && callee.DeclaringType.Name is "AsyncTaskMethodBuilder" or "AsyncTaskMethodBuilder`1";

    private static Instruction[] LoadFileAndLine(MethodDefinition method, VariableDefinition line)
    {
        string file = method.DebugInformation.SequencePoints.FirstOrDefault()?.Document.Url ?? "";
        return [Instruction.Create(OpCodes.Ldstr, file), Instruction.Create(OpCodes.Ldloc, line)];
    }

    private static bool IsBrace(SequencePoint point) => point.StartLine == point.EndLine && point.EndColumn == point.StartColumn + 1;

    // A finally block runs after the return, and must not hide its line. The offsets are those of the compiler's output; an
    // instruction that a weaver has added has the offset 0.
    private static bool IsInFinally(MethodBody body, Instruction instruction) => body.ExceptionHandlers.Any(handler =>
        handler.HandlerType == ExceptionHandlerType.Finally
        && instruction.Offset >= handler.HandlerStart.Offset && instruction.Offset < (handler.HandlerEnd?.Offset ?? int.MaxValue));

    // Returns the instructions at which a statement begins, or continues after an await.
    private static IEnumerable<(Instruction Start, int Line)> StatementsOf(MethodDefinition method)
    {
        var points = method.DebugInformation.GetSequencePointMapping();
        int line = 0;
        foreach (var instruction in method.Body.Instructions)
        {
            if (points.TryGetValue(instruction, out var point) && !point.IsHidden && !IsBrace(point))
                line = point.StartLine;
            else if (instruction.Operand is not MethodReference { Name: "GetResult" })
                continue;
            if (!IsInFinally(method.Body, instruction))
                yield return (instruction, line);
        }
    }

    // Returns a variable that has the line of the last statement that ran; 0 if there is none.
    private VariableDefinition TrackLine(MethodDefinition method)
    {
        var body = method.Body;
        var statements = StatementsOf(method).ToList();
        var variable = body.AddVariable(module.TypeSystem.Int32);
        body.SimplifyMacros();
        foreach (var (start, line) in statements)
            body.InsertBefore(start, [Instruction.Create(OpCodes.Ldc_I4, line), Instruction.Create(OpCodes.Stloc, variable)]);
        return variable;
    }

    // In C#: SourceMarks.ReturnsBytes(result, file, line, name). It runs even if the call is no event.
    private Instruction[] ReturnsBytes(MethodDefinition method, string name, VariableDefinition line) =>
    [
        Instruction.Create(OpCodes.Dup),
        .. LoadFileAndLine(method, line),
        Instruction.Create(OpCodes.Ldstr, name),
        Call(nameof(SourceMarks.ReturnsBytes)),
    ];

    private Instruction Call(string mark) => Instruction.Create(OpCodes.Call, module.ImportMethod(typeof(SourceMarks), mark));
}
