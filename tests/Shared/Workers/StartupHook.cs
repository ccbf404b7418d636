using Shared;

/// <summary>
/// Runs before the entry point of each process that belongs to a <see cref="WorkerPool"/>. The .NET runtime requires this name,
/// without a namespace.
/// </summary>
internal static class StartupHook
{
    public const string Variable = "DOTNET_STARTUP_HOOKS";

    public static void Initialize()
    {
        if (Environment.GetEnvironmentVariable(WorkerLoop.PipeVariable) is { } pipe)
        {
            WorkerLoop.Serve(pipe);
            return;
        }

        // These two commands replace their process with another program, which then arrives here.
        string[] words = Environment.GetCommandLineArgs();
        if (words is [_, "seed" or "node", ..])
        {
            return;
        }

        // Only the children of `up` use the pool too. Other children are trainers, builds, or nodes that will be killed.
        bool isFedActors = Path.GetFileName(words[0]) is "FedActors.Cli.dll" or "FedActors.Seed.dll" or "FedActors.Node.dll";
        if (words is not [_, "up", ..])
        {
            Environment.SetEnvironmentVariable(Variable, null);
        }

        if (isFedActors)
        {
            Environment.Exit(WorkerClient.Forward(ProgramCall.DescribeThisProcess()));
        }
    }
}
