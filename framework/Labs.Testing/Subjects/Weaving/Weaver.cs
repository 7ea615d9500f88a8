using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Rewrites a submission's compiled assembly, so that the simulation can stop its endless loops and observe its code.</summary>
/// <remarks>
/// <para>The simulator runs a student's code on its own thread, so it can't interrupt <c>while (true) { }</c>, and a stack overflow would
/// end the process. The code must therefore stop itself. Mono.Cecil inserts the necessary calls, which is called <i>weaving</i>:</para>
/// <code>
/// void Retry() { StepBudget.Enter(); while (!done) { Send(); StepBudget.Tick(); } }    // roughly; both throw at a limit
/// </code>
/// <para>Each call and each loop iteration counts as a <i>step</i>. <see cref="AddGuards"/> inserts this counting. It also redirects
/// console output to the trial, and adds run-time checks where a type parameter could hide a nondeterministic API from the analyzers.
/// <see cref="Rewrite"/> runs it together with the passes that collect source lines and fields for reports, so start reading there.</para>
/// <para>A change must keep two rules. A trial must count the same steps on every machine, and whether or not it is the first trial in its
/// process. And code that stays within the limits must give the same run with and without weaving, because a debugger replays a trial on
/// code that has only been through <see cref="WeaveLineEnds"/>. Run <c>WeavingTests</c> and <c>EndlessLoopTests</c>.</para>
/// </remarks>
internal sealed class Weaver(ModuleDefinition target)
{
    private readonly MethodReference _enter = target.ImportMethod(typeof(StepBudget), nameof(StepBudget.Enter));
    private readonly TypeReference _console = target.ImportReference(typeof(StudentConsole));
    private readonly MethodReference _checkJson = target.ImportMethod(typeof(JsonContent), nameof(JsonContent.Check));
    private readonly MethodReference _refuseJson = target.ImportMethod(typeof(JsonContent), nameof(JsonContent.Refuse));
    private readonly MethodReference _checkCreated = target.ImportMethod(typeof(RandomGuard), nameof(RandomGuard.Check));
    private readonly StaticConstructorWeaver _statics = new(target);
    private readonly LoopWeaver _loops = new(target);

    /// <summary>Rewrites an assembly, and its symbols if there are any.</summary>
    /// <exception cref="SubjectException">The assembly can't be read.</exception>
    public static SubmissionAssembly Weave(SubmissionAssembly image, IAssemblyResolver references) =>
        Change(image, references, module => Rewrite(module, image.IsReference) with { IsWoven = true });

    /// <summary>Makes the code produce LF on every system, as for <c>Environment.NewLine</c>, and applies no other pass.</summary>
    /// <remarks>A message's content helps to decide whether the message is lost or delayed, so CR LF would give a different run on Windows.
    /// Banning such members instead would reject existing solutions. If the code uses none, the same image is returned.</remarks>
    /// <exception cref="SubjectException">The assembly can't be read.</exception>
    public static SubmissionAssembly WeaveLineEnds(SubmissionAssembly image, IAssemblyResolver references) =>
        Change(image, references, module => new LineEndWeaver(module).Weave() ? Write(module) : image);

    /// <summary>Returns a copy of an assembly that the runtime doesn't optimize, so that stack traces have all frames and exact
    /// lines.</summary>
    /// <exception cref="SubjectException">The assembly can't be read.</exception>
    public static SubmissionAssembly Unoptimize(SubmissionAssembly image, IAssemblyResolver references) =>
        Change(image, references, module =>
        {
            UnoptimizedWeaver.Weave(module);
            return Write(module) with { IsWoven = image.IsWoven };
        });

    private static SubmissionAssembly Change(
        SubmissionAssembly image, IAssemblyResolver references, Func<ModuleDefinition, SubmissionAssembly> change)
    {
        try
        {
            using var module = Read(image, references);
            return change(module) with { IsReference = image.IsReference };
        }
        catch (Exception error) when (error is not SubjectException)
        {
            throw new SubjectException($"The submission's assembly can't be read: {error.Message}");
        }
    }

    // All passes edit the same module, so their order matters. Source lines are found by the IL offsets of the compiler's instructions, and
    // added instructions have no offsets. So the passes that look up lines by offset come first.
    private static SubmissionAssembly Rewrite(ModuleDefinition module, bool isReference)
    {
        StatementPoints.Restore(module);
        // These add calls that tell a failure report which line caused a trace event, and which line returned a result.
        var isReply = SourceMarkWeaver.Weave(module);
        var returns = new ReturnWeaver(module);
        returns.MarkReplies(isReply);
        returns.MarkAsyncMethods();
        // Makes the tests' calls of the submission appear in the trace. This pass looks up lines too, for the returns. It leaves branches
        // long, and AddGuards shortens them.
        new EntryWeaver(module).Weave();
        var weaver = new Weaver(module);
        foreach (var method in module.MethodsWithBody())
            weaver.AddGuards(method);
        // FieldWeaver records which fields the code reads and writes. It comes after the guards, so that it can't change the count of
        // steps. Reports never show the fields of a reference solution, which stands in for the student's solution of an earlier lab.
        if (!isReference)
            new FieldWeaver(module).Weave();
        // This pass looks up no lines and adds no steps, so it can come last.
        new LineEndWeaver(module).Weave();
        return Write(module);
    }

    private static SubmissionAssembly Write(ModuleDefinition module)
    {
        var assembly = new MemoryStream();
        if (!module.HasSymbols)
        {
            module.Write(assembly, new WriterParameters { DeterministicMvid = true });
            return new SubmissionAssembly(assembly.ToArray());
        }

        var symbols = new MemoryStream();
        module.Write(assembly, new WriterParameters
        {
            DeterministicMvid = true,
            WriteSymbols = true,
            SymbolStream = symbols,
            SymbolWriterProvider = new PortablePdbWriterProvider(),
        });
        return new SubmissionAssembly(assembly.ToArray(), symbols.ToArray());
    }

    private static ModuleDefinition Read(SubmissionAssembly image, IAssemblyResolver references)
    {
        var parameters = new ReaderParameters { AssemblyResolver = references };
        if (image.Symbols is not null)
        {
            parameters.ReadSymbols = true;
            parameters.SymbolStream = new MemoryStream(image.Symbols);
            parameters.SymbolReaderProvider = new PortablePdbReaderProvider();
        }

        try
        {
            return ModuleDefinition.ReadModule(new MemoryStream(image.Assembly), parameters);
        }
        catch (Exception error) when (image.Symbols is not null
            && error is SymbolsNotMatchingException or BadImageFormatException or ArgumentException or EndOfStreamException)
        {
            throw new SubjectException($"The submission's symbols don't belong to its assembly: {error.Message}");
        }
    }

    private void AddGuards(MethodDefinition method)
    {
        var body = method.Body;
        RedirectConsole(body);
        // Precedes reads of static readonly fields with a check for cyclic initialization.
        _statics.CheckReads(body);
        if (IsTrivialAccessor(method) || IsEmptyConstructor(method))
            return;

        // The stack trace of an exception decides whether the submission or the tests are blamed. So the virtual methods, through which the
        // tests call the submission, must keep their frames.
        method.NoInlining |= method.IsVirtual;
        // The report of an endless recursion names its methods, and must be the same whatever the JIT compiler has optimized.
        method.NoInlining |= body.Instructions.Any(MayRecurse);
        // Expand short branches, because inserted code could push their targets out of range. OptimizeMacros shortens them again.
        body.SimplifyMacros();
        // Counts each iteration of a loop as a step.
        _loops.Weave(body);
        CheckBeforeJson(body);
        CheckBeforeCreating(body);
        // This comes last, so that CallEnter's call lies outside any try block or loop that starts at the first instruction. A static
        // constructor's call is not counted: it runs once per process, so the first trial would count more steps than the others. Instead,
        // Guard wraps its body, to keep the constructor from carrying data from one trial to the next, for example in an exception that the
        // runtime rethrows.
        if (method is { IsConstructor: true, IsStatic: true })
            _statics.Guard(body);
        else
            CallEnter(method);
        body.OptimizeMacros();
    }

    // Inserts StepBudget.Enter(), which counts a step and checks the stack's depth, at the start of a method.
    private void CallEnter(MethodDefinition method)
    {
        var call = Instruction.Create(OpCodes.Call, _enter);
        method.Body.Instructions.Insert(0, call);
        // Give the call the line of the first statement. In optimized code, the runtime attributes that statement's exceptions to IL offset
        // 0, where the call now is. Without a line there, the stack trace would show none.
        if (method.DebugInformation.SequencePoints is not [{ IsHidden: false } first, ..] points)
            return;
        points.Insert(0, first.CopyTo(call));
    }

    // System.Text.Json writes all public members of any object, and some of these differ between runs, such as a task's Id. So
    // JsonSerializer.Serialize<T>(value) and the like are preceded by JsonContent.Check<T>(), which accepts only plain data. An overload
    // that takes a Type is preceded by JsonContent.Refuse(), which always throws, because that type isn't known here.
    private void CheckBeforeJson(MethodBody body)
    {
        // CallBefore overwrites the Instruction object with the new call, and moves the original to a new object. Iterating over a copy
        // keeps the loop from finding the original again.
        foreach (var instruction in body.Instructions.ToArray())
        {
            if (instruction.Operand is not MethodReference method
                || method.DeclaringType.GetElementType().Namespace is not ("System.Text.Json" or "System.Text.Json.Nodes"))
                continue;
            if (method.Parameters.Any(parameter => parameter.ParameterType.FullName == "System.Type"))
                body.CallBefore(instruction, _refuseJson);
            else if (method is GenericInstanceMethod { GenericArguments: [var argument] })
                body.CallBefore(instruction, new GenericInstanceMethod(_checkJson) { GenericArguments = { argument } });
        }
    }

    // For example, 'new T()' compiles to Activator.CreateInstance<T>(), and is preceded by RandomGuard.Check<T>(). That check throws if
    // T is Random, whose parameterless constructor would pick a different seed in each run.
    private void CheckBeforeCreating(MethodBody body)
    {
        foreach (var instruction in body.Instructions.ToArray())
        {
            if (instruction.Operand is MethodReference method && TypeCreatedBy(method) is { } type)
                body.CallBefore(instruction, new GenericInstanceMethod(_checkCreated) { GenericArguments = { type } });
        }
    }

    /// <summary>Returns the type argument whose parameterless constructor a method calls, as in <c>new Lazy&lt;T&gt;()</c>; null for any
    /// other method, including the overloads that are given a <c>T</c> or a factory function.</summary>
    private static TypeReference? TypeCreatedBy(MethodReference method)
    {
        // Position 0 is the first type parameter, T. Func`1 is Func<T>.
        if (method.Parameters.Any(parameter => parameter.ParameterType is GenericParameter { Position: 0 } or { Name: "Func`1" }))
            return null;
        return method switch
        {
            GenericInstanceMethod { DeclaringType.FullName: "System.Activator" or "System.Threading.LazyInitializer" } factory =>
                factory.GenericArguments[0],
            { Name: ".ctor", DeclaringType: GenericInstanceType { Namespace: "System", Name: "Lazy`1" or "Lazy`2" } lazy } =>
                lazy.GenericArguments[0],
            _ => null,
        };
    }

    /// <summary>Whether an instruction invokes a delegate, or refers to a method of the submission that may make further calls.</summary>
    /// <remarks>In Cecil, a method of this module is a <see cref="MethodDefinition"/>, unless it or its class is generic.</remarks>
    private static bool MayRecurse(Instruction instruction) => instruction.Operand switch
    {
        MethodDefinition own => !own.HasBody || !(IsTrivialAccessor(own) || IsEmptyConstructor(own)),
        MethodReference other => other.Name == nameof(Action.Invoke) || other.DeclaringType.GetElementType() is TypeDefinition,
        _ => false,
    };

    /// <summary>Whether a method is an accessor of an auto-property. These are not counted as steps: they contain no calls or loops, and an
    /// added call would keep the JIT compiler from inlining them.</summary>
    private static bool IsTrivialAccessor(MethodDefinition method) =>
        (method.IsGetter || method.IsSetter)
        && method.CustomAttributes.Any(a => a.AttributeType.FullName == "System.Runtime.CompilerServices.CompilerGeneratedAttribute")
        && method.Body.Instructions.All(i => i.OpCode.FlowControl is FlowControl.Next or FlowControl.Return);

    /// <summary>Whether a constructor has no branches, and calls nothing but <c>object</c>'s constructor.</summary>
    /// <remarks>These are not counted as steps. The static constructors that the compiler generates for lambdas call such constructors once
    /// per process, so the first trial would count more steps than the others.</remarks>
    private static bool IsEmptyConstructor(MethodDefinition method) =>
        method is { IsConstructor: true, IsStatic: false }
        && method.Body.Instructions.All(i =>
            i.OpCode.FlowControl is FlowControl.Next or FlowControl.Return
            || i is { OpCode.Code: Code.Call, Operand: MethodReference { Name: ".ctor", DeclaringType.FullName: "System.Object" } });

    // StudentConsole has members with the same signatures as Console, so it is enough to change the declaring type.
    private void RedirectConsole(MethodBody body)
    {
        foreach (var instruction in body.Instructions)
        {
            if (instruction.Operand is MethodReference { DeclaringType.FullName: "System.Console" } method
                && method.Name is "Write" or "WriteLine" or "get_Out" or "get_Error")
            {
                method.DeclaringType = _console;
            }
        }
    }
}
