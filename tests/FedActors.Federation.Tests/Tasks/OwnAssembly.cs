using System.Diagnostics;
using FedActors.Federation.Programs;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>A user's assembly of TorchSharp networks.</summary>
internal static class OwnAssembly
{
    public static string Path { get; } = $"{OwnPrograms.BuildOutputOf("My.Networks")}/My.Networks.dll".Replace('\\', '/');

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public static string Said(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string said = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, errors.Result);
        return said;
    }
}
