using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments the ends of a submission's methods, so that a report can name the line that returned a result.</summary>
/// <remarks>
/// <para>The compiler often merges all return statements of a method into one exit, so the exit alone doesn't tell which of them ran.
/// Therefore each statement stores its line in a new local variable. At the exit, a call to <see cref="SourceMarks"/>, a <i>mark</i>,
/// reports that variable. The JIT compiler removes nearly all of the stores. In effect:</para>
/// <code>
/// line = 11; if (isLeader) { line = 12; result = 1; goto exit; }    // was: return 1;
/// line = 13; result = 0;                                            // was: return 0;
/// exit: SourceMarks.Exits(result, ..., line, ...); return result;
/// </code>
/// <para>An async method returns at its first wait, long before it has a result. So <see cref="MarkAsyncMethods"/> marks where it completes
/// its task, whereas <see cref="MarkExits"/> marks real returns. Those two leave branches in their long form, and <see cref="Weaver"/>
/// shortens them later.</para>
/// <para>Beware that <c>InsertBefore</c> overwrites the given <see cref="Instruction"/> object, and moves the original to another object.
/// That makes branches go through the inserted code. Check a change with <c>WeavingTests</c> and <c>SourceLineTests</c>.</para>
/// </remarks>
internal sealed class ReturnWeaver(ModuleDefinition module)
{
    /// <summary>Whether a type is <see cref="Task"/> or <see cref="Task{TResult}"/>.</summary>
    public static bool IsTask(TypeReference type) => type is { Namespace: "System.Threading.Tasks", Name: "Task" or "Task`1" };

    /// <summary>Whether a type is <c>ReadOnlyMemory&lt;byte&gt;</c>, which the labs' interfaces use for serialized data.</summary>
    public static bool IsBytes(TypeReference type) => type.FullName == "System.ReadOnlyMemory`1<System.Byte>";

    /// <summary>Marks the place at which each async method completes its task.</summary>
    /// <remarks>In C#: <c>SourceMarks.Completes(file, line, ""); builder.SetResult(result); SourceMarks.Completed();</c> The two marks form
    /// a bracket: a task that finishes between them is credited to the line. The empty method name means that the report doesn't also name
    /// the line that called the method.</remarks>
    public void MarkAsyncMethods()
    {
        // Only a state machine's MoveNext has a kickoff method, which is the method that the student wrote.
        foreach (var method in module.MethodsWithBody().Where(method => method.DebugInformation.StateMachineKickOffMethod is not null))
        {
            var body = method.Body;
            if (!body.Instructions.Any(CompletesTask))
                continue;
            var line = TrackLine(method);
            // The compiler emits one SetResult, at the end of MoveNext, for all return statements. Look for it only now, because
            // TrackLine's insertions can move it to another Instruction object.
            var end = body.Instructions.Last(CompletesTask);
            body.InsertAfter(end, [Call(nameof(SourceMarks.Completed))]);
            var noMethodName = Instruction.Create(OpCodes.Ldstr, "");
            body.InsertBefore(end, [.. LoadFileAndLine(method, line), noMethodName, Call(nameof(SourceMarks.Completes))]);
        }
    }

    /// <summary>Marks each place at which a method hands a reply over, so that a stored reply gets the line that returns it.</summary>
    /// <remarks>The reply is then on top of the stack. In C#: <c>SourceMarks.ReturnsReply(reply, file, line); return reply;</c></remarks>
    public void MarkReplies(Predicate<TypeReference> isReply)
    {
        // An auto-property's getter must stay as it is, or its calls would count as steps.
        foreach (var method in module.MethodsWithBody().Where(method => !AccessFinder.HasNoSourceCode(method)))
        {
            if (!method.DebugInformation.HasSequencePoints || !method.Body.Instructions.Any(HandsOverReply))
                continue;
            var line = TrackLine(method);
            foreach (var end in method.Body.Instructions.Where(HandsOverReply).ToList())
            {
                method.Body.InsertBefore(
                    end, [Instruction.Create(OpCodes.Dup), .. LoadFileAndLine(method, line), Call(nameof(SourceMarks.ReturnsReply))]);
            }

            // This also gives the new instructions offsets, by which a later TrackLine finds the lines.
            method.Body.OptimizeMacros();

            bool HandsOverReply(Instruction instruction) =>
                ResultTakenBy(instruction, method) is { IsValueType: false, IsGenericParameter: false } type
                && (type.IsGenericInstance || type is not TypeSpecification) && isReply(type);
        }
    }

    /// <summary>Marks each return of a method that implements one of a lab's interfaces.</summary>
    /// <remarks>In C#, <c>return result;</c> is preceded by <c>if (isCallTraced) SourceMarks.Exits(result, hasResult, file, line,
    /// name);</c>. For a task, there is no <c>if</c>. <c>hasResult</c> is false only for a plain <c>Task</c>. The result is on top of the
    /// stack, so each mark duplicates it.</remarks>
    /// <param name="method">The method, which must return a value or a task.</param>
    /// <param name="name">The method's name in trace events.</param>
    /// <param name="isCallTraced">The local variable that says whether the current call is shown in the trace. That is usually false if the
    /// submission itself is the caller.</param>
    public void MarkExits(MethodDefinition method, string name, VariableDefinition isCallTraced)
    {
        var line = TrackLine(method);
        var type = method.ReturnType;
        foreach (var end in method.Body.Instructions.Where(instruction => instruction.OpCode.Code == Code.Ret).ToList())
        {
            var skipTarget = Instruction.Create(OpCodes.Nop);
            // A task's result is traced even if the submission itself made the call, because no other event shows why that call ended.
            Instruction[] guard =
                IsTask(type) ? [] : [Instruction.Create(OpCodes.Ldloc, isCallTraced), Instruction.Create(OpCodes.Brfalse, skipTarget)];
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
                skipTarget,
            ]);
        }
    }

    // The type of the result that an instruction takes from the stack, as a return, the end of an async method, or Task.FromResult do.
    private static TypeReference? ResultTakenBy(Instruction instruction, MethodDefinition method) => instruction switch
    {
        { OpCode.Code: Code.Ret } => method.ReturnType,
        { Operand: MethodReference { DeclaringType: GenericInstanceType builder } } when CompletesTask(instruction) =>
            builder.GenericArguments[0],
        { OpCode.Code: Code.Call, Operand: GenericInstanceMethod { Name: nameof(Task.FromResult) } call }
            when IsTask(call.DeclaringType) => call.GenericArguments[0],
        _ => null,
    };

    private static bool CompletesTask(Instruction instruction) => instruction.Operand is MethodReference { Name: "SetResult" } callee
        && callee.DeclaringType.Name is "AsyncTaskMethodBuilder" or "AsyncTaskMethodBuilder`1";

    private static Instruction[] LoadFileAndLine(MethodDefinition method, VariableDefinition line)
    {
        string file = method.DebugInformation.SequencePoints.FirstOrDefault()?.Document.Url ?? "";
        return [Instruction.Create(OpCodes.Ldstr, file), Instruction.Create(OpCodes.Ldloc, line)];
    }

    // A debug build has sequence points for "{" and "}", recognized here by their width of one character. The closing brace must not
    // replace the line of the return statement. An arm of a switch expression can be as short, but lies inside its statement.
    private static bool IsBrace(SequencePoint point, SequencePoint? statement) =>
        point.StartLine == point.EndLine && point.EndColumn == point.StartColumn + 1 && statement?.Encloses(point) != true;

    // A finally block runs after the return statement, and must not overwrite its line. This check compares offsets, and a newly inserted
    // instruction has offset 0. So TrackLine lists all statements before it inserts anything.
    private static bool IsInFinally(MethodBody body, Instruction instruction) => body.ExceptionHandlers.Any(handler =>
        handler.HandlerType == ExceptionHandlerType.Finally
        && instruction.Offset >= handler.HandlerStart.Offset && instruction.Offset < (handler.HandlerEnd?.Offset ?? int.MaxValue));

    // Lists the instructions at which the line variable must be set: the start of each statement, and each GetResult, where a statement
    // resumes after an await. A resumed method is a new call of MoveNext, so its local variables have been reset. Each arm of a switch
    // expression counts as a statement. Where the arms join, the variable keeps the line of the arm that ran.
    private static IEnumerable<(Instruction Start, int Line)> StatementsOf(MethodDefinition method)
    {
        var points = method.DebugInformation.GetSequencePointMapping();
        SequencePoint? statement = null;
        int line = 0;
        foreach (var instruction in method.Body.Instructions)
        {
            bool setsLine = instruction.Operand is MethodReference { Name: "GetResult" };
            if (points.TryGetValue(instruction, out var point) && !point.IsHidden && !IsBrace(point, statement))
            {
                line = point.StartLine;
                setsLine |= statement is null || !point.Encloses(statement);
                statement = statement?.Encloses(point) == true ? statement : point;
            }

            if (setsLine && !IsInFinally(method.Body, instruction))
                yield return (instruction, line);
        }
    }

    // Adds and returns a local variable that holds the line of the last statement that ran, or 0 if none has. Also expands short branches.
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

    // In C#: SourceMarks.ReturnsBytes(result, file, line, name). It runs even if the call is not shown in the trace, so that a method that
    // later forwards these bytes can be traced back to the line that produced them.
    private Instruction[] ReturnsBytes(MethodDefinition method, string name, VariableDefinition line) =>
    [
        Instruction.Create(OpCodes.Dup),
        .. LoadFileAndLine(method, line),
        Instruction.Create(OpCodes.Ldstr, name),
        Call(nameof(SourceMarks.ReturnsBytes)),
    ];

    private Instruction Call(string mark) => Instruction.Create(OpCodes.Call, module.ImportMethod(typeof(SourceMarks), mark));
}
