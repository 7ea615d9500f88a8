using System.Collections.Concurrent;
using System.Reflection;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Loads a student's compiled code, and creates its objects for tests that don't know the names of its classes.</summary>
/// <remarks>
/// <para>A lab's tests know only the lab's interfaces, the <i>contracts</i>. So the same tests run on a student's code, on the reference
/// solution, and on solutions with planted bugs. The code takes three steps to reach a test:</para>
/// <para>1. <c>Weave</c> rewrites the compiled assemblies, so that the simulation can stop an endless loop or recursion, and report source
/// lines. Doing this in advance is optional.</para>
/// <para>2. <see cref="Load"/> weaves what isn't woven yet, and loads the assemblies in isolation from other submissions.</para>
/// <para>3. A test calls <c>Create&lt;IServer&gt;(node)</c>, and gets an object of the student's class that implements
/// <c>IServer</c>.</para>
/// <para>Two special instances skip the first two steps, and have no assemblies: <see cref="None"/>, and the one for code that runs in real
/// processes.</para>
/// <para>One instance serves many trials, so no trial may leave state in it that affects another. Objects created for different nodes must
/// share nothing through which they could bypass the simulated network. Check a change with <c>SubjectTests</c>.</para>
/// </remarks>
public sealed class Subject
{
    private readonly Assembly[] _assemblies = [];
    private readonly ConcurrentDictionary<Type, Type> _classesByContract = new();

    private Subject(Assembly[] assemblies) => _assemblies = assemblies;

    /// <summary>Creates a submission whose code runs in real processes, so that <see cref="Create{TContract}"/> returns proxies.</summary>
    /// <remarks>No assemblies are loaded, so <see cref="Name"/> and <see cref="WithModels"/> can't be used.</remarks>
    internal Subject(IStandIns standIns) => StandIns = standIns;

    /// <summary>A submission without classes, for code that inspects a lab's tests without running them.</summary>
    internal static Subject None { get; } = new(Array.Empty<Assembly>());

    /// <summary>The simple name of the submission's assembly, as in <c>Labs.Raft</c>.</summary>
    /// <remarks>It throws if no assemblies are loaded, as for <see cref="None"/>.</remarks>
    public string Name => _assemblies[0].GetName().Name ?? "";

    /// <summary>The names of the labs, such as <c>raft</c>, for which the tests must use their own fake (a <i>model</i>) instead of the
    /// student's classes.</summary>
    /// <remarks>A lab may build on a lower lab, as a key/value service builds on Raft. The service gets its Raft object from the tests, so
    /// they can pass the student's Raft, the reference solution or a model.</remarks>
    public IReadOnlyList<string> Models { get; private init; } = [];

    /// <summary>The assemblies that the student has written, without the reference solutions of lower labs.</summary>
    internal IReadOnlyList<Assembly> OwnAssemblies { get; private init; } = [];

    /// <summary>The lower labs, by the names of their solutions' and their contracts' assemblies.</summary>
    internal Dictionary<string, string> LowerLabs { get; private init; } = [];

    /// <summary>The source of proxies for a submission that runs as real processes; null in the simulation.</summary>
    internal IStandIns? StandIns { get; }

    /// <summary>Loads a submission of several assemblies, such as a service and the student's Raft that it uses.</summary>
    /// <param name="images">The bytes and symbols of the assemblies, which find each other by name. The lab's assembly comes first.</param>
    /// <param name="weave">Whether to add the checks that stop endless loops and recursions. Debuggers need the original code.</param>
    /// <exception cref="SubjectException">An assembly is invalid, or symbols don't match their assembly.</exception>
    public static Subject Load(IReadOnlyList<SubmissionAssembly> images, bool weave = true)
    {
        ArgumentNullException.ThrowIfNull(images);
        ArgumentOutOfRangeException.ThrowIfZero(images.Count, nameof(images));
        // Each submission gets its own load context, which also does any weaving that is still needed.
        var assemblies = new SubjectLoadContext(images, weave).LoadAll();
        // IsReference marks a lower lab's reference solution. It has nothing to do with assembly references.
        var subject = new Subject(assemblies) { OwnAssemblies = [.. assemblies.Where((_, i) => !images[i].IsReference)] };
        foreach (var (assembly, image) in assemblies.Zip(images).Skip(1))
        {
            if (image.Lab is { } lab && assembly.GetName().Name is { } name)
                subject.LowerLabs[name] = subject.LowerLabs[$"{name}.Api"] = lab;
        }

        return subject;
    }

    /// <summary>Returns the exception that a suite throws on a server's node if the submission lacks an optional contract.</summary>
    /// <remarks>Reports then say that code is not written yet, and name the earlier lab if the contract is that lab's.</remarks>
    public static Exception Unwritten<TContract>(string message) =>
        new NotImplementedException(message) { Source = typeof(TContract).Assembly.GetName().Name };

    /// <summary>Weaves a submission in advance, so that the processes that load it don't each have to.</summary>
    /// <param name="references">The paths of the assemblies that the submission references, except those of the runtime.</param>
    /// <exception cref="SubjectException">An assembly can't be read.</exception>
    public static IReadOnlyList<SubmissionAssembly> Weave(IReadOnlyList<SubmissionAssembly> images, IEnumerable<string> references) =>
        Weave(images, references, libraries: []);

    /// <summary>Weaves a submission in advance, in a process that can't open all of its dependencies as files.</summary>
    /// <remarks>Weaving looks up the types that the code uses. So pass each dependency either as a path or as bytes.</remarks>
    /// <param name="references">The paths of the referenced assemblies that this process can open.</param>
    /// <param name="libraries">The bytes of the remaining referenced assemblies, except those of the runtime.</param>
    /// <exception cref="SubjectException">An assembly can't be read.</exception>
    public static IReadOnlyList<SubmissionAssembly> Weave(
        IReadOnlyList<SubmissionAssembly> images, IEnumerable<string> references, IEnumerable<byte[]> libraries)
    {
        var libraryImages = libraries.Select(bytes => new SubmissionAssembly(bytes, Symbols: null));
        using var resolver = new SubjectReferences([.. libraryImages, .. images], references);
        return [.. images.Select(image => Weaver.Weave(image, resolver))];
    }

    /// <summary>Adds to each woven assembly a copy that the runtime doesn't optimize, so that its stack traces are exact.</summary>
    /// <inheritdoc cref="Weave(IReadOnlyList{SubmissionAssembly}, IEnumerable{string}, IEnumerable{byte[]})"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IReadOnlyList<SubmissionAssembly> AddUnoptimized(
        IReadOnlyList<SubmissionAssembly> images, IEnumerable<string> references, IEnumerable<byte[]> libraries)
    {
        using var resolver = new SubjectReferences([.. libraries.Select(bytes => new SubmissionAssembly(bytes)), .. images], references);
        return [.. images.Select(image => image with { Unoptimized = Weaver.Unoptimize(image, resolver) })];
    }

    /// <summary>Returns a submission with the same loaded assemblies, but with <see cref="Models"/> set to the given labs.</summary>
    public Subject WithModels(IReadOnlyList<string> labs) =>
        new(_assemblies) { Models = labs, OwnAssemblies = OwnAssemblies, LowerLabs = LowerLabs };

    /// <summary>Whether any class of the submission implements a contract, even an internal or abstract class. Always true if the
    /// submission runs as real processes.</summary>
    public bool Implements(Type contract) => StandIns is not null || SubjectClass.Implementing(_assemblies, contract).Count > 0;

    /// <summary>Creates an object of the student's class that implements a contract.</summary>
    /// <remarks>Exactly one public class must implement the contract, with a constructor that takes the arguments in this order. Exceptions
    /// of the constructor are not caught.</remarks>
    /// <exception cref="SubjectException">There is no such class or constructor, or more than one class.</exception>
    public TContract Create<TContract>(params object[] arguments)
        where TContract : class
    {
        ArgumentNullException.ThrowIfNull(arguments);
        if (StandIns is not null)
            return (TContract)StandIns.Create(typeof(TContract), arguments);
        // The class is cached, because finding it takes longer than creating an object.
        var implementation = _classesByContract.GetOrAdd(typeof(TContract), static (contract, self) => self.FindClass(contract), this);
        var constructor = SubjectClass.FindConstructor(implementation, typeof(TContract), arguments);
        // Each object gets its own copy of an array. Nodes that shared an array could use it to communicate outside the network. The copy
        // is shallow, so the caller must not put shared mutable objects into the array.
        object[] ownArguments = [.. arguments.Select(argument => argument is Array array ? array.Clone() : argument)];
        object created = constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, ownArguments, culture: null);
        // The simulator on this thread has a FieldRecorder only if the run records the fields of the student's objects for a report.
        if (SourceMarks.Kernel?.FieldRecorder is { } recorder)
        {
            // The recorder starts from the objects that are added here. Add the arguments too, because the tests may pass on an object that
            // they got from the student's code, such as a state machine.
            foreach (object given in ownArguments.Prepend(created))
                recorder.AddObject(given);
        }

        return (TContract)created;
    }

    private Type FindClass(Type contract) =>
        SubjectClass.Find(_assemblies, contract, LowerLabs.GetValueOrDefault(contract.Assembly.GetName().Name ?? ""));
}

/// <summary>Creates proxies that stand in for the student's objects, and forward a scenario's calls to code outside the
/// simulation.</summary>
internal interface IStandIns
{
    /// <summary>Starts whatever the proxies need. It is called before the scenario runs.</summary>
    void Begin(World world);

    /// <summary>Creates a proxy that implements a contract.</summary>
    object Create(Type contract, object[] arguments);
}
