using System.Diagnostics;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>A user's assembly of TorchSharp networks, built on first use.</summary>
internal static class OwnAssembly
{
    private static readonly Lazy<(string Path, string Said)> Built = new(Build);

    /// <summary>The assembly's path. Skips the test if TorchSharp is unavailable.</summary>
    public static string Path
    {
        get
        {
            Assert.SkipWhen(Built.Value.Said.Contains("error NU1", StringComparison.Ordinal), "TorchSharp is not on this machine and could not be fetched.");
            Assert.True(File.Exists(Built.Value.Path), Built.Value.Said);
            return Built.Value.Path;
        }
    }

    /// <summary>Runs a program and returns its output.</summary>
    public static string Said(string program, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        string said = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return said;
    }

    private static (string Path, string Said) Build()
    {
        string root = AppContext.BaseDirectory.Split("/artifacts/")[0];
        return (System.IO.Path.Combine(root, "artifacts/bin/My.Networks/release/My.Networks.dll"),
            Said("dotnet", "build", "-c", "Release", "-nodeReuse:false", "-v", "quiet", System.IO.Path.Combine(root, "tests/My.Networks/My.Networks.csproj")));
    }
}
