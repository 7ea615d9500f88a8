using System.Reflection;
using System.Runtime.Loader;

namespace Labs.Testing;

/// <summary>The assembly that <c>dotnet test</c> runs: a lab's suite, or a student's own tests for it.</summary>
internal sealed class TestedSuite
{
    private readonly Assembly _tested;
    private readonly Assembly _lab;

    public TestedSuite(Assembly tested)
    {
        _tested = tested;
        _lab = MyTests.SuiteNameOf(tested) is { } name
            ? AssemblyLoadContext.GetLoadContext(tested)!.LoadFromAssemblyName(new AssemblyName(name))
            : tested;
    }

    public bool IsMine => _tested != _lab;

    /// <summary>The folders of the submission and the repository.</summary>
    /// <exception cref="SubjectException">The suite was built without a submission.</exception>
    public SuitePlace Place => field ??= SuitePlace.Of(_lab);

    /// <summary>Reads the student's plans.</summary>
    /// <exception cref="LabException">A file can't be read.</exception>
    public IReadOnlyList<MyPlan> ReadPlans()
    {
        if (Place.Root is not { } root)
            return [];
        string lab = Lab.Load(LabFile.PathOf(_lab)).Name;
        return MyTests.ReadPlans(Path.Combine(root, "labs", lab, MyTests.Folder), lab);
    }

    /// <summary>Loads the scenarios.</summary>
    /// <param name="weave">Whether to add the step budget to a student's own. Debuggers need the original code.</param>
    /// <exception cref="LabException">A scenario, a plan or <c>lab.json</c> is wrong.</exception>
    public Suite Load(bool weave)
    {
        var suite = Suite.Load(_lab);
        if (!IsMine)
            return suite;
        if (!weave)
            return MyTests.Load(suite, _tested, ReadPlans());
        bool usesSubmission = _tested.GetReferencedAssemblies().Any(name => name.Name == suite.Lab.Assembly);
        var submission = usesSubmission ? SuitePlace.Read(Place.Subject) : null;
        return new MyTests(SuitePlace.Read(_tested.Location), ReadPlans()) { Submission = submission }.Load(suite);
    }
}
