using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Rewrites a submission's compiled assembly, so that the simulation can stop its endless loops and observe its code.</summary>
/// <remarks>
/// <para>This instrumentation is called <i>weaving</i>, and uses Mono.Cecil. An endless computation must repeat backward branches or calls,
/// so the woven code counts those as <i>steps</i> against <see cref="StepBudget"/>, and checks the depth of its stack. This class also
/// redirects console output to the trial. And it adds run-time checks before some generic calls into .NET, because the analyzers that ban
/// nondeterministic APIs can't see which type is behind a type parameter.</para>
/// <para><see cref="Rewrite"/> runs the other passes. Most of them add calls that tell a report which line ran, or which field was used.
/// <see cref="LineEndWeaver"/> makes line endings the same on all systems: a message's content helps to decide whether it is lost or
/// delayed, so <c>Environment.NewLine</c> would give a different run on Windows. Banning it instead would reject existing solutions.</para>
/// <para>Code that stays within the limits must give the same run with and without weaving, because a debugger replays a trial on code that
/// has only its line endings rewritten.</para>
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

    /// <summary>Rewrites only the code whose line endings depend on the system. Returns the same image if there is no such code.</summary>
    /// <exception cref="SubjectException">The assembly can't be read.</exception>
    public static SubmissionAssembly WeaveLineEnds(SubmissionAssembly image, IAssemblyResolver references) =>
        Change(image, references, module => new LineEndWeaver(module).Weave() ? Write(module) : image);

    /// <summary>Returns a copy of an assembly that the runtime doesn't optimize.</summary>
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
    // added instructions have no offsets. Also, InsertBefore overwrites an Instruction object with the first added instruction, so each
    // pass must find the places that it wants to change before it changes them.
    private static SubmissionAssembly Rewrite(ModuleDefinition module, bool isReference)
    {
        // The passes that find lines by offset come first.
        SourceMarkWeaver.Weave(module);
        new ReturnWeaver(module).MarkAsyncMethods();
        new EntryWeaver(module).Weave();
        var weaver = new Weaver(module);
        foreach (var method in module.MethodsWithBody())
            weaver.AddGuards(method);
        // FieldWeaver comes after the guards, so that it can't change the count of steps. Reports never show the fields of a reference
        // solution.
        if (!isReference)
            new FieldWeaver(module).Weave();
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

    // This class's own pass: it counts calls and loops, redirects the console, and checks uses of the base library.
    private void AddGuards(MethodDefinition method)
    {
        var body = method.Body;
        RedirectConsole(body);
        _statics.CheckReads(body);
        if (IsTrivialAccessor(method) || IsEmptyConstructor(method))
            return;

        // The tests call the submission through virtual methods. These must appear in stack traces, which decide whether an exception is
        // blamed on the submission or on the tests.
        method.NoInlining |= method.IsVirtual;
        // The report of an endless recursion names its methods, and must be the same whatever the JIT compiler has optimized.
        method.NoInlining |= body.Instructions.Any(MayRecurse);
        body.SimplifyMacros();
        _loops.Weave(body);
        CheckBeforeJson(body);
        CheckBeforeCreating(body);
        // Enter is inserted last, so that it lies outside any try block or loop that starts at the first instruction. Static constructors
        // don't call it: they run once per process, so the first trial would count more steps than the others.
        if (method is { IsConstructor: true, IsStatic: true })
            _statics.Guard(body);
        else
            CallEnter(method);
        body.OptimizeMacros();
    }

    // Inserts StepBudget.Enter() at the start of a method, and gives that call the line of the first statement. In optimized code, the
    // runtime reports the first statement at offset 0, so exceptions from that statement would otherwise have no line.
    private void CallEnter(MethodDefinition method)
    {
        var call = Instruction.Create(OpCodes.Call, _enter);
        method.Body.Instructions.Insert(0, call);
        if (method.DebugInformation.SequencePoints is not [{ IsHidden: false } first, ..] points)
            return;
        points.Insert(0, new SequencePoint(call, first.Document)
        {
            StartLine = first.StartLine,
            StartColumn = first.StartColumn,
            EndLine = first.EndLine,
            EndColumn = first.EndColumn,
        });
    }

    // System.Text.Json writes all public members of any object, and some of these differ between runs, such as a task's Id. So
    // JsonSerializer.Serialize<T>(value) and the like are preceded by JsonContent.Check<T>(), which accepts only plain data. An overload
    // that takes a Type is preceded by JsonContent.Refuse(), because that type isn't known here.
    private void CheckBeforeJson(MethodBody body)
    {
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

    // For example, 'new T()' compiles to Activator.CreateInstance<T>(), and is preceded by RandomGuard.Check<T>(). T might be Random, which
    // would pick a different seed in each run.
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
