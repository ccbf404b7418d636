using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Quality;

namespace FedActors.Bench.Costs;

/// <summary>A table of <c>scaled_tables.py</c>, with a file for each site.</summary>
internal sealed record ScaledTable(int Rows, int Columns, int Classes = 2, int Sites = 4)
{
    /// <summary>Whether a linear model is right. Otherwise trees are better.</summary>
    public bool IsLinear { get; init; }

    private string Shape => IsLinear ? "shifts" : "interactions";

    /// <summary>Returns false, and reports why, if Python lacks a module.</summary>
    public static bool CanRun(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn", "lightgbm", "pyarrow");
        return peer is not null;
    }

    /// <summary>Returns the log loss of a model on the fresh rows.</summary>
    public static double Score(string folder, string model)
    {
        string predictions = Path.Combine(folder, "predictions.csv");
        File.Delete(predictions);
        Programs.Execute(["predict", "--model", model, "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions]);
        return double.Parse(RunScript("score", folder), CultureInfo.InvariantCulture);
    }

    public void Write(string folder) => RunScript("write", folder, $"{Rows}", $"{Columns}", $"{Classes}", $"{Sites}", Shape);

    /// <summary>The time includes Python's start and the reading of the files.</summary>
    public (double Seconds, double Loss) TrainPooled(string folder)
    {
        long began = Stopwatch.GetTimestamp();
        double loss = double.Parse(RunScript("pooled", folder, Shape), CultureInfo.InvariantCulture);
        return (Stopwatch.GetElapsedTime(began).TotalSeconds, loss);
    }

    /// <summary>Creates a federation in the folder "study", and returns its path.</summary>
    public string Initialise(string folder, int port)
    {
        string study = Path.Combine(folder, "study");
        Programs.Execute([.. new QualityTask("", Rows, Sites).InitArguments(folder, "auto", study), "--port", $"{port}"]);
        return study;
    }

    public override string ToString() => $"{Rows:#,0} rows, {Columns:#,0} columns"
        + (Classes > 2 ? $", {Classes} classes" : "") + (Sites != 4 ? $", {Sites} sites" : "");

    private static string RunScript(params string[] arguments)
    {
        string script = Path.Combine(AppContext.BaseDirectory, "Costs", "scaled_tables.py");
        var start = new ProcessStartInfo(ScriptFederation.Python, ["-B", "-W", "ignore", script, .. arguments])
        {
            RedirectStandardOutput = true, Environment = { ["OMP_WAIT_POLICY"] = "passive" },
        };
        start.Environment.Remove("OMP_NUM_THREADS");
        using Process python = Process.Start(start)!;
        string output = python.StandardOutput.ReadToEnd();
        python.WaitForExit();
        return python.ExitCode == 0 ? output : throw new InvalidOperationException("scaled_tables.py has failed; see above.");
    }
}
