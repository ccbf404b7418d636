using FedActors.Cli.Tests;

/// <summary>The entry point of a <see cref="CliWorker"/>. The .NET runtime requires this name, without a namespace.</summary>
internal static class StartupHook
{
    public static void Initialize() => CliWorker.Serve();
}
