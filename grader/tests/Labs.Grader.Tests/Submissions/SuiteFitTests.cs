using System.Runtime.Loader;
using Labs.Grader.Submissions;
using Labs.Testing;
using Mono.Cecil;
using Mono.Cecil.Cil;
using BindingFlags = System.Reflection.BindingFlags;

namespace Labs.Grader.Tests;

/// <summary>Tests that a command refuses a built suite which needs something that this release lacks.</summary>
/// <remarks>Each test edits the suite's assembly, which has the same effect as a change of the library in a later release.</remarks>
public sealed class SuiteFitTests
{
    private const BindingFlags Internal = BindingFlags.NonPublic | BindingFlags.Static;

    private static readonly Dictionary<string, Action<ModuleDefinition>> Breaks = new()
    {
        ["Labs.Testing.Expect.Gone"] = suite => Member(suite, "Safety").Name = "Gone",
        ["Labs.Testing.Cluster`1.Gone"] = suite => Member(suite, "set_Servers").Name = "Gone",
        ["Labs.Testing.Gone"] = suite => Type(suite, "Expect").Name = "Gone",
        // The method has other parameters.
        ["Labs.Testing.Expect.Safety"] = suite => Member(suite, "Safety").Parameters.RemoveAt(0),
        ["Labs.Testing.Dice.Field"] = suite => Read(suite, new FieldReference("Field", suite.TypeSystem.Int32, Type(suite, "Dice"))),
        // The next three exist, but are internal.
        ["Labs.Testing.TrialRunner"] = suite => Type(suite, "Expect").Name = nameof(TrialRunner),
        ["Labs.Testing.AmountRule.Write"] = suite => Call(suite, typeof(AmountRule).GetMethod(nameof(AmountRule.Write), Internal)!),
        ["Labs.Testing.PlanStep.OtherNames"] = suite =>
            Read(suite, suite.ImportReference(typeof(PlanStep).GetField("OtherNames", Internal))),
        ["Labs.Testing.ScenarioAttribute.set_Gone"] = suite => Methods(suite).SelectMany(method => method.CustomAttributes)
            .First(attribute => attribute.AttributeType.Name == nameof(ScenarioAttribute))
            .Properties.Add(new("Gone", new(suite.TypeSystem.Int32, 1))),
    };

    private static IEnumerable<string> Names => Breaks.Keys;

    [TestCaseSource(nameof(Names))]
    public void A_grade_is_refused_and_writes_no_points(string name)
    {
        using var course = CourseWith(Breaks[name]);

        var outcome = course.Grade("--json", "result.json", "--gradescope", "results.json");

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Output + outcome.Error);
        Assert.That(outcome.Error, Does.Contain($"because it uses {name},").And.Contain("run its ./lab"));
        Assert.That(outcome.Output, Is.Empty);
        Assert.That(Directory.GetFiles(course.Root, "result*"), Is.Empty);
    }

    [TestCase("batch keeper labs --out results")]
    [TestCase("check keeper")]
    [TestCase("grade keeper --mine")]
    [TestCase("hunt keeper")]
    [TestCase("list keeper")]
    [TestCase("replay keeper --scenario Search_in_crashes --seed 0x1")]
    [TestCase("rules keeper")]
    [TestCase("run keeper")]
    [TestCase("search keeper")]
    [TestCase("shrink keeper --scenario Search_in_crashes --seed 0x1")]
    [TestCase("soak keeper")]
    [TestCase("watch keeper")]
    public void Other_commands_refuse_the_suite_too(string command)
    {
        using var course = CourseWith(Breaks["Labs.Testing.Expect.Gone"]);

        var outcome = course.Run(command.Split(' '));

        Assert.That(outcome.Error, Does.Contain("because it uses Labs.Testing.Expect.Gone,"));
        Assert.That(outcome.Status, Is.EqualTo(2));
    }

    [TestCase("DrawGone", "because it overrides DrawGone,")]
    [TestCase(null, "because it has a class that can't be loaded")]
    public void A_subclass_must_fit_its_base_class(string? addedOverride, string problem)
    {
        using var course = CourseWith(suite =>
        {
            var draw = Methods(suite).Single(method => method.Name == "Draw");
            if (addedOverride is null) draw.DeclaringType.Methods.Remove(draw);
            else draw.DeclaringType.Methods.Add(new MethodDefinition(addedOverride, draw.Attributes, draw.ReturnType));
        });
        var files = new SuiteBuild(new LabCatalog(course.Root), "keeper").FindOrBuild();
        // This process has already loaded the original suite, which has the same name.
        var context = new AssemblyLoadContext("edited suite");
        foreach (string contract in files.Contracts) Load(contract);

        Assert.That(
            () => SuiteCompatibility.Check(new LabCatalog(course.Root), "keeper", files, () => Load(files.Assembly)),
            Throws.TypeOf<InputException>().With.Message.Contains(problem));

        System.Reflection.Assembly Load(string path) => context.LoadFromStream(new MemoryStream(File.ReadAllBytes(path)));
    }

    private static KeeperCourse CourseWith(Action<ModuleDefinition> edit)
    {
        var course = new KeeperCourse();
        string path = new SuiteBuild(new LabCatalog(course.Root), "keeper").FindOrBuild().Assembly;
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        using var suite = ModuleDefinition.ReadModule(path, new ReaderParameters { InMemory = true, AssemblyResolver = resolver });
        edit(suite);
        suite.Write(path);
        return course;
    }

    private static IEnumerable<MethodDefinition> Methods(ModuleDefinition suite) => suite.GetTypes().SelectMany(type => type.Methods);

    private static TypeReference Type(ModuleDefinition suite, string name) => suite.GetTypeReferences().First(type => type.Name == name);

    private static MethodReference Member(ModuleDefinition suite, string name) => Methods(suite).Where(method => method.HasBody)
        .SelectMany(method => method.Body.Instructions).Select(instruction => instruction.Operand).OfType<MethodReference>()
        .First(called => called.Name == name);

    private static void Read(ModuleDefinition suite, FieldReference field) => NewCode(suite).Emit(OpCodes.Ldsfld, field);

    private static void Call(ModuleDefinition suite, System.Reflection.MethodInfo method) =>
        NewCode(suite).Emit(OpCodes.Call, suite.ImportReference(method));

    private static ILProcessor NewCode(ModuleDefinition suite)
    {
        var method = new MethodDefinition("Added", MethodAttributes.Static, suite.TypeSystem.Void);
        suite.Types[^1].Methods.Add(method);
        return method.Body.GetILProcessor();
    }
}
