using System.Reflection;
using System.Runtime.Loader;

namespace Labs.Testing;

/// <summary>Loads the scenarios of the assembly that <c>dotnet test</c> runs, which is either a lab's suite or a student's own
/// tests.</summary>
/// <remarks>A student's tests (<see cref="MyTests"/>) are a separate assembly, which relies on the lab's suite for <c>lab.json</c> and for
/// the location of the submission. So this class finds the lab's assembly in both cases.</remarks>
internal sealed class TestedSuite
{
    private readonly Assembly _testedAssembly;
    private readonly Assembly _labAssembly;

    public TestedSuite(Assembly tested)
    {
        _testedAssembly = tested;
        // SuiteNameOf gives the name of the lab's assembly for a student's tests, and null for any other assembly.
        _labAssembly = MyTests.SuiteNameOf(tested) is { } name
            ? AssemblyLoadContext.GetLoadContext(tested)!.LoadFromAssemblyName(new AssemblyName(name))
            : tested;
    }

    /// <summary>Whether the assembly holds a student's own tests.</summary>
    public bool IsMine => _testedAssembly != _labAssembly;

    /// <summary>The folders of the submission and the repository.</summary>
    /// <exception cref="SubjectException">The suite was built without a submission.</exception>
    public SubmissionLocation Place => field ??= SubmissionLocation.Of(_labAssembly);

    /// <summary>Reads the student's plans, which are files with the steps of one trial. Outside a repository, there are none.</summary>
    /// <exception cref="LabException">A file can't be read.</exception>
    public IReadOnlyList<MyPlan> ReadPlans()
    {
        if (Place.Root is not { } root)
            return [];
        string lab = Lab.Load(LabFile.PathOf(_labAssembly)).Name;
        return MyTests.ReadPlans(Path.Combine(root, "labs", lab, MyTests.Folder), lab);
    }

    /// <summary>Loads the scenarios.</summary>
    /// <param name="weave">Whether to instrument a student's own scenarios, so that an endless loop in them fails instead of hanging.
    /// A debugger needs the original code. The lab's scenarios are loaded as they are in either case.</param>
    /// <exception cref="LabException">A scenario, a plan or <c>lab.json</c> is wrong.</exception>
    public Suite Load(bool weave)
    {
        var suite = Suite.Load(_labAssembly);
        if (!IsMine)
            return suite;
        if (!weave)
            return MyTests.Load(suite, _testedAssembly, ReadPlans());
        // Instrumenting needs a fresh, isolated copy of the tests, loaded from their file. If they refer to the submission's assembly
        // (named Lab.Assembly, at the path Place.Subject), it must be loaded along with them.
        bool usesSubmission = _testedAssembly.GetReferencedAssemblies().Any(name => name.Name == suite.Lab.Assembly);
        var submission = usesSubmission ? SubmissionLocation.ReadAssembly(Place.Subject) : null;
        return new MyTests(SubmissionLocation.ReadAssembly(_testedAssembly.Location), ReadPlans()) { Submission = submission }.Load(suite);
    }
}
