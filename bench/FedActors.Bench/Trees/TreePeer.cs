using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using FedActors.Bench.Python;

namespace FedActors.Bench.Trees;

/// <summary>Runs XGBoost or LightGBM on pooled rows, each call in a new process of <c>peers.py</c>.</summary>
internal sealed class TreePeer : IDisposable
{
    public const string XGBoost = "XGBoost", LightGbm = "LightGBM";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fedactors-trees-");
    private readonly TreeTable _shape;

    /// <param name="test">The rows to predict after training, or null.</param>
    public TreePeer(TreeTable[] sites, TreeTable? test = null)
    {
        _shape = sites[0];
        TreeTable.Write(this["training"], sites);
        if (test is not null)
        {
            TreeTable.Write(this["test"], test);
        }
    }

    public static IReadOnlyList<string> Libraries { get; } = [XGBoost, LightGbm];

    /// <summary>The path of a file in the folder that the peer reads and writes.</summary>
    public string this[string name] => Path.Combine(_folder.FullName, name);

    /// <param name="task">A key of <c>TASKS</c> in <c>peers.py</c>.</param>
    public PeerResult Run(string task, string library, int trees, int threads = 1)
    {
        string request = JsonSerializer.Serialize(new
        {
            task, library, trees, threads, folder = _folder.FullName, classes = _shape.Classes,
            categorical = _shape.Columns[..^1].Select(column => column.Levels is not null),
        });
        var start = new ProcessStartInfo(ScriptFederation.Python, [Path.Combine(AppContext.BaseDirectory, "Trees", "peers.py"), request])
        {
            RedirectStandardOutput = true, RedirectStandardError = true,
            Environment = { ["OMP_NUM_THREADS"] = $"{threads}", ["OPENBLAS_NUM_THREADS"] = "1" },
        };
        try
        {
            using Process python = Process.Start(start)!;
            Task<string> errors = python.StandardError.ReadToEndAsync();
            string output = python.StandardOutput.ReadToEnd();
            python.WaitForExit();
            return python.ExitCode != 0 ? Failure(errors.Result.Trim().Split('\n')[^1])
                : JsonSerializer.Deserialize<PeerResult>(output.Trim().Split('\n')[^1], JsonSerializerOptions.Web)!;
        }
        catch (Win32Exception)
        {
            return Failure($"{ScriptFederation.Python} cannot be started");
        }
    }

    /// <summary>Returns the predictions of the last call, in the form of <see cref="TimedTraining.Predict"/>.</summary>
    public double[] Predictions() => MemoryMarshal.Cast<byte, double>(File.ReadAllBytes(this["predictions"])).ToArray();

    public void Dispose() => _folder.Delete(recursive: true);

    private static PeerResult Failure(string reason) =>
        new($"not measured: {reason}. FEDACTORS_PYTHON selects the Python; it needs XGBoost 3.1 or later and LightGBM");
}

/// <param name="Note">The library's version, or the reason why <see cref="Seconds"/> is null.</param>
internal sealed record PeerResult(string Note)
{
    public double? Seconds { get; init; }

    public double? PeakMegabytes { get; init; }

    /// <summary>The resident memory with the library and the table loaded.</summary>
    public double? MegabytesBefore { get; init; }

    public double[][]? Edges { get; init; }
}
