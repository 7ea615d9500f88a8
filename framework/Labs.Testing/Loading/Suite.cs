using System.Reflection;

namespace Labs.Testing;

/// <summary>The tests that grade a lab: its scenarios, and the rules that they check.</summary>
/// <remarks>
/// <para>The scenarios' code is in an assembly. The lab's file <c>lab.json</c> lists which of them count, with their points and their
/// numbers of trials. <see cref="SuiteLoader"/> joins the two.</para>
/// <para>A lab is divided into <i>parts</i>, named by letters. An instructor can <i>drop</i> a part by removing it from <c>lab.json</c>.
/// For example, if the assembly has scenarios for A, B and C, and the file lists the parts A and B, then <c>Lab.Parts</c> has A and B,
/// <see cref="Scenarios"/> has their scenarios, and <see cref="DroppedParts"/> has C.</para>
/// <para>A loaded suite must keep this invariant: <c>Lab.Scenarios</c> and <see cref="Scenarios"/> list the same scenarios in the same
/// order, and none of a dropped part. So the code that grades needs to know nothing about dropping. The loader ensures this; the
/// constructor checks nothing. Check an edit with <c>SuiteTests</c>.</para>
/// </remarks>
/// <param name="Lab">The content of <c>lab.json</c>, without the scenarios of dropped parts.</param>
/// <param name="Scenarios">The scenarios, in the order of <c>lab.json</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Suite(Lab Lab, IReadOnlyList<Scenario> Scenarios)
{
    /// <summary>The requirements that the lab's README states, in their order; empty if the suite defines none.</summary>
    public IReadOnlyList<Rule> Rules { get; init; } = [];

    /// <summary>The rules, without those of dropped parts.</summary>
    /// <remarks><see cref="Rule.Table"/> names the README's table that states the rule. That name is usually a part's letter.</remarks>
    public IReadOnlyList<Rule> KeptRules => [.. Rules.Where(rule => !DroppedParts.Contains(rule.Table))];

    /// <summary>The letters of the parts that have scenarios in the assembly, but that <c>lab.json</c> doesn't list.</summary>
    public IReadOnlyList<string> DroppedParts { get; internal init; } = [];

    /// <summary>One-line messages for the instructor about problems that don't prevent the lab from loading.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>Those of <see cref="DroppedParts"/> that every student would have had to solve, as opposed to optional ones.</summary>
    internal IReadOnlyList<string> DroppedRequiredParts { get; init; } = [];

    /// <summary>The numbers of servers to test with, if the lab has a declaration (a class from which the framework generates scenarios);
    /// otherwise null.</summary>
    internal IReadOnlyList<int>? GroupSizes { get; init; }

    /// <summary>Loads a suite with the nearest <c>lab.json</c> in the assembly's folder or above.</summary>
    /// <exception cref="LabException">Suite and <c>lab.json</c> don't match, or one of them is wrong.</exception>
    public static Suite Load(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        return Load(assembly, LabFile.PathOf(assembly));
    }

    /// <summary>Loads a suite with the given <c>lab.json</c>.</summary>
    /// <exception cref="LabException">Suite and <c>lab.json</c> don't match, or one of them is wrong.</exception>
    public static Suite Load(Assembly assembly, string path)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        return new SuiteLoader(assembly, path).Load();
    }

    /// <summary>Finds a scenario by its name; returns null if there is none.</summary>
    /// <remarks>If a release has renamed a scenario, its old name finds it, too.</remarks>
    public Scenario? Find(string name) => Scenarios.FirstOrDefault(scenario => scenario.Names.Contains(name));

    /// <summary>Lists the dropped parts of this suite that a student would have to solve before a given part, of this lab or a later
    /// one.</summary>
    /// <remarks>For example, part A of <c>kv-raft</c> needs part C of <c>raft</c>. If this is the suite of <c>raft</c> with its part C
    /// dropped, the result for that part A is C.</remarks>
    /// <param name="lab">The lab that contains <paramref name="part"/>. In contrast, <see cref="Lab"/> is the lab with the dropped
    /// parts.</param>
    public IEnumerable<string> DroppedPartsNeededBy(Lab lab, LabPart part)
    {
        ArgumentNullException.ThrowIfNull(lab);
        ArgumentNullException.ThrowIfNull(part);

        // WithModel names the earlier labs whose solutions the given lab's tests replace with a fake. If this suite's lab is among them,
        // a student needs to solve none of its parts.
        if (lab.WithModel.Contains(Lab.Name))
            return [];
        return DroppedParts.Where(dropped => IsNeededBy(lab, part, dropped));
    }

    /// <summary>Returns the points of the instructor's hidden scenarios that go with the given visible scenarios.</summary>
    /// <remarks>The students' copy of a suite lacks the <i>hidden</i> scenarios, and knows only their total points in each part. These
    /// points would add to a grade's maximum. They count only for a part whose visible scenarios are all graded. For example, for all of
    /// part A and half of part B, the result is the hidden points of A. In the instructor's copy, the result is 0.</remarks>
    /// <param name="graded">The scenarios that the grade covers. They must be objects from <see cref="Scenarios"/>.</param>
    public int HiddenPointsBeside(IReadOnlyList<Scenario> graded)
    {
        var incompleteParts = Scenarios.Except(graded).Select(scenario => scenario.Part).ToHashSet();

        // A grade of the whole lab also covers the parts that have only hidden scenarios.
        if (incompleteParts.Count == 0)
            return Lab.Parts.Sum(part => part.HiddenPoints);

        var completeParts = graded.Select(scenario => scenario.Part).Except(incompleteParts).ToHashSet();
        return Lab.Parts.Where(part => completeParts.Contains(part.Name)).Sum(part => part.HiddenPoints);
    }

    private bool IsNeededBy(Lab dependentLab, LabPart part, string dropped)
    {
        bool isSameLab = dependentLab.Name == Lab.Name;

        // A part can list what it needs in lab.json: "B" for a part of its own lab, and "LAB/B" for a part of another.
        if (part.Needs is not null)
            return part.Needs.Contains(isSameLab ? dropped : $"{Lab.Name}/{dropped}");

        // By default, a part needs the earlier parts of its own lab, and all parts of the labs that it builds on, but no optional part.
        if (!DroppedRequiredParts.Contains(dropped))
            return false;

        // A part's name is a single letter, so the alphabet gives the order of the parts.
        return isSameLab ? dropped[0] < part.Name[0] : dependentLab.BuildsOn.Contains(Lab.Name);
    }
}
