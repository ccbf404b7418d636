using System.Diagnostics;
using System.Reflection;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>One compiler for many builds. Starting the compiler costs more than compiling a small program.</summary>
internal sealed class CompilerServer : IDisposable
{
    private readonly string _pipe = $"fedactors-test-{Environment.ProcessId}";
    private readonly WatchedProcess _server;

    /// <summary>Starts the server before any build can, because it would then inherit the pipes of that build's script.</summary>
    public CompilerServer() => _server = new WatchedProcess(DescribeStart());

    /// <summary>Makes the builds of a process and its children use this server.</summary>
    public void OfferTo(ProcessStartInfo start)
    {
        start.Environment["UseSharedCompilation"] = "true";
        start.Environment["SharedCompilationId"] = _pipe;
    }

    /// <summary>Stops the server by its name, because a build replaces a server that has exited after a long idle time.</summary>
    public void Dispose()
    {
        using var shutdown = new WatchedProcess(DescribeStart("-shutdown"));
        shutdown.AwaitExit();
        _server.Dispose();
    }

    private ProcessStartInfo DescribeStart(params string[] options)
    {
        string program = typeof(CompilerServer).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(metadata => metadata.Key == nameof(CompilerServer)).Value!;
        return new ProcessStartInfo("dotnet", [program, $"-pipename:{_pipe}", .. options]);
    }
}
