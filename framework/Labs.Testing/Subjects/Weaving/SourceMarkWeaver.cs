using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Adds calls of <see cref="SourceMarks"/>, called <i>marks</i>, to a submission, so that its events know their lines.</summary>
/// <remarks>
/// <para>For example, <c>node.Log(text)</c> in line 40 gets <c>SourceMarks.Acts(file, 40, method)</c> just before the call.</para>
/// <para>A site at which code waits gets only the marks of <see cref="WaitMarks"/>. Any other site gets marks if it has a
/// <see cref="SiteEffect"/>, calls a method that has one, or gets a task from another class.</para>
/// </remarks>
internal sealed class SourceMarkWeaver
{
    private readonly SiteClassifier _classifier;
    private readonly Dictionary<MarkSite, (Instruction[] Before, Instruction[] After)> _waitMarks;

    // The methods that contain a site with an effect, named as in MarkSite.Owner. A method that only calls one of them is not listed.
    private readonly HashSet<string> _methodsWithEffects;

    // A mark changes its instruction, so all analysis that looks at several sites is done here, before the first mark is added.
    private SourceMarkWeaver(ModuleDefinition module, MarkSite[] sites)
    {
        _classifier = new SiteClassifier(module, sites);
        _methodsWithEffects = [.. sites.Where(site => _classifier.EffectOf(site) != SiteEffect.None).Select(site => site.Owner)];
        _waitMarks = WaitMarks.FindAll(sites);
    }

    /// <summary>Marks the lines of a module that has symbols. No instruction may have been added yet, because lines are found by
    /// offset.</summary>
    public static void Weave(ModuleDefinition module)
    {
        MarkSite[] sites = [.. module.GetTypes().SelectMany(type => type.Methods).SelectMany(MarkSite.AllIn)];
        var weaver = new SourceMarkWeaver(module, sites);
        foreach (var sitesOfMethod in sites.Where(weaver.MayNeedMarks).GroupBy(site => site.Body))
        {
            // A short branch may not reach across the new code, so all branches are long while it is added.
            var body = sitesOfMethod.Key;
            body.SimplifyMacros();
            foreach (var site in sitesOfMethod)
                weaver.Mark(site);
            body.OptimizeMacros();
        }
    }

    // This filter skips the methods that need no marks. Mark may still add nothing to a site that passes it.
    private bool MayNeedMarks(MarkSite site) =>
        _methodsWithEffects.Contains(site.Owner) || _methodsWithEffects.Contains(site.Callee)
        || _waitMarks.ContainsKey(site) || _classifier.GetsTaskFromOtherClass(site);

    private void Mark(MarkSite site)
    {
        var (before, after) = _waitMarks.TryGetValue(site, out var waitMarks) ? waitMarks : EffectMarks(site);
        site.Surround(before, after);
    }

    private (Instruction[] Before, Instruction[] After) EffectMarks(MarkSite site)
    {
        var (beginCall, endCall) = _classifier.GetsTaskFromOtherClass(site) ? ClassCallMarks(site) : ([], []);
        return _classifier.EffectOf(site) switch
        {
            // In C#: the site; SourceMarks.Makes(reply, file, line, owner).
            SiteEffect.MakesReply => ([], [Dup(), .. site.CallWithLine(nameof(SourceMarks.Makes), site.Owner)]),
            SiteEffect.Acts => (site.CallWithLine(nameof(SourceMarks.Acts), site.Owner), []),
            SiteEffect.AsksContract =>
                ([.. site.CallWithLine(nameof(SourceMarks.Acts), site.Owner), .. beginCall], [.. endCall, .. AskedMark(site)]),
            SiteEffect.CompletesTask =>
                (site.CallWithLine(nameof(SourceMarks.Completes), site.Owner), [site.Call(nameof(SourceMarks.Completed))]),
            _ when _methodsWithEffects.Contains(site.Callee) =>
                ([.. site.CallWithLine(nameof(SourceMarks.Calls), site.Callee), .. beginCall], endCall),
            _ => (beginCall, endCall),
        };
    }

    // In C#: SourceMarks.BeginsCall(arguments or null, file, line, name); the call; SourceMarks.EndsCall().
    private (Instruction[] Before, Instruction[] After) ClassCallMarks(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var arguments = _classifier.AsksContract(site) ? PlainArguments.Load(site.Body, method) : [Instruction.Create(OpCodes.Ldnull)];
        var begin = site.CallWithLine(nameof(SourceMarks.BeginsCall), method.Name);
        return ([.. arguments, .. begin], [site.Call(nameof(SourceMarks.EndsCall))]);
    }

    // In C#: SourceMarks.Asked(the returned task or null, file, line, name).
    private static Instruction[] AskedMark(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var task = ReturnWeaver.IsTask(method.ReturnType) ? Dup() : Instruction.Create(OpCodes.Ldnull);
        return [task, .. site.CallWithLine(nameof(SourceMarks.Asked), method.Name)];
    }

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);
}
