using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks what a student reads if the code doesn't compile: the cause first, with its line and its fix.</summary>
public sealed class CompileErrorTests
{
    private const string Server = """
        using Labs.Framework;

        namespace Mine;

        public sealed record Ping(int Term) : IRequest<Ping>;

        public sealed class Server(INode node)
        {
            private int _term;

            public Task Send() => node.Others[0].CallAsync(new Ping(++_term));
        }
        """;

    private const string Part = "partial class Log\n{\n    int _last;\n    int Next() => ++_last;\n}";

    private static readonly (string Name, (string Path, string Text)[] Files)[] Mistakes =
    [
        ("a copy of a file", [("Server - Copy.cs", Server), ("Server.cs", Server)]),
        ("a copy of a partial class", [("Log.cs", Part), ("old/Log.cs", Part)]),
        ("a method that is written twice", [("A.cs", "class A\n{\n    int M() => 1;\n    int M() => 2;\n    int N() => M();\n}")]),
        ("a package for logs", [
            ("A.cs", "class A { ILogger? _log; int N = \"one\"; }"),
            ("Z.cs", "global using Microsoft.Extensions.Logging;")]),
        ("another package", [("A.cs", "using MoreLinq;\n\nclass A { object M(int[] all) => all.Batch(2); }")]),
        ("a package without a using", [("A.cs", "class A { string M() => Newtonsoft.Json.JsonConvert.SerializeObject(1); }")]),
        ("a generator of JSON", [("A.cs", """
            using System.Text.Json.Serialization;

            [JsonSerializable(typeof(int)), JsonSerializable(typeof(long))]
            partial class Wire : JsonSerializerContext { object M() => Wire.Default; }
            """)]),
        ("a generator of regular expressions", [("A.cs", """
            using System.Text.RegularExpressions;

            partial class A { [GeneratedRegex("a+")] private static partial Regex Word(); }
            """)]),
        ("a main program", [("A.cs", "class A { int N = \"one\"; }"), ("Program.cs", "Console.WriteLine(new A());")]),
        ("a brace that is missing", [("A.cs", "class A\n{\n    void M()\n    {\n        N();\n\n    public void N() { }\n}")]),
        ("a semicolon that is missing", [("A.cs", "class A\n{\n\tint M()\n\t{\n\t\treturn Other\n\t}\n}")]),
        ("a merge conflict", [("A.cs", "class A\n{\n<<<<<<< HEAD\n    int M() {\n=======\n    int N() {\n>>>>>>> main\n    }\n}")]),
        ("usings that are missing", [("A.cs", """
            class A(INode node)
            {
                ImmutableArray<int> _log;
                TimeSpan Wait => 5.Seconds();
                INode Node => node;
            }
            """)]),
        ("typos", [("A.cs", """
            using Labs.Framework;

            class A(INode node)
            {
                int _votedFor;
                int M() => _votedfor;
                Task N(IRequest<A> request) => node.Others[0].Call(request);
            }
            """)]),
        ("handlers with other return types", [("A.cs", """
            using Labs.Framework;

            abstract record Reply;
            record Yes : Reply;
            record No : Reply;
            record Ask(bool Is) : IRequest<Reply>;

            class A(INode node)
            {
                void M() => node.Handle((Ask ask) => new ValueTask<Reply>(new Yes()));
                void N() => node.Handle((Ask ask) => new Yes());
                void O() => node.Handle((Ask ask) => ask.Is ? new Yes() : new No());
            }
            """)]),
        ("collections that can't be created this way", [("A.cs", """
            using System.Collections.Immutable;
            using System.Collections.ObjectModel;

            class A
            {
                ImmutableSortedDictionary<string, int> _values = [];
                ImmutableSortedDictionary<int, int> _votes = new();
                object _log = new ImmutableList<int>();
                ReadOnlyDictionary<int, int> _view = [];
                object M() => new State([]);
            }

            record State(ImmutableSortedDictionary<long, int> Sessions);
            """)]),
        ("a long line", [("A.cs", $"class A {{ /* {new string('a', 200)} */ int N = \"\u001b[2J\"; /* {new string('z', 200)} */ }}")]),
    ];

    [Test]
    [Category("Approved")]
    public void Each_mistake_is_explained_as_approved()
    {
        var text = new StringBuilder();
        foreach (var (name, files) in Mistakes)
        {
            var error = Assert.Throws<InputException>(() => Checked.Compile(files.Select(file => ($"lab/src/{file.Path}", file.Text))));
            text.Append($"===== {name}\n{error.Message}\n\n");
        }

        Approved.Check(text.ToString(), "Submissions/CompileErrors");
    }

    [TestCase("node.Delay(100);", "write 100.Milliseconds()")]
    [TestCase("node.Every(count, () => { });", "write count.Milliseconds()")]
    [TestCase("node.Others[0].CallAsync(new Ask(), timeout: 500);", "write 500.Milliseconds()")]
    [TestCase("node.Every(50, () => Beat()); void Beat() { }", "write 50.Milliseconds()")]
    [TestCase("node.Every(50, Beat); void Beat() { }", "write 50.Milliseconds()")]
    [TestCase("node.Every(50, async () => await Task.Yield());", "write 50.Milliseconds()")]
    [TestCase("node.Every(wait, () => { int number = \"one\"; });", "change one of the two types")]
    [TestCase("node.Random.Between(150, wait);", "write 150.Milliseconds()")]
    [TestCase("TimeSpan? time = 5;", "write 5.Milliseconds()")]
    [TestCase("List<TimeSpan> times = [5];", "write 5.Milliseconds()")]
    [TestCase("_ = wait > 300;", "write 300.Milliseconds()")]
    [TestCase("wait += 7;", "write 7.Milliseconds()")]
    [TestCase("node.Delay(2 * count);", "TimeSpan.FromMilliseconds(...)")]
    [TestCase("node.Delay(0.5);", "TimeSpan.FromMilliseconds(...)")]
    [TestCase("int time = wait;", "change one of the two types")]
    [TestCase("_ = 1 / wait;", "change one of the two types")]
    [TestCase("node.Handle((Plain plain) => new Reply());", "add ': IRequest<Reply>' to the declaration of Plain")]
    [TestCase("node.Handle(async (Plain plain) => await Task.FromResult(new Reply()));", "to the declaration of Plain")]
    [TestCase("node.Handle<Plain, Reply>(plain => new Reply());", "to the declaration of Plain")]
    [TestCase("node.Others[0].CallAsync(new Plain());", "to the declaration of Plain")]
    [TestCase("node.Others[0]?.CallAsync<Reply>(timeout: null, request: new Plain());", "to the declaration of Plain")]
    [TestCase("Send(1, new Plain()); void Send<T>(int to, IRequest<T> request) where T : class { }", "to the declaration of Plain")]
    [TestCase("IRequest<Reply> request = new Plain();", "to the declaration of Plain")]
    [TestCase("node.Others[0].CallAsync(\"ping\");", "a request must be a record")]
    [TestCase("node.Handle((int number) => new Reply());", "a request must be a record")]
    [TestCase("node.Others[0].CallAsync<Plain>(new Ask());", "change one of the two types")]
    public void A_mistake_of_the_first_hour_gets_help_that_fits(string statement, string help)
    {
        string code = $$"""
            using Labs.Framework;
            public sealed record Reply;
            public sealed record Plain;
            public sealed record Ask : IRequest<Reply>;
            public sealed class A { public void M(INode node, int count, TimeSpan wait) { {{statement}} } }
            """;

        var error = Assert.Throws<InputException>(() => Checked.Compile([("lab/src/A.cs", code)]));

        Assert.That(error.Message.Split('\n').Where(line => line.StartsWith("  help: ", StringComparison.Ordinal)),
            Is.Not.Empty.And.All.Contain(help), error.Message);
    }

    [TestCase("File.ReadAllText(name)")]
    [TestCase("new StreamWriter(name)")]
    [TestCase("Directory.GetFiles(name)")]
    [TestCase("new FileInfo(name)")]
    public void The_help_for_a_file_names_the_shared_folder(string expression)
    {
        var problems = Checked.Violations(("lab/src/A.cs", $"using System.IO; class A {{ object M(string name) => {expression}; }}"));

        Assert.That(problems.Select(problem => problem.Help), Is.Not.Empty.And.All.StartWith("use ISharedFolder"));
    }

    [TestCase("<Project>\n<Compile Include='../../Shared.cs' /></Project>", "csproj:2:10: error LABS005: the linked file ../../Shared.cs")]
    [TestCase("<Project>", "the name 'Shared' is unknown")]
    public void A_linked_file_explains_unknown_names_if_the_project_file_can_be_read(string project, string error)
    {
        using var course = new KeeperCourse();
        course.Write("labs/keeper/src/Labs.Keeper.csproj", project);
        course.Write("labs/keeper/src/User.cs", "class User : Shared;");

        Assert.That(course.Grade().Error, Does.Contain(error));
    }

    [Test]
    public void The_errors_of_a_secret_solution_show_no_code()
    {
        var file = new SourceFile("A.cs", "class A { int Secret = \"\"; }"u8.ToArray());

        RoslynCompiler.TryCompile("Labs.Secret", [file], [], [], out var errors);

        Assert.That(errors!.Describe("it", showsCode: false), Does.Contain("A.cs:1:24: error CS0029").And.Not.Contain("Secret"));
    }
}
