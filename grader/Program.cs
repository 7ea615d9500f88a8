using Labs.Grader.Commands;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

ConsoleEncoding.Set();
return args switch
{
    [WorkerProcess.Verb, var orders, var reports] => ChildSide.Run(orders, reports, WorkerJson.Default, Worker.Run),
    [CompilerClient.Verb, var orders, var reports] => ChildSide.Run(orders, reports, CompilerJson.Default, CompilerMain.Run),
    [UnpackerMain.Verb, var orders, var reports] => ChildSide.Run(orders, reports, UnpackerJson.Default, UnpackerMain.Run),
    [CompilerServer.Verb, var socket] => CompilerServer.Run(socket),
    [NodeMain.Verb, var orders, var reports] => ChildSide.Run(orders, reports, NodeJson.Default, NodeMain.Run),
    [GraderBuildStamp.Verb] => GraderBuildStamp.Run(),
    _ => RunCommand(args),
};

static int RunCommand(string[] arguments)
{
    using var interrupt = new Interrupt();
    var context = CommandContext.OfProcess(interrupt.Token);
    // Without a repository, the commands that reports print can't begin with ./lab.
    if (Installation.IsPackage && LabCatalog.Find(context).IsBuiltIn) AppContext.SetData("Labs.Launcher", "labs");
    if (arguments is ["run", ..]) ParentWatch.Start();
    return CommandLine.Run(arguments, context);
}
