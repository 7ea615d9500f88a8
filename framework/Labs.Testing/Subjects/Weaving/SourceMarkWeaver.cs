using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments a submission so that each trace event, such as a sent message, can name the source line that caused it.</summary>
/// <remarks>
/// <para>A stack trace would lack inlined methods, so the code reports its own lines through inserted calls to <see cref="SourceMarks"/>,
/// called <i>marks</i>. For example, <c>node.Log(text)</c> in line 40 is preceded by <c>SourceMarks.Acts(file, 40, method)</c>.</para>
/// <para>The candidates are the <i>sites</i>: calls, <c>new</c>s and reads of static fields. A site that has to do with waiting gets only
/// the marks of <see cref="WaitMarks"/>. Any other site is marked if it has a <see cref="SiteEffect"/>, calls a method that contains such a
/// site, or gets a task from another class. Marks must leave the stack as the original code expects it.</para>
/// </remarks>
internal sealed class SourceMarkWeaver
{
    private readonly SiteClassifier _classifier;
    private readonly Dictionary<MarkSite, (Instruction[] Before, Instruction[] After)> _waitMarks;

    // The methods that contain a site with an effect, named as in MarkSite.ContainingMethod. A method that only calls one of them is not
    // listed.
    private readonly HashSet<string> _methodsWithEffects;

    // Inserting a mark overwrites the site's Instruction object. So all analysis that spans several sites is done here, before the first
    // mark is added.
    private SourceMarkWeaver(ModuleDefinition module, MarkSite[] sites)
    {
        _classifier = new SiteClassifier(module, sites);
        _methodsWithEffects = [.. sites.Where(site => _classifier.EffectOf(site) != SiteEffect.None).Select(site => site.ContainingMethod)];
        _waitMarks = WaitMarks.FindAll(sites);
    }

    /// <summary>Adds the marks to all methods that have debug symbols.</summary>
    /// <remarks>This must be the first pass that adds instructions, because it finds lines by their original IL offsets.</remarks>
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

    // A rough filter that avoids rewriting methods that need no marks. Mark may still add nothing to a site that passes it.
    private bool MayNeedMarks(MarkSite site) =>
        _methodsWithEffects.Contains(site.ContainingMethod) || _methodsWithEffects.Contains(site.Callee)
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
            // A reply is sent only after its handler has returned, so the line is attached to the object. In C#: SourceMarks.Makes(reply,
            // file, line, owner), after the site.
            SiteEffect.MakesReply => ([], [Dup(), .. site.MarkCallWithLine(nameof(SourceMarks.Makes), site.ContainingMethod)]),
            SiteEffect.Acts => (site.MarkCallWithLine(nameof(SourceMarks.Acts), site.ContainingMethod), []),
            // The callee may be test code, which has no marks. Acts attributes any effect of that code to this line.
            SiteEffect.AsksContract =>
                ([.. site.MarkCallWithLine(nameof(SourceMarks.Acts), site.ContainingMethod), .. beginCall],
                    [.. endCall, .. AskedMark(site)]),
            SiteEffect.CompletesTask =>
                (site.MarkCallWithLine(nameof(SourceMarks.Completes), site.ContainingMethod),
                    [site.MarkCall(nameof(SourceMarks.Completed))]),
            // The callee is a helper with an effect, such as Persist. Calls lets the event name this line as the helper's caller.
            _ when _methodsWithEffects.Contains(site.Callee) =>
                ([.. site.MarkCallWithLine(nameof(SourceMarks.Calls), site.Callee), .. beginCall], endCall),
            _ => (beginCall, endCall),
        };
    }

    // Brackets a call that returns a task, so that the callee's events can name the calling line even after an await. In C#:
    // SourceMarks.BeginsCall(arguments or null, file, line, name); the call; SourceMarks.EndsCall().
    private (Instruction[] Before, Instruction[] After) ClassCallMarks(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var arguments = _classifier.CallsContractMethod(site)
            ? PlainArguments.BuildCaptureCode(site.Body, method)
            : [Instruction.Create(OpCodes.Ldnull)];
        var begin = site.MarkCallWithLine(nameof(SourceMarks.BeginsCall), method.Name);
        return ([.. arguments, .. begin], [site.MarkCall(nameof(SourceMarks.EndsCall))]);
    }

    // Follows a call through one of a lab's interfaces, so that the task's result can be traced when it arrives. In C#:
    // SourceMarks.Asked(the returned task or null, file, line, name).
    private static Instruction[] AskedMark(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var task = ReturnWeaver.IsTask(method.ReturnType) ? Dup() : Instruction.Create(OpCodes.Ldnull);
        return [task, .. site.MarkCallWithLine(nameof(SourceMarks.Asked), method.Name)];
    }

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);
}
