using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;

namespace FedActors.Bench.Quality;

/// <summary>The process of <c>peer.py</c>, which writes a task's files, fits the references and scores all predictions.</summary>
internal sealed class QualityPeer : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fedactors-quality-");
    private readonly Process _python = Process.Start(
        new ProcessStartInfo(ScriptFederation.Python, ["-B", Path.Combine(AppContext.BaseDirectory, "Quality", "peer.py")])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true,
            Environment = { ["OMP_NUM_THREADS"] = "1", ["OPENBLAS_NUM_THREADS"] = "1" },
        })!;

    /// <summary>Returns null, and reports why, if Python lacks pandas or one of the other modules.</summary>
    public static QualityPeer? Start(BenchReport report, params string[] modules)
    {
        string[] needed = ["pandas", .. modules];
        if (AreInstalled(needed))
        {
            return new QualityPeer();
        }

        report.Peer("the tasks and their references", null, "",
            $"they need a Python with {string.Join(", ", needed)}; FEDACTORS_PYTHON selects it");
        return null;
    }

    /// <summary>Replaces the files of the previous task, and returns their folder.</summary>
    public string Write(QualityTask task, int seed)
    {
        Array.ForEach(_folder.GetDirectories(), earlier => earlier.Delete(recursive: true));
        string folder = _folder.CreateSubdirectory($"{task.Name}-{seed}").FullName;
        Ask(new { task, seed, folder });
        return folder;
    }

    /// <param name="reference">The further arguments of <c>score</c> in <c>peer.py</c>.</param>
    public FreshScores Score(string predictions, object reference) =>
        JsonSerializer.Deserialize<FreshScores>(Ask(new { predictions, reference }), JsonSerializerOptions.Web)!;

    /// <summary>Returns the scores of a drawn table's predictions, by their names in <see cref="RunResult.Scores"/>.</summary>
    public Dictionary<string, double> Measure(string predictions) =>
        JsonSerializer.Deserialize<Dictionary<string, double>>(Ask(new { measured = predictions }))!;

    /// <summary>Returns a lower bound on the epsilon of Gaussian releases, from Google's accountant.</summary>
    public double BoundEpsilon(IEnumerable<double> multipliers, double delta) =>
        JsonElement.Parse(Ask(new { multipliers, delta })).GetProperty("epsilon").GetDouble();

    public void Dispose()
    {
        _python.Kill();
        _python.WaitForExit();
        _python.Dispose();
        _folder.Delete(recursive: true);
    }

    public static bool AreInstalled(params string[] modules)
    {
        try
        {
            const string Script = "import importlib.util, sys; assert all(map(importlib.util.find_spec, sys.argv[1:]))";
            return PythonPeer.RunWith(ScriptFederation.Python, Script, modules) is not null;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    private string Ask(object request)
    {
        _python.StandardInput.WriteLine(JsonSerializer.Serialize(request, JsonSerializerOptions.Web));
        return _python.StandardOutput.ReadLine() ?? throw new IOException("peer.py has ended; see its error above.");
    }
}

/// <summary>The log losses, RMSEs or accuracies of three models on the same fresh rows.</summary>
/// <param name="ErrorsAboveConstant">Our loss minus the constant's, in standard errors of that paired difference.</param>
internal sealed record FreshScores(double Ours, double Pooled, double Constant, double ErrorsAboveConstant)
{
    /// <summary>The name of the pooled model, if several competed.</summary>
    public string? Reference { get; init; }

    /// <summary>The loss of repeating the last season; null unless the task is a forecast.</summary>
    public double? LastSeason { get; init; }
}
