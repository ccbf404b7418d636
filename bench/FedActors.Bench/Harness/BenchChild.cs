using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace FedActors.Bench.Harness;

/// <summary>Runs one part of a benchmark in a child process, which prints its rows as JSON lines.</summary>
internal static class BenchChild
{
    /// <summary>The option that selects the part that a child process runs.</summary>
    public const string PartOption = "--part";

    /// <summary>
    /// The variable that sets the generation 0 size in the process that hosts the nodes. Seed nodes are started without it.
    /// </summary>
    public const string YoungestGeneration = "DOTNET_GCgen0size";

    public static void Print(Benchmark benchmark, int part, bool isQuick)
    {
        // Standard input is closed when the parent exits, even if the parent is killed.
        new Thread(() =>
        {
            Console.In.ReadToEnd();
            Environment.Exit(1);
        })
        { IsBackground = true }.Start();
        benchmark.Parts[part](new BenchReport(benchmark.Name, isQuick, row => Console.Out.WriteLine(JsonSerializer.Serialize(row, BenchJson.Lines))));
    }

    /// <summary>Starts the child process and collects its rows. Returns false if the child failed.</summary>
    public static bool Run(Benchmark benchmark, int part, bool isQuick, Action<BenchRow> add)
    {
        // The running executable is either dotnet or this program's own application host.
        string program = Environment.ProcessPath ?? "dotnet";
        var start = new ProcessStartInfo(program) { RedirectStandardInput = true, RedirectStandardOutput = true };
        if (Path.GetFileNameWithoutExtension(program) == "dotnet")
        {
            start.ArgumentList.Add(Path.Combine(AppContext.BaseDirectory, "FedActors.Bench.dll"));
        }

        start.ArgumentList.Add(benchmark.Name);
        start.ArgumentList.Add(PartOption);
        start.ArgumentList.Add(part.ToString(CultureInfo.InvariantCulture));
        if (isQuick)
        {
            start.ArgumentList.Add("--quick");
        }

        if (benchmark.Name.StartsWith("cluster-", StringComparison.Ordinal))
        {
            // This process hosts nodes, so it uses the node's thread pool setting.
            start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";

            // 64 MB. With a thousand nodes in one heap, collecting every few megabytes would take a third of the time. A real
            // node has a small heap and does not have this cost.
            start.Environment[YoungestGeneration] = "0x4000000";
        }
        else if (benchmark.Name is "simulator" or "chaos")
        {
            // The same setting that ./fedactors uses for these two commands.
            start.Environment[YoungestGeneration] = "0x4000000";
        }

        using Process child = Process.Start(start)!;
        while (child.StandardOutput.ReadLine() is { } line)
        {
            add(JsonSerializer.Deserialize<BenchRow>(line, BenchJson.Lines)!);
        }

        child.WaitForExit();
        return child.ExitCode == 0;
    }
}
