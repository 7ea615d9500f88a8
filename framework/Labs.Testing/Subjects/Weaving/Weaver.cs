using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Rewrites a submission's compiled assembly, so that the simulation can stop its endless loops and observe its code.</summary>
/// <remarks>
/// <para>This instrumentation is called <i>weaving</i>. An endless computation repeats backward branches or calls, so this class makes the
/// code count them, and check the depth of its stack. It also redirects the console to the trial, and adds a check before some calls of the
/// base library, because the compiler's rules don't see the types behind type parameters.</para>
/// <para><see cref="Rewrite"/> lists the other passes. Most add calls that tell a report which line ran, or which field was used.
/// <see cref="LineEndWeaver"/> makes line endings the same on all systems: a message's content decides whether it is lost or delayed, so
/// <c>Environment.NewLine</c> would give another run on Windows. A ban would reject solutions that pass today.</para>
/// <para>A change must keep this rule: code that stays within the limits gives the same run with and without weaving, because a debugger
/// replays a trial on code that has only its line endings rewritten.</para>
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

    /// <summary>Rewrites only the code whose line ends depend on the system, and leaves an assembly without such code as it is.</summary>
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

    // The passes edit one module, so their order matters. Lines are found by the offsets of the compiler's instructions, which added
    // ones lack. And InsertBefore turns an instruction into the first added one, so a pass finds its places before it changes them.
    private static SubmissionAssembly Rewrite(ModuleDefinition module, bool isReference)
    {
        // The passes that find lines by offset come first.
        SourceMarkWeaver.Weave(module);
        new ReturnWeaver(module).MarkAsyncMethods();
        new EntryWeaver(module).Weave();
        var weaver = new Weaver(module);
        foreach (var method in module.MethodsWithBody())
            weaver.AddGuards(method);
        // Fields come after the guards, so that they don't change the count of steps. No run shows those of a reference solution.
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

        // A suite calls these methods. Their frames must show in stack traces, which decide whose exception it is.
        method.NoInlining |= method.IsVirtual;
        // The report of an endless recursion names its methods, and must be the same whatever the JIT compiler has optimized.
        method.NoInlining |= body.Instructions.Any(MayRecurse);
        body.SimplifyMacros();
        _loops.Weave(body);
        CheckBeforeJson(body);
        CheckBeforeCreating(body);
        // The call of Enter comes before any protected block that starts here, and outside any loop that returns here. Static constructors
        // are not counted, because they run once per process, and the first trial would have more steps than the others.
        if (method is { IsConstructor: true, IsStatic: true })
            _statics.Guard(body);
        else
            CallEnter(method);
        body.OptimizeMacros();
    }

    // In optimized code, the runtime reports the first statement at offset 0. Without a line there, its exceptions would have none.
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

    // For example, JsonSerializer.Serialize<T>(value) gets JsonContent.Check<T>() before it. An overload that takes a Type gets
    // JsonContent.Refuse(), because its type isn't known here.
    private void CheckBeforeJson(MethodBody body)
    {
        foreach (var use in body.Instructions.ToArray())
        {
            if (use.Operand is not MethodReference method
                || method.DeclaringType.GetElementType().Namespace is not ("System.Text.Json" or "System.Text.Json.Nodes"))
                continue;
            if (method.Parameters.Any(parameter => parameter.ParameterType.FullName == "System.Type"))
                body.CallBefore(use, _refuseJson);
            else if (method is GenericInstanceMethod { GenericArguments: [var argument] })
                body.CallBefore(use, new GenericInstanceMethod(_checkJson) { GenericArguments = { argument } });
        }
    }

    // For example, 'new T()' gets RandomGuard.Check<T>() before it, because T might be Random, whose own seed differs in each run.
    private void CheckBeforeCreating(MethodBody body)
    {
        foreach (var use in body.Instructions.ToArray())
        {
            if (use.Operand is MethodReference method && CreatedBy(method) is { } type)
                body.CallBefore(use, new GenericInstanceMethod(_checkCreated) { GenericArguments = { type } });
        }
    }

    /// <summary>Returns the type argument of which a method creates an object; null if there is none, or if the method gets the object or
    /// a function that returns it.</summary>
    private static TypeReference? CreatedBy(MethodReference method)
    {
        if (method.Parameters.Any(parameter => parameter.ParameterType is GenericParameter { Position: 0 } or { Name: "Func`1" }))
            return null;
        return method switch
        {
            GenericInstanceMethod { DeclaringType.FullName: "System.Activator" or "System.Threading.LazyInitializer" } made =>
                made.GenericArguments[0],
            { Name: ".ctor", DeclaringType: GenericInstanceType { Namespace: "System", Name: "Lazy`1" or "Lazy`2" } lazy } =>
                lazy.GenericArguments[0],
            _ => null,
        };
    }

    /// <summary>Whether an instruction calls a delegate, or a method of the submission that can call others.</summary>
    private static bool MayRecurse(Instruction use) => use.Operand switch
    {
        MethodDefinition own => !own.HasBody || !(IsTrivialAccessor(own) || IsEmptyConstructor(own)),
        MethodReference other => other.Name == nameof(Action.Invoke) || other.DeclaringType.GetElementType() is TypeDefinition,
        _ => false,
    };

    /// <summary>Whether a method is an accessor of an automatic property. These contain no calls or loops, and the JIT can inline them only
    /// if no call is added.</summary>
    private static bool IsTrivialAccessor(MethodDefinition method) =>
        (method.IsGetter || method.IsSetter)
        && method.CustomAttributes.Any(a => a.AttributeType.FullName == "System.Runtime.CompilerServices.CompilerGeneratedAttribute")
        && method.Body.Instructions.All(i => i.OpCode.FlowControl is FlowControl.Next or FlowControl.Return);

    /// <summary>Whether a constructor is empty. The compiler's static constructors for lambdas call such constructors, which would count
    /// only once per process.</summary>
    private static bool IsEmptyConstructor(MethodDefinition method) =>
        method is { IsConstructor: true, IsStatic: false }
        && method.Body.Instructions.All(i =>
            i.OpCode.FlowControl is FlowControl.Next or FlowControl.Return
            || i is { OpCode.Code: Code.Call, Operand: MethodReference { Name: ".ctor", DeclaringType.FullName: "System.Object" } });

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
