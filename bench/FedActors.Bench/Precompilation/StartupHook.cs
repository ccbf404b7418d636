using FedActors.Bench.Precompilation;

/// <summary>The runtime calls this class if DOTNET_STARTUP_HOOKS names this assembly. It must not be in a namespace.</summary>
internal static class StartupHook
{
    public static void Initialize() => JitRecorder.Start();
}
