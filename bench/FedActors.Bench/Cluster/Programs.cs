using System.Diagnostics;

namespace FedActors.Bench.Cluster;

internal static class Programs
{
    public static string Seed => Find("FedActors.Seed");

    public static string Node => Find("FedActors.Node");

    public static string Cli => Find("FedActors.Cli");

    public static string Bench { get; } = Path.Combine(AppContext.BaseDirectory, "FedActors.Bench.dll");

    /// <summary>A built clone whose programs are started instead of this clone's; null for none.</summary>
    public static string? OtherClone { get; set; }

    public static string Find(string project)
    {
        string binaries = OtherClone is null
            ? Path.Combine(AppContext.BaseDirectory, "..", "..")
            : Path.Combine(OtherClone, "artifacts", "bin");
        string path =
            Path.GetFullPath(Path.Combine(binaries, project, new DirectoryInfo(AppContext.BaseDirectory).Name, $"{project}.dll"));
        return File.Exists(path) ? path : throw new FileNotFoundException($"{path} is missing: build src/{project} first.", path);
    }

    /// <summary>Runs a command of the command line, which must succeed.</summary>
    public static void Execute(string[] arguments)
    {
        using Process command =
            Process.Start(new ProcessStartInfo("dotnet", [Cli, .. arguments]) { RedirectStandardOutput = true })!;
        string output = command.StandardOutput.ReadToEnd();
        command.WaitForExit();
        if (command.ExitCode != 0)
        {
            throw new InvalidOperationException($"{arguments[0]} exited with code {command.ExitCode}:\n{output}");
        }
    }
}
